/**
 * Applies the steps of replication (`docs/internals/standby.md`), and holds their state. A `follow` step
 * passes the primary's entries to the same executor as the cluster's own (invariant StandbyEqualsPrimary).
 * The steps in those entries come back here, and are applied to what the standby knows of its primary.
 */
import assert from 'node:assert/strict';
import {
  isRosterStep,
  isSharded,
  type RosterStep,
  type ReplicationProblem,
} from '../../../lib/admin-api/replication.ts';
import { entryChecksum } from '../../codec/wal-record.ts';
import type { Store } from '../../kv/store.ts';
import { rulesOf } from '../../kv/rules/selection.ts';
import type { Entry } from '../../paxos/entry.ts';
import { historyProblem, isPermanent, shardedProblem, versionProblem } from '../../replication/problems.ts';
import type { Receipt } from '../../replication/receipt.ts';
import { hasRevisionsAfter, revisionAfter, revisionAfterReclaim } from '../../replication/revisions.ts';
import { afterRosterStep, refuseRosterStep } from '../../replication/roster.ts';
import { afterRun, entriesOf, refuseRun, withTimeOfRun } from '../../replication/runs.ts';
import { isShardStep, refuseShardStep } from '../../replication/sharding/shard-steps.ts';
import {
  afterBecomingShard,
  afterShardStep,
  afterSweep,
} from '../../replication/sharding/shard-transitions.ts';
import {
  type Following,
  initialState,
  type ReplicationState,
  stateOfPrimary,
  withFollowing,
  withStateOfPrimary,
} from '../../replication/state.ts';
import { decodeStep, type LoggedRun, type LoggedStep } from '../../replication/step-command.ts';
import { refuseStep, type StepOf } from '../../replication/steps.ts';
import { afterResuming, afterStep, isResuming } from '../../replication/transitions.ts';
import { clearOtherDatabases, enforceOwnership, sweepForeignKeys } from './shard-store.ts';
import { refuseGive } from './handover-deliveries.ts';
import { memoryProblem } from './memory-problem.ts';
import {
  doubtDeliveries,
  forgetGateways,
  forgetProcesses,
  raiseRevision,
  skipLostHistory,
} from './resume-store.ts';
import { AppliedLog } from './applied-log.ts';
import type { BatchExecutor, StepHandler } from './batch-executor.ts';

const HAS_TTLS = 'a key has a TTL, which the clock of the other cluster could end early';
const HAS_INDEXES =
  'database 0 has a search index, and a sharded database cannot have one. Remove each index of FT._LIST with FT.DROPINDEX, or move the application to another database';

/** Its functions are called while the store holds exactly the replayed entry. */
export interface ReplayListener {
  readonly onReplayed: ((primary: string, entry: Entry) => void) | undefined;
  readonly onReplayedCheck: ((primary: string, entry: Entry) => void) | undefined;
}

export class StepApplier implements StepHandler {
  state: ReplicationState | undefined;
  readonly #listener: ReplayListener;

  constructor(state: ReplicationState | undefined, listener: ReplayListener) {
    this.state = state;
    this.#listener = listener;
  }

  *apply(
    executor: BatchExecutor,
    log: AppliedLog,
    args: readonly string[],
  ): Generator<undefined, string | undefined> {
    if (log.roleStep !== undefined) return 'the role of this cluster was changing at the same moment';
    const step = decodeStep(args);
    const before = this.#stateOf(log, step.cluster);
    if (step.step === 'follow') return yield* this.#follow(executor, before, step, log);
    if (isRosterStep(step)) return log.isOwn ? this.#changeRoster(before, step) : undefined;
    if (step.step === 'give' && step.withoutTtls === true && hasTtls(executor.store)) return HAS_TTLS;
    if (isShardStep(step) || isSharded(before)) return this.#applyInShard(executor, log, before, step);
    const refusal = refuseStep(before, step, {
      version: log.version,
      revision: executor.store.state.revision,
    });
    if (refusal !== undefined) return refusal;
    const obstacle = step.step === 'give' ? refuseGive(executor.store, before) : undefined;
    if (obstacle !== undefined) return obstacle;
    const after = isResuming(step) ? undefined : afterStep(before, step, log.stampMs);
    if (after?.role !== before.role) log.roleStep = step;
    if (after !== undefined) this.#setStateOf(log, after);
    return undefined;
  }

  #changeRoster(before: ReplicationState, step: RosterStep): string | undefined {
    const refusal = refuseRosterStep(before, step);
    if (refusal === undefined) this.state = afterRosterStep(before, step);
    return refusal;
  }

  #applyInShard(
    { store, sweepKeysMax }: BatchExecutor,
    log: AppliedLog,
    before: ReplicationState,
    step: LoggedStep,
  ): string | undefined {
    const { version, stampMs } = log;
    const refusal = refuseShardStep(before, step, { version, stampMs, revision: store.state.revision });
    if (refusal !== undefined) return refusal;
    const obstacle = step.step === 'give' ? refuseGive(store, before) : undefined;
    if (obstacle !== undefined) return obstacle;
    if (step.step === 'enable' && store.databases.keyspaceOf(0).indexes.all.length > 0) return HAS_INDEXES;
    if (!log.isOwn && this.#standby().target === null) {
      // A standby keeps the data from just before `enable`, so the rest of the entry must have no effect.
      log.setRole('fenced');
      log.roleStep = step;
      return this.#stop(shardedProblem(log.applied));
    }
    if (before.target !== null && makesShard(step)) {
      log.roleStep = step;
      return undefined;
    }
    // The target may have issued revisions for the range, and then lost its `take` in a forced recovery.
    if (step.step === 'reclaim') {
      raiseRevision(store, revisionAfterReclaim(store.state.revision));
      store.changes.advance(store.state.revision);
    }
    // The shard that has displaced this one has issued revisions for the range. Its clock may be ahead.
    const isReinstated = step.step === 'join' && before.ownership?.isFenced === true;
    if (isReinstated && hasRevisionsAfter(store.state.revision)) {
      raiseRevision(store, revisionAfterReclaim(revisionAfter(store.state.revision, stampMs)));
      store.changes.advance(store.state.revision);
    }
    const after =
      step.step === 'sweep'
        ? afterSweep(before, sweepForeignKeys(store, before.sweepCursor, sweepKeysMax))
        : afterShardStep(before, step, log);
    this.#setStateOf(log, after);
    if (after.ownership !== before.ownership) enforceOwnership(store, after);
    return undefined;
  }

  #becomeShard(store: Store, log: AppliedLog, entry: Entry, step: StepOf<'take' | 'join'>): void {
    log.stampMs = Math.max(log.stampMs, store.state.timeMs);
    // The source keeps the deliveries, and gets the verdicts on them.
    store.state.deliveries.discard();
    forgetProcesses(store);
    forgetGateways(store);
    clearOtherDatabases(store);
    store.state.timeMs = log.stampMs;
    store.state.agreedVersion = log.version;
    const after = afterBecomingShard(this.#standby(), step, endOfBatch(store, log, entry));
    this.#setStateOf(log, after);
    enforceOwnership(store, after);
  }

  endBatch({ store, isExact }: BatchExecutor, log: AppliedLog, entry: Entry): void {
    const step = log.roleStep;
    log.roleStep = undefined;
    if (step === undefined) return;
    const before = this.#stateOf(log, step.cluster);
    if (before.target !== null && makesShard(step)) return this.#becomeShard(store, log, entry, step);
    if (!isResuming(step)) return;
    const frozenAtMs = store.state.timeMs;
    log.stampMs = Math.max(log.stampMs, frozenAtMs, primaryTimeMs(before, step, log.version));
    if (step.step === 'promote') doubtDeliveries(store);
    forgetProcesses(store);
    if (step.step === 'promote') skipLostHistory(store, log.stampMs);
    const end = endOfBatch(store, log, entry);
    const after = afterResuming(before, step, { ...end, frozenAtMs, isExact });
    const owner = after.following ?? end;
    store.state.timeMs = owner.position.stampMs;
    store.state.agreedVersion = owner.version;
    this.#setStateOf(log, after);
  }

  #stateOf(log: AppliedLog, cluster: string): ReplicationState {
    return log.isOwn ? (this.state ?? initialState(cluster)) : stateOfPrimary(this.#standby());
  }

  #setStateOf(log: AppliedLog, state: ReplicationState): void {
    this.state = log.isOwn ? state : withStateOfPrimary(this.#standby(), state);
    log.setRole(state.role);
  }

  #standby(): ReplicationState & { readonly following: Following } {
    assert(this.state?.role === 'standby', 'OnePrimary: only a standby replays the log of another cluster');
    return this.state as ReplicationState & { readonly following: Following };
  }

  *#follow(
    executor: BatchExecutor,
    before: ReplicationState,
    run: LoggedRun,
    { version: ownVersion, stampMs }: AppliedLog,
  ): Generator<undefined, string | undefined> {
    const { first, entries } = entriesOf(run, ownVersion);
    const refusal = refuseRun(before, run, first);
    if (refusal !== undefined) return refusal;
    const { position, version, role, checksum, primarySlot } = this.#standby().following;
    if (run.through < position.applied) return undefined;
    const known = entries[position.applied - first];
    if (known !== undefined && checksum !== null && entryChecksum(known) !== checksum)
      return this.#stop(historyProblem(known.slot));
    this.state = withFollowing(before, { primarySlot: Math.max(primarySlot, run.primarySlot, run.through) });
    const log = new AppliedLog('primary', position, version, role);
    for (const entry of entries.slice(position.applied + 1 - first)) {
      const problem = memoryProblem(executor.store, run.capacity);
      if (problem !== undefined) return this.#stop(problem);
      yield* this.#replay(executor, log, entry, run.primary);
      // After `drop`, the history continues in the log of another cluster.
      if (log.refusal?.role === 'standby') return undefined;
      if (isPermanent(this.#standby().problem)) return this.#standby().problem?.detail;
    }
    if (log.applied < run.through) return this.#stop(versionProblem(log.applied + 1, ownVersion));
    const after = afterRun(this.#standby(), run, executor.isExact);
    this.state = rulesOf(ownVersion).recordsStandbyTimes ? withTimeOfRun(before, after, run, stampMs) : after;
    return this.state.problem?.detail;
  }

  *#replay(
    executor: BatchExecutor,
    log: AppliedLog,
    entry: Entry,
    primary: string,
  ): Generator<undefined, void> {
    assert(entry.slot === log.applied + 1, 'StandbyEqualsPrimary: entries are replayed one after the other');
    yield* executor.pauseIfDue();
    log.applied = entry.slot;
    yield* executor.applyEntry(log, entry);
    const { digest, timeMs } = executor.store.state;
    const standby = this.#standby();
    if (standby.following.primary === primary) {
      this.state = withFollowing(standby, {
        position: log.position,
        version: log.version,
        checksum: entryChecksum(entry),
        digest: digest.text,
        // A write that was acknowledged before a batch was proposed is in an earlier slot.
        completeThroughMs: Math.max(standby.following.completeThroughMs, timeMs),
      });
    }
    if (standby.following.primary === primary && isPermanent(standby.problem)) return;
    if (log.checkSlot === entry.slot) this.#listener.onReplayedCheck?.(primary, entry);
    this.#listener.onReplayed?.(primary, entry);
  }

  #stop(problem: ReplicationProblem): string {
    this.state = { ...this.#standby(), problem };
    return problem.detail;
  }
}

/**
 * Returns the latest log time that the former primary is known to have reached. It includes the pause of a
 * switchover, or a log time that is ahead of the clocks would lose that pause, and could not switch back.
 */
function primaryTimeMs({ following }: ReplicationState, step: LoggedStep, version: number): number {
  const namedMs =
    step.step === 'take' && rulesOf(version).recordsStandbyTimes ? step.primaryTimeMs : undefined;
  return Math.max(following?.position.stampMs ?? 0, namedMs ?? 0);
}

function hasTtls({ expiry }: Store): boolean {
  return expiry.earliestExpiryMs() !== undefined;
}

/** Whether the step turns the target of a split into a shard. It takes effect at the end of its batch. */
function makesShard(step: LoggedStep): step is StepOf<'take' | 'join'> {
  return step.step === 'take' || step.step === 'join';
}

function endOfBatch(
  { state }: Store,
  { position, version }: AppliedLog,
  entry: Entry,
): Omit<Receipt, 'cluster' | 'number'> {
  return { position, version, checksum: entryChecksum(entry), digest: state.digest.text };
}
