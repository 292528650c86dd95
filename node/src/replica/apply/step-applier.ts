/**
 * Applies the steps of replication (`docs/internals/standby.md`), and holds their state. A `follow` step
 * passes the primary's entries to the same executor as the cluster's own (invariant StandbyEqualsPrimary).
 * The steps in those entries come back here, and are applied to what the standby knows of its primary.
 */
import assert from 'node:assert/strict';
import type { ReplicationProblem } from '../../../lib/admin-api/replication.ts';
import { entryChecksum } from '../../codec/wal-record.ts';
import type { Entry } from '../../paxos/entry.ts';
import { historyProblem, versionProblem } from '../../replication/problems.ts';
import { afterRun, entriesOf, refuseRun } from '../../replication/runs.ts';
import {
  type Following,
  initialState,
  type ReplicationState,
  stateOfPrimary,
  withFollowing,
  withStateOfPrimary,
} from '../../replication/state.ts';
import { decodeStep, type LoggedRun } from '../../replication/step-command.ts';
import { refuseStep } from '../../replication/steps.ts';
import { afterResuming, afterStep, isResuming } from '../../replication/transitions.ts';
import { memoryProblem } from '../standby/memory-problem.ts';
import { forgetProcesses, skipLostHistory } from '../standby/resume-store.ts';
import { AppliedLog } from './applied-log.ts';
import type { BatchExecutor, StepHandler } from './batch-executor.ts';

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
    if (step.step === 'follow') return yield* this.#follow(executor, before, step, log.version);
    const refusal = refuseStep(before, step, {
      version: log.version,
      revision: executor.store.state.revision,
    });
    if (refusal !== undefined) return refusal;
    const after = isResuming(step) ? undefined : afterStep(before, step, log.stampMs);
    if (after?.role !== before.role) log.roleStep = step;
    if (after !== undefined) this.#setStateOf(log, after);
    return undefined;
  }

  endBatch({ store, isExact }: BatchExecutor, log: AppliedLog, entry: Entry): void {
    const step = log.roleStep;
    log.roleStep = undefined;
    if (step === undefined || !isResuming(step)) return;
    const before = this.#stateOf(log, step.cluster);
    const frozenAtMs = store.state.timeMs;
    log.stampMs = Math.max(log.stampMs, frozenAtMs, before.following?.position.stampMs ?? 0);
    forgetProcesses(store);
    if (step.step === 'promote') skipLostHistory(store, log.stampMs);
    const { position, version } = log;
    const end = { position, version, checksum: entryChecksum(entry), digest: store.state.digest.text };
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
    ownVersion: number,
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
    }
    if (log.applied < run.through) return this.#stop(versionProblem(log.applied + 1, ownVersion));
    this.state = afterRun(this.#standby(), run, executor.isExact);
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
    if (log.checkSlot === entry.slot) this.#listener.onReplayedCheck?.(primary, entry);
    this.#listener.onReplayed?.(primary, entry);
  }

  #stop(problem: ReplicationProblem): string {
    this.state = { ...this.#standby(), problem };
    return problem.detail;
  }
}
