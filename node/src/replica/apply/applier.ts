/**
 * Applies chosen entries to the state machine in slot order. The resulting state depends only on the log.
 * `AppliedLog` decides which batches count, `BatchExecutor` runs their commands, and `StepApplier` decides
 * whether this cluster's log or that of its primary changes the store.
 */
import assert from 'node:assert/strict';
import type { WorkListener } from '../../flow/cost-model.ts';
import type { ColdTier } from '../../kv/heap/cold/cold-tier.ts';
import { Digest } from '../../kv/state/digest.ts';
import { DigestHistory } from '../../kv/state/digest-history.ts';
import type { SessionLimits } from '../../kv/state/session-limits.ts';
import { Store } from '../../kv/store.ts';
import { BALLOT_NONE, type Ballot, type Slot } from '../../paxos/ballot.ts';
import type { Entry } from '../../paxos/entry.ts';
import { type LogPosition, type ReplicationState, withoutFigures } from '../../replication/state.ts';
import type { ApplierState } from '../../storage/snapshot/format/header.ts';
import { type ReadFailed, ReadGuard } from './read-guard.ts';
import type { NotPrimary } from '../replica-api.ts';
import { ownedSlotsOf } from './shard-store.ts';
import { AppliedLog } from './applied-log.ts';
import { type ApplyFailure, applyFailure, type ApplyGate } from './apply-failure.ts';
import {
  type AppliedBatch,
  BatchExecutor,
  type ExecutorOptions,
  type FlushListener,
} from './batch-executor.ts';
import { type ReplayListener, StepApplier } from './step-applier.ts';

const LOG_START: LogPosition = { applied: 0, epoch: BALLOT_NONE, batchNumber: 0, stampMs: 0 };

export interface ApplierOptions {
  /** Overrides the limits that all replicas share. The simulator uses small ones. */
  readonly sessionLimits?: SessionLimits | undefined;
  /** Records the digest at each slot. */
  readonly digests?: DigestHistory | undefined;
  /**
   * Overrides how many keys one batch expires or sweeps. It must be equal on all replicas. The simulator uses
   * a small number, so that keys are left for later batches.
   */
  readonly expireKeysMax?: number | undefined;
  /** Each process chooses it at random. See `Store`. */
  readonly hashSeed?: number | undefined;
  /** See `Store`. */
  readonly coldTier?: ColdTier | undefined;
  /** See `ReadGuard`. */
  readonly readFailed?: ReadFailed | undefined;
}

export class Applier {
  gate: ApplyGate | undefined;
  /** Receives the work done by each request of this process, just before its reply is delivered. */
  onExecuted: WorkListener | undefined;
  /** Called after a command has flushed keys, once for each database. */
  onFlushed: FlushListener | undefined;
  /** Called on a standby after each entry of its primary, and after each that asks for a content check. */
  onReplayed: ReplayListener['onReplayed'];
  onReplayedCheck: ReplayListener['onReplayedCheck'];
  readonly #executorOptions: ExecutorOptions;
  readonly digests: DigestHistory;
  readonly #digestBeforeSlot = new Digest();
  #store: Store;
  #log: AppliedLog;
  #steps: StepApplier;
  #executor: BatchExecutor;
  /** The remaining work of the next slot, while that slot is paused. */
  #paused: Generator<undefined, AppliedBatch> | undefined;
  /** True from the beginning of the next slot to its end. */
  #hasBegun = false;
  /** Like `#hasBegun`, but false during pauses. */
  #isRunning = false;
  #failure: ApplyFailure | undefined;

  constructor(
    incarnation: number,
    takePending: ExecutorOptions['takePending'],
    { sessionLimits, digests, expireKeysMax, hashSeed, coldTier, readFailed }: ApplierOptions = {},
  ) {
    const readGuard = new ReadGuard(readFailed);
    this.#executorOptions = { incarnation, takePending, readGuard, expireKeysMax, hooks: this };
    this.digests = digests ?? new DigestHistory();
    this.#store = new Store(sessionLimits, hashSeed, coldTier);
    this.#log = new AppliedLog('own', LOG_START, this.#store.state.agreedVersion, 'primary');
    this.#steps = new StepApplier(undefined, this);
    this.#executor = new BatchExecutor(this.#store, 0, this.#steps, this.#executorOptions);
  }

  /** The current state. `takeOver` replaces the store, so do not keep a reference to it. */
  get store(): Store {
    return this.#store;
  }

  get applied(): Slot {
    return this.#log.applied;
  }

  /** The cluster version at the last applied slot. The store of a standby has that of its primary instead. */
  get ownVersion(): number {
    return this.#log.version;
  }

  /** True while the store holds part of the slot after `applied`. No snapshot may be taken then. */
  get isWithinSlot(): boolean {
    return this.#paused !== undefined || this.#failure !== undefined || this.#store.isReleased;
  }

  /** True while the next command waits for memory for its reply. See `ReplySink.lacksRoom`. */
  get lacksRoom(): boolean {
    return this.#executor.lacksRoom && this.#paused !== undefined;
  }

  /** Set when applying has thrown. The store then holds part of a command, and must never be used again. */
  get failure(): ApplyFailure | undefined {
    return this.#failure;
  }

  /** The newest slot that has asked for a content check; 0 if there was none. */
  get checkSlot(): Slot {
    return this.#log.checkSlot;
  }

  /** The ballot of the newest leadership whose first batch has been applied. */
  get epoch(): Ballot {
    return this.#log.epoch;
  }

  /** The timestamp of the newest batch. It never decreases. */
  get stampMs(): number {
    return this.#log.stampMs;
  }

  /** Undefined if the cluster has never taken part in replication. Each change replaces the object. */
  get replication(): ReplicationState | undefined {
    return this.#steps.state;
  }

  /** True while the commands in this cluster's own log change the store. */
  get isPrimary(): boolean {
    return this.#log.refusal === undefined;
  }

  /** The outcome of requests while `isPrimary` is false. */
  get notPrimary(): NotPrimary | undefined {
    return this.#log.refusal;
  }

  /**
   * Like `applied`, but it counts the entries of all successive primaries, as long as they served. It is the
   * same on a primary and its standby, and equals `applied` in a cluster that has always been the primary.
   */
  get historySlot(): number {
    return this.#isRunning ? this.#executor.historyBegun : this.#executor.historyEnded;
  }

  /** The applier's part of a snapshot. Read it in the same turn in which the view of the store is opened. */
  get state(): ApplierState {
    assert(!this.isWithinSlot, 'SameState: a snapshot holds whole slots');
    const { position, version: ownVersion } = this.#log;
    if (this.replication === undefined) return position;
    const { agreedVersion: version, timeMs } = this.#store.state;
    const data = { historySlot: this.historySlot, version, timeMs };
    return { ...position, replication: { ...this.replication, ownVersion, data } };
  }

  /**
   * Continues from a snapshot, at startup or later, as if every slot up to the snapshot's had been applied.
   * The applier does not reply to local requests in those slots.
   */
  takeOver(state: ApplierState, store: Store): void {
    assert(state.applied > this.applied, 'ApplyInOrder: a snapshot is taken over only to go forward');
    this.abandonReplies();
    this.#paused = undefined;
    this.#hasBegun = false;
    const previous = this.#store;
    for (const { storage } of previous.databases.all) storage.records.retire();
    this.#store = store;
    this.digests.restartAt(state.applied, store.state.digest);
    const { replication: saved } = state;
    const version = saved?.ownVersion ?? store.state.agreedVersion;
    this.#log = new AppliedLog('own', state, version, saved?.role ?? 'primary');
    this.#steps = new StepApplier(saved && withoutFigures(saved), this);
    const historySlot = saved?.data.historySlot ?? state.applied;
    this.#executor = new BatchExecutor(store, historySlot, this.#steps, this.#executorOptions);
    store.state.timeMs = saved?.data.timeMs ?? state.stampMs;
    store.state.shard = saved && ownedSlotsOf(saved);
    store.evictor.evictedKeys = previous.evictor.evictedKeys;
    store.tallies = previous.tallies;
    store.scripts.evictedScripts = previous.scripts.evictedScripts;
    store.scripts.onLog = previous.scripts.onLog;
    store.scripts.host = previous.scripts.host;
    store.state.definitions.replace(previous.state.definitions);
  }

  /** Frees the data ahead of `takeOver`. Nothing may be applied or read until then. */
  releaseStore(): void {
    this.abandonReplies();
    this.#paused = undefined;
    this.#store.release();
  }

  /** The digest of the applied slots, as this replica reports it. */
  get digest(): string {
    const { text } = this.#hasBegun ? this.#digestBeforeSlot : this.#store.state.digest;
    return this.digests.told(text);
  }

  /** Fails the unanswered requests of a paused bundle with an unknown outcome. */
  abandonReplies(): void {
    this.#executor.abandonReplies();
  }

  apply(entry: Entry): AppliedBatch {
    let applied = this.applyStep(entry);
    while (applied === undefined) applied = this.applyStep(entry);
    return applied;
  }

  /**
   * Like `apply`, but returns undefined if a long write or batch has paused. Call it again with the same
   * entry to continue. `isTurnOver` is checked before each command.
   */
  applyStep(entry: Entry, isTurnOver?: () => boolean): AppliedBatch | undefined {
    assert(entry.slot === this.#log.applied + 1, 'ApplyInOrder: slots are applied one after the other');
    assert(this.#failure === undefined, 'HaltIsFinal: nothing is applied after an exception');
    try {
      return this.#continueWith(entry, isTurnOver);
    } catch (error) {
      this.#log.applied = entry.slot - 1;
      this.#failure = applyFailure(this.#executor.step, error);
      throw error;
    }
  }

  #continueWith(entry: Entry, isTurnOver: (() => boolean) | undefined): AppliedBatch | undefined {
    this.#log.applied = entry.slot;
    this.#executor.beginTurn(isTurnOver);
    const applying = this.#paused ?? this.#begin(entry);
    this.#isRunning = true;
    const applied = applying.next().value;
    this.#isRunning = false;
    this.#paused = applied === undefined ? applying : undefined;
    if (applied === undefined) {
      this.#log.applied -= 1;
      return undefined;
    }
    this.#hasBegun = false;
    this.digests.note(entry.slot, this.#store.state.digest);
    if (this.gate?.finished(entry.slot) === false) this.gate = undefined;
    return applied;
  }

  #begin(entry: Entry): Generator<undefined, AppliedBatch> {
    this.#digestBeforeSlot.restore(this.#store.state.digest.state);
    this.#hasBegun = true;
    return this.#executor.applyEntry(this.#log, entry);
  }
}
