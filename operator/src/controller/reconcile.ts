/**
 * One reconcile of one cluster: observe, decide, apply objects, execute actions, write the status and record
 * events. Before an irreversible action, the reconcile observes the cluster again without caches.
 */
import { isDeepStrictEqual } from 'node:util';
import { AlreadyExists, type Forbidden, type Invalid, isRefusal } from '../kube/errors.ts';
import { withHealth } from '../plan/conditions/health.ts';
import { decide } from '../plan/decide.ts';
import {
  type Action,
  type Decision,
  isIntent,
  needsUncachedRead,
  type PlannedEvent,
} from '../plan/decision.ts';
import type { Observed, RecordedStatus } from '../plan/observed.ts';
import {
  type ApplyRefusal,
  isHeldBack,
  Refused,
  withBudget,
  withRefusals,
  withShardRefusal,
} from './refusals.ts';

export interface ClusterReader<Seen extends Observed = Observed> {
  /** Reads objects from the caches and queries the replicas. Returns undefined if the cluster is gone. */
  observe(): Promise<Seen | undefined>;
  /** Reads objects directly from the API server. */
  observeUncached(): Promise<Seen | undefined>;
}

export interface ClusterWriter {
  /**
   * Keeps the claims in the orders current while no other object is written, as in a paused cluster. With an
   * outdated UID, a restored volume would skip its quarantine.
   */
  reportVolumeClaims?(orders: Decision['orders']): Promise<void>;
  /**
   * Applies the objects of the cluster that differ from the desired ones. Returns what the API server
   * refuses.
   */
  applyObjects(decision: Decision & { readonly podCount: number }): Promise<readonly ApplyRefusal[]>;
  /** Copies the spec to the resources of the shards. Returns what the API server refuses. */
  applyShards?(decision: Decision): Promise<readonly ApplyRefusal[]>;
  /** Sends the users in the spec to the leader, and returns the status with the result for each user. */
  applyUsers(status: RecordedStatus): Promise<RecordedStatus>;
  /** Sends the settings in the spec to the leader, and returns the status with the result. */
  applySettings?(status: RecordedStatus): Promise<RecordedStatus>;
  /** Forwards a pending backup request to the archiver. */
  requestBackup?(status: RecordedStatus): Promise<void>;
  /** Fails if the cluster's resourceVersion has changed. */
  writeStatus(status: RecordedStatus, resourceVersion: string): Promise<void>;
  /**
   * Throws `Refused` if a replica or a PodDisruptionBudget refuses. The next reconcile then decides again.
   */
  execute(action: Action): Promise<void>;
  recordEvent(event: PlannedEvent): void;
}

/** A writer acts on one observation. */
type WriterFor<Seen> = (observed: Seen) => ClusterWriter;

export interface ReconcileResult {
  /** Undefined if the cluster is gone. */
  readonly requeueAfterMs: number | undefined;
  readonly refused: Refused | undefined;
  /** The completed actions. */
  readonly done: readonly Action[];
}

export async function reconcileCluster<Seen extends Observed>(
  reader: ClusterReader<Seen>,
  writerFor: WriterFor<Seen>,
): Promise<ReconcileResult> {
  const observed = await reader.observe();
  if (observed === undefined) return GONE;
  const decision = decide(observed);
  if (decision.actions.some(isIntent)) return await recordIntent(reader, writerFor);
  const { status, events, actionEvent, requeueAfterMs } = decision;
  const writer = writerFor(observed);
  const safe = await safePodCount(decision, observed, reader);
  const refusals = [
    ...(safe === undefined
      ? []
      : await writerFor(safe.basis).applyObjects({ ...decision, podCount: safe.podCount })),
    ...((await writer.applyShards?.(decision)) ?? []),
  ];
  if (decision.podCount === undefined && !observed.deleting)
    await writer.reportVolumeClaims?.(decision.orders);
  const actions = decision.actions.filter((action) => !isHeldBack(action, refusals, observed, status));
  // This comes before the actions, which may restart the leader.
  const withUsers = await writer.applyUsers(status);
  const withSettings = (await writer.applySettings?.(withUsers)) ?? withUsers;
  const { done, refused, failure } = await carryOut(actions, observed, reader, writerFor);
  const outcome = withRefusals(
    withShardRefusal(withBudget(withSettings, refused), refused),
    failure === undefined ? refusals : [...refusals, failure.refusal],
    observed,
  );
  const nextStatus = withHealth(outcome, observed);
  const isComplete = done.length === decision.actions.length;
  // Record this event first. If the status write fails, the next reconcile produces the other events again,
  // but not this one.
  if (isComplete && actionEvent !== undefined) writer.recordEvent(actionEvent);
  if (!isDeepStrictEqual(nextStatus, observed.status))
    await writer.writeStatus(nextStatus, observed.resourceVersion);
  // These events report changes in the status, which the next reconcile can no longer detect.
  for (const event of events) if (event !== actionEvent) writer.recordEvent(event);
  if (failure !== undefined) throw failure.error;
  await writer.requestBackup?.(status);
  const isRefused = refusals.length > 0;
  return {
    requeueAfterMs: isRefused ? Math.max(requeueAfterMs, REFUSED_PAUSE_MS) : requeueAfterMs,
    refused,
    done,
  };
}

/** A refused object rarely becomes acceptable within milliseconds. */
const REFUSED_PAUSE_MS = 2_000;

const GONE: ReconcileResult = { requeueAfterMs: undefined, refused: undefined, done: [] };

/** An intent never changes, so it must not be based on a stale cache. */
async function recordIntent<Seen extends Observed>(
  reader: ClusterReader<Seen>,
  writerFor: WriterFor<Seen>,
): Promise<ReconcileResult> {
  const observed = await reader.observeUncached();
  if (observed === undefined) return GONE;
  const { actions, status, events, requeueAfterMs } = decide(observed);
  if (!actions.some(isIntent)) return { requeueAfterMs, refused: undefined, done: [] };
  const writer = writerFor(observed);
  await writer.writeStatus(withHealth(status, observed), observed.resourceVersion);
  for (const event of events) writer.recordEvent(event);
  return { requeueAfterMs, refused: undefined, done: actions };
}

/** Scaling down can delete volumes, so it must not be based on a stale cache. */
async function safePodCount<Seen extends Observed>(
  { podCount }: Decision,
  observed: Seen,
  reader: ClusterReader<Seen>,
): Promise<{ readonly podCount: number; readonly basis: Seen } | undefined> {
  if (podCount === undefined) return undefined;
  if (podCount >= (observed.statefulSet?.replicas ?? 0)) return { podCount, basis: observed };
  const again = await reader.observeUncached();
  if (again === undefined) return undefined;
  const wanted = decide(again).podCount;
  return wanted === undefined ? undefined : { podCount: Math.max(podCount, wanted), basis: again };
}

interface CarriedOut {
  readonly done: Action[];
  readonly refused?: Refused;
  /**
   * A permanent refusal of the API server. It is written to the status and then thrown, so that retries back
   * off.
   */
  readonly failure?: { readonly error: Invalid | Forbidden | AlreadyExists; readonly refusal: ApplyRefusal };
}

async function carryOut<Seen extends Observed>(
  actions: readonly Action[],
  observed: Seen,
  reader: ClusterReader<Seen>,
  writerFor: WriterFor<Seen>,
): Promise<CarriedOut> {
  const done: Action[] = [];
  for (const action of actions) {
    const basis = needsUncachedRead(action) ? await confirmation(action, reader) : observed;
    if (basis === undefined) continue;
    try {
      await writerFor(basis).execute(action);
    } catch (error) {
      if (error instanceof Refused) return { done, refused: error };
      // After an uncached read, an object that already exists must belong to another owner.
      if (!isRefusal(error) && !(error instanceof AlreadyExists)) throw error;
      return {
        done,
        failure: { error, refusal: { kind: 'action', name: action.kind, message: error.message } },
      };
    }
    done.push(action);
  }
  return { done };
}

/** Decides again without caches. Returns the new observation if the action is still wanted. */
async function confirmation<Seen extends Observed>(
  action: Action,
  reader: ClusterReader<Seen>,
): Promise<Seen | undefined> {
  const again = await reader.observeUncached();
  const isWanted =
    again !== undefined && decide(again).actions.some((other) => isDeepStrictEqual(other, action));
  return isWanted ? again : undefined;
}
