/**
 * Decides which step of a split a replicator logs next, and in which of the two clusters. As in a switchover,
 * its observations may be outdated: `drop` and `reclaim` rest on facts of the target that never change again.
 */
import type {
  Handover,
  ReplicationProblem,
  ReplicationStatus,
  ReplicationStep,
  ShardStep,
} from '../../../lib/admin-api/replication.ts';
import type { ShardStart } from '../../../lib/sharding/ownership.ts';
import { cancellingStep, closingStep, nextHandoverNumber } from './handover-steps.ts';
import { givingStep, obstacleToGiving, type PeerObservation } from './readiness.ts';

/** A split is aborted if it makes no progress for this long, which outlasts a large replica's restart. */
export const STALL_MS_MAX = 300_000;
/** Requests for the range wait until the target has caught up, so its lag should be below this. */
const LAG_MS_WANTED = 100;
/** On slow machines it never is, so the limit grows by this share of the time without progress. */
const LAG_GROWTH = 0.03;
/** Requests that wait for this long are still far from their timeout. */
const LAG_MS_MAX = 1_500;
/**
 * How far the target's clock may be ahead if no key has a TTL. The source logs `drop` only once its own log
 * time has reached that of `take`, and cannot count or list its keys until then.
 */
const LEAD_MS_MAX = 5_000;

export interface SplitObservation {
  /** Each of them is undefined if that cluster did not respond. */
  readonly source: ReplicationStatus | undefined;
  readonly target: PeerObservation | undefined;
  /** For how long the target has come no closer to its source. */
  readonly stalledMs?: number;
  /** Why the target is not archived yet, if it has to be. */
  readonly archiveObstacle?: string | undefined;
  /** Whether a person has asked to cancel the split. */
  readonly isCancelled?: boolean;
}

export interface SplitMove {
  readonly at: 'source' | 'target';
  /** The ID of that cluster. */
  readonly cluster: string;
  readonly step: ReplicationStep;
}

/** Returns the step that opens a split. `endpoints` are the future admin addresses of the new shard. */
export function splittingStep(
  source: ReplicationStatus,
  { shard, firstSlot }: ShardStart,
  endpoints: readonly string[],
): ShardStep {
  return { step: 'split', number: nextHandoverNumber(source), shard, firstSlot, endpoints };
}

/** Returns undefined if there is nothing to log. The target keeps following, whatever the result is. */
export function nextSplitStep(observation: SplitObservation): SplitMove | undefined {
  const { source } = observation;
  const target = observation.target?.status;
  const ofSource = source && stepOfSource(source, observation);
  if (source !== undefined && ofSource !== undefined)
    return { at: 'source', cluster: source.cluster, step: ofSource };
  const ofTarget = target && stepOfTarget(target, observation);
  return target && ofTarget && { at: 'target', cluster: target.cluster, step: ofTarget };
}

/** Returns why the source should not give its range now, or undefined if it may. */
export function obstacleToSplit(
  source: ReplicationStatus,
  target: PeerObservation,
  { stalledMs = 0, archiveObstacle }: Pick<SplitObservation, 'stalledMs' | 'archiveObstacle'>,
): string | undefined {
  if (target.status.problem !== null) return problemText(target.status.problem);
  if (!target.hasAllVoters)
    return 'a voter of the new shard is not connected, or it has fewer voters than its source';
  const lagMsMax = Math.round(Math.min(LAG_MS_MAX, LAG_MS_WANTED + LAG_GROWTH * stalledMs));
  const terms = { lagMsMax, leadMsMax: LEAD_MS_MAX, giver: 'source', taker: 'new shard' };
  return archiveObstacle ?? obstacleToGiving(source, target, terms);
}

/** Whether the source could give its range if the target had replayed everything. */
export function waitsOnlyForLag({ source, target, archiveObstacle }: SplitObservation): boolean {
  if (source === undefined || target === undefined || target.status.following === null) return false;
  const following = { ...target.status.following, lagMs: 0, verifiedSlot: target.status.following.slot };
  const current = { ...target, status: { ...target.status, following } };
  return obstacleToSplit(source, current, { archiveObstacle }) === undefined;
}

/** Whether `target` was seeded for the newest split of `source`, and has not taken it. */
export function isTargetOf(source: ReplicationStatus, { target, following }: ReplicationStatus): boolean {
  return (
    target !== null && following?.primary === source.cluster && target.number === source.handover?.number
  );
}

/** Whether `target` can never own a hash slot, and its source does not wait for its verdict. */
export function mayDiscard(source: ReplicationStatus, target: ReplicationStatus): boolean {
  // A recovered target has another ID and may have forgotten its `take`, so it may hold the only copy.
  if (target.ownership?.needsJoin === true) return false;
  const handover = splitOf(source);
  if (handover === undefined || !isTargetOf(source, target) || handover.phase === 'open') return false;
  return handover.phase === 'aborted' || handover.phase === 'reclaimed' || handover.to !== target.cluster;
}

/** A recovered source has another ID, and may have forgotten steps. Joining the shards settles its split. */
function splitOf({ handover, cluster }: ReplicationStatus): Handover | undefined {
  return handover?.from === cluster && handover.split !== null ? handover : undefined;
}

function stepOfSource(source: ReplicationStatus, observation: SplitObservation): ReplicationStep | undefined {
  const handover = splitOf(source);
  const target = observation.target?.status;
  if (handover?.phase === 'open') return stepWhileOpen(source, handover, observation);
  if (handover?.phase !== 'given' || target === undefined) return undefined;
  return closingStep(handover, target, declineReason(target));
}

function stepWhileOpen(
  source: ReplicationStatus,
  { number }: Handover,
  observation: SplitObservation,
): ReplicationStep | undefined {
  const { target, isCancelled, stalledMs = 0 } = observation;
  if (isCancelled === true) return cancellingStep(number);
  if (target === undefined || !isTargetOf(source, target.status)) return undefined;
  const { status } = target;
  if (status.declined >= number || isStuck(status))
    return { step: 'abort', number, reason: declineReason(status) };
  const obstacle = obstacleToSplit(source, target, observation);
  if (obstacle === undefined) return givingStep(source, target, number);
  if (stalledMs <= STALL_MS_MAX) return undefined;
  return { step: 'abort', number, reason: `it made no progress for ${STALL_MS_MAX / 1_000} s: ${obstacle}` };
}

function stepOfTarget(
  own: ReplicationStatus,
  { source, isCancelled }: SplitObservation,
): ReplicationStep | undefined {
  if (own.target === null || own.declined >= own.target.number) return undefined;
  if (own.ownership?.needsJoin === true || source?.ownership?.needsJoin === true) return undefined;
  const { number } = own.target;
  const showsGive = ({ handover }: ReplicationStatus): boolean =>
    handover?.number === number && handover.phase === 'given' && handover.to === own.cluster;
  const isAnnounced = source !== undefined && showsGive(source);
  if (!showsGive(own) && !isAnnounced) return undefined;
  // The version of either cluster may rise after the replicator has checked it.
  const hasOtherVersion = isAnnounced && source.version !== own.version;
  if (isCancelled === true || isStuck(own) || hasOtherVersion) return { step: 'decline', number };
  return showsGive(own) ? { step: 'take', number } : undefined;
}

/** Giving up gains nothing while the source is unreachable, because only the source can close the split. */
function isStuck({ problem }: ReplicationStatus): boolean {
  return problem !== null && problem.cause !== 'unreachable' && problem.cause !== 'credentials';
}

function declineReason({ problem }: ReplicationStatus): string {
  return problem === null ? 'the new shard declined it' : problemText(problem);
}

const PROBLEM_TEXTS: Readonly<Record<ReplicationProblem['cause'], string>> = {
  unreachable: 'the replicator cannot read the log of the source',
  credentials: 'the source rejects the credentials of the replicator',
  cluster: 'the address of the source leads to another cluster',
  gap: 'the source has removed log entries that the new shard needs; check its free disk space',
  version: 'the new shard runs an older release than its source',
  memory: 'the new shard lacks memory; give it as much as its source has',
  disk: 'the new shard lacks disk space',
  digest: 'the data of the new shard differs from that of its source; run paxosctl verify on the source',
  history: 'the log of the source differs from the one that the new shard has replayed',
};

function problemText({ cause }: ReplicationProblem): string {
  return PROBLEM_TEXTS[cause];
}
