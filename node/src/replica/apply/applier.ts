/**
 * Applies chosen entries to the state machine in slot order, and replies to the requests that came from this
 * process. The resulting state depends only on the log.
 *
 * Each batch is tagged with the ballot of the leader that first proposed it, and numbered within that
 * leadership. A leadership opens with its batch 1. From then on, a batch with a lower tag is ignored wherever
 * it appears: a value accepted by a minority can be chosen long after its leader is gone. A batch with the
 * current tag is ignored too if its number is not the next one, because its predecessor was lost and
 * replaced. So once the first batch of a new leadership is applied, each write submitted to an earlier one
 * has either been applied, along with all writes before it, or never will be (invariant BatchesInOrder).
 */
import assert from 'node:assert/strict';
import { EXPIRY_POSITION } from '../../../lib/admin-api/halt.ts';
import { BatchReader } from '../../codec/command-batch.ts';
import { entryChecksum } from '../../codec/wal-record.ts';
import type { WorkListener } from '../../flow/cost-model.ts';
import type { ApplierState } from '../../snapshot/format/header.ts';
import { commandByCode, storesValue } from '../../kv/execution/registry.ts';
import { type Context } from '../../kv/declaration/command.ts';
import type { DigestHistory } from '../../kv/state/digest-history.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { SessionLimits } from '../../kv/state/session-limits.ts';
import { Store } from '../../kv/store.ts';
import { BALLOT_NONE, type Ballot, compareBallots, type Slot } from '../../paxos/ballot.ts';
import type { Entry } from '../../paxos/entry.ts';
import { type ApplyFailure, applyFailure, type ApplyGate, type ApplyStep } from './apply-failure.ts';
import { prefetchKeys } from './key-prefetch.ts';
import { type ReadFailed, ReadGuard } from '../reads/read-guard.ts';
import { UNPAUSED_WORK_MAX } from '../limits.ts';
import type { PendingBundle } from '../writes/pending-writes.ts';
import { Failure } from '../replica-api.ts';
import { PausedRead, PausedWrite } from '../../kv/execution/paused-command.ts';
import type { Reply } from '../../redis/reply.ts';

export interface AppliedBatch {
  readonly commands: number;
  /** True if this batch opened a new leadership. See the comment at the top of this file. */
  readonly opened: boolean;
}

const EMPTY_BATCH: AppliedBatch = { commands: 0, opened: false };

const ABANDONED = new Failure('unknown', 'this replica stopped applying the log');

export interface ApplierOptions {
  /** Overrides the limits that all replicas share. The simulator uses small ones. */
  readonly sessionLimits?: SessionLimits | undefined;
  /** Records the digest at each slot. */
  readonly digests?: DigestHistory | undefined;
  /**
   * Overrides how many expired keys one batch deletes. It must be equal on all replicas. The simulator uses a
   * small number, so that keys are left for later batches.
   */
  readonly expireKeysMax?: number | undefined;
  /** Each process chooses it at random. See `Store`. */
  readonly hashSeed?: number | undefined;
  /** See `ReadGuard`. */
  readonly readFailed?: ReadFailed | undefined;
}

export class Applier {
  gate: ApplyGate | undefined;
  /** Receives the work done by each request of this process, just before its reply is delivered. */
  onExecuted: WorkListener | undefined;
  readonly #readGuard: ReadGuard;
  readonly #incarnation: number;
  readonly #takePending: (firstRequest: number) => PendingBundle | undefined;
  readonly #context: Context = { nowMs: 0, random: 0 };
  readonly #digests: DigestHistory | undefined;
  readonly #expireKeysMaxOverride: number | undefined;
  #store: Store;
  #applied: Slot = 0;
  #epoch: Ballot = BALLOT_NONE;
  /** The number of the last applied batch of the current leadership. */
  #batchNumber = 0;
  #stampMs = 0;
  #checkSlot: Slot = 0;
  #pauseAtWork = 0;
  #isTurnOver: (() => boolean) | undefined;
  /** The remaining work of the next slot, while that slot is paused. */
  #applying: Generator<undefined, AppliedBatch> | undefined;
  /** The first request without a reply, if applying has paused within a bundle of this process. */
  #unanswered: { readonly pending: PendingBundle; readonly index: number } | undefined;
  #lacksRoom = false;

  /** The batch of the next slot, from the moment at which it changes the store. */
  #batch: BatchReader | undefined;
  /** See `CommandPosition`. */
  #position = EXPIRY_POSITION;
  /** Whether the batch holds the command at that position. */
  #hasCommand = false;
  #failure: ApplyFailure | undefined;

  /** `takePending` returns the local bundle whose first request has the given number. */
  constructor(
    incarnation: number,
    takePending: (firstRequest: number) => PendingBundle | undefined,
    { sessionLimits, digests, expireKeysMax, hashSeed, readFailed }: ApplierOptions = {},
  ) {
    this.#readGuard = new ReadGuard(readFailed);
    this.#store = new Store(sessionLimits, hashSeed);
    this.#incarnation = incarnation;
    this.#takePending = takePending;
    this.#digests = digests;
    this.#expireKeysMaxOverride = expireKeysMax;
  }

  /** The current state. `takeOver` replaces the store, so do not keep a reference to it. */
  get store(): Store {
    return this.#store;
  }

  get applied(): Slot {
    return this.#applied;
  }

  /** True while the store holds part of the slot after `applied`. No snapshot may be taken then. */
  get isWithinSlot(): boolean {
    return this.#applying !== undefined || this.#failure !== undefined || this.#store.isReleased;
  }

  /** True while the next command waits for memory for its reply. See `ReplySink.lacksRoom`. */
  get lacksRoom(): boolean {
    return this.#lacksRoom && this.#applying !== undefined;
  }

  /** Set when applying has thrown. The store then holds part of a command, and must never be used again. */
  get failure(): ApplyFailure | undefined {
    return this.#failure;
  }

  /** The newest slot that has asked for a content check; 0 if there was none. */
  get checkSlot(): Slot {
    return this.#checkSlot;
  }

  /** The ballot of the newest leadership whose first batch has been applied. */
  get epoch(): Ballot {
    return this.#epoch;
  }

  /** The timestamp of the newest batch. It never decreases. */
  get stampMs(): number {
    return this.#stampMs;
  }

  /** The applier's part of a snapshot. Read it in the same turn in which the view of the store is opened. */
  get state(): ApplierState {
    assert(!this.isWithinSlot, 'SameState: a snapshot holds whole slots');
    return {
      applied: this.#applied,
      epoch: this.#epoch,
      batchNumber: this.#batchNumber,
      stampMs: this.#stampMs,
    };
  }

  /**
   * Continues from a snapshot, at startup or later, as if every slot up to the snapshot's had been applied.
   * The applier does not reply to local requests in those slots.
   */
  takeOver(state: ApplierState, store: Store): void {
    assert(state.applied > this.#applied, 'ApplyInOrder: a snapshot is taken over only to go forward');
    this.abandonReplies();
    this.#applying = this.#batch = undefined;
    const previous = this.#store;
    for (const { storage } of previous.databases.all)
      storage.records.pageHistory.retire(storage.records.contentBytes);
    this.#store = store;
    this.#applied = state.applied;
    this.#epoch = state.epoch;
    this.#batchNumber = state.batchNumber;
    this.#stampMs = state.stampMs;
    store.state.timeMs = state.stampMs;
    store.evictor.evictedKeys = previous.evictor.evictedKeys;
    store.scripts.onLog = previous.scripts.onLog;
    store.scripts.host = previous.scripts.host;
    store.state.definitions.replace(previous.state.definitions);
  }

  /** Frees the data ahead of `takeOver`. Nothing may be applied or read until then. */
  releaseStore(): void {
    this.abandonReplies();
    this.#applying = undefined;
    this.#store.release();
  }

  /** The digest of the applied slots, as this replica reports it. */
  get digest(): string {
    const digest =
      this.#batch === undefined ? this.#store.state.digest.text : this.#store.state.digestBeforeBatch.text;
    return this.#digests?.told(digest) ?? digest;
  }

  /** Fails the unanswered requests of a paused bundle with an unknown outcome. */
  abandonReplies(): void {
    this.#unanswered?.pending.settleFrom(this.#unanswered.index, ABANDONED);
    this.#unanswered = undefined;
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
    assert(entry.slot === this.#applied + 1, 'ApplyInOrder: slots are applied one after the other');
    assert(this.#failure === undefined, 'HaltIsFinal: nothing is applied after an exception');
    try {
      return this.#continueWith(entry, isTurnOver);
    } catch (error) {
      this.#applied = entry.slot - 1;
      this.#failure = applyFailure(this.#stepIn(entry.slot), error);
      throw error;
    }
  }

  #stepIn(slot: Slot): ApplyStep {
    const batch = this.#hasCommand ? this.#batch : undefined;
    return { slot, position: this.#position, command: batch && { code: batch.code, args: batch.args } };
  }

  #admits(slot: Slot): boolean {
    return this.gate === undefined || this.gate.admits(this.#stepIn(slot), this.#store);
  }

  #continueWith(entry: Entry, isTurnOver: (() => boolean) | undefined): AppliedBatch | undefined {
    this.#applied = entry.slot;
    this.#pauseAtWork = this.#store.work.total + UNPAUSED_WORK_MAX;
    this.#isTurnOver = isTurnOver;
    const { value } = entry;
    if (value.kind === 'configuration') this.#store.state.agreedVersion = value.configuration.version;
    const applying =
      value.kind === 'commands' ? (this.#applying ?? this.#applyBatch(entry, value.bytes)) : undefined;
    const applied = applying === undefined ? EMPTY_BATCH : applying.next().value;
    this.#applying = applied === undefined ? applying : undefined;
    if (applied === undefined) {
      this.#applied -= 1;
      return undefined;
    }
    this.#batch = undefined;
    this.#digests?.note(entry.slot, this.#store.state.digest);
    if (this.gate?.finished(entry.slot) === false) this.gate = undefined;
    return applied;
  }

  *#applyBatch(entry: Entry, bytes: Uint8Array): Generator<undefined, AppliedBatch> {
    const { slot } = entry;
    this.#position = 1;
    this.#hasCommand = false;
    const batch = new BatchReader(bytes, storesValue);
    const { tag, number } = batch.header;
    const order = compareBallots(tag, this.#epoch);
    if (order < 0 || number !== (order === 0 ? this.#batchNumber + 1 : 1)) return EMPTY_BATCH;
    this.#batchNumber = number;
    this.#stampMs = Math.max(this.#stampMs, batch.header.stampMs);
    this.#store.executor.beginBatch(slot, entryChecksum(entry));
    this.#store.state.timeMs = this.#stampMs;
    this.#batch = batch;
    this.#position = EXPIRY_POSITION;
    if (batch.header.expire && this.#admits(slot)) yield* this.#expire();
    this.#store.effects.release();
    this.#position = 1;
    let commands = 0;
    while (batch.nextBundle()) commands += yield* this.#applyBundle(slot, batch);
    this.#store.usage.review(this.#stampMs);
    // Set the epoch last. Writes submitted to this leadership before the caller sees `opened` would be
    // submitted twice.
    this.#epoch = tag;
    return { commands, opened: order > 0 };
  }

  /**
   * Expiry can pause, because it is slow: keys with equal expiry times are ordered by comparing their names,
   * and among a million of them each deletion takes ten times as long as a write.
   */
  *#expire(): Generator<undefined, void> {
    const steps = this.#store.expiry.expireInSteps(this.#stampMs, this.#expireKeysMax());
    while (steps.next().done !== true) {
      if (this.#isTurnOver?.() !== true) continue;
      this.#store.effects.release();
      yield* this.#pause(undefined, 0);
    }
  }

  #expireKeysMax(): number {
    return this.#expireKeysMaxOverride ?? this.#store.rules.expireKeysMax;
  }

  *#applyBundle(slot: Slot, batch: BatchReader): Generator<undefined, number> {
    const pending = batch.process === this.#incarnation ? this.#takePending(batch.firstRequest) : undefined;
    const context = this.#context;
    context.nowMs = this.#stampMs;
    let index = 0;
    let answered = 0;
    try {
      while (this.#nextCommand(batch)) {
        this.#hasCommand = true;
        if (this.#store.work.total > this.#pauseAtWork || this.#isTurnOver?.() === true)
          yield* this.#pause(pending, index);
        while ((this.#lacksRoom = pending?.lacksRoom(index) === true)) yield* this.#pause(pending, index);
        if (batch.code === INTERNAL.check) this.#checkSlot = slot;
        // A read is in the log only to stay ordered after the writes of its connection. Only the replica that
        // received it executes it, unless a session keeps its reply.
        const isRead = batch.sessionTag === undefined && commandByCode(batch.code)?.access === 'read';
        if (isRead ? pending !== undefined : this.#admits(slot)) {
          context.random = deterministicRandom(slot, index);
          const workBefore = this.#store.work.total;
          const bytesBefore = this.#store.quota.usedBytes;
          let reply = isRead
            ? this.#readGuard.begin(this.#store, batch.code, batch.args, context)
            : this.#beginWrite(batch);
          if (reply instanceof PausedWrite) reply = yield* this.#complete(reply, pending, index);
          answered = index + 1;
          if (pending !== undefined)
            this.onExecuted?.(batch.code, batch.args, this.#store.work.total - workBefore);
          if (reply instanceof PausedRead) pending?.settleInSteps(index, reply);
          else pending?.settle(index, reply);
          this.#store.effects.release();
          if (!isRead && this.#store.evictor.isDue) yield* this.#evict(batch, bytesBefore, pending, answered);
        } else if (batch.sessionTag !== undefined) {
          // The later requests of the connection must still run.
          this.#store.executor.beginInSession(batch.sessionTag, INTERNAL.nop, [], context);
        }
        this.#hasCommand = false;
        this.#position += 1;
        index += 1;
      }
    } catch (error) {
      this.#unanswered = pending === undefined ? undefined : { pending, index: answered };
      throw error;
    }
    return index;
  }

  #beginWrite({ sessionTag, code, args, longArgument }: BatchReader): Reply | PausedRead | PausedWrite {
    const store = this.#store;
    const { executor } = store;
    store.longArgument = longArgument;
    const begun =
      sessionTag === undefined
        ? executor.begin(code, args, this.#context)
        : executor.beginInSession(sessionTag, code, args, this.#context);
    store.longArgument = undefined;
    return begun;
  }

  /** Makes room after the batch's current command. The requests from `index` on have no reply yet. */
  *#evict(
    batch: BatchReader,
    bytesBefore: number,
    pending: PendingBundle | undefined,
    index: number,
  ): Generator<undefined, void> {
    const { evictor, effects, quota } = this.#store;
    const steps = evictor.evictInSteps(batch.code, batch.args, quota.usedBytes - bytesBefore);
    while (steps.next().done !== true) {
      effects.release();
      if (this.#isTurnOver?.() === true) yield* this.#pause(pending, index);
    }
  }

  #nextCommand(batch: BatchReader): boolean {
    prefetchKeys(this.#store, batch);
    return batch.nextCommand();
  }

  /** Yields to the event loop. The requests from `index` on have no reply yet. */
  *#pause(pending: PendingBundle | undefined, index: number): Generator<undefined, void> {
    this.#unanswered = pending === undefined ? undefined : { pending, index };
    yield;
    this.#unanswered = undefined;
    this.#store.effects.dropReads();
  }

  *#complete(
    write: PausedWrite,
    pending: PendingBundle | undefined,
    index: number,
  ): Generator<undefined, Reply> {
    let reply: Reply | undefined;
    while (reply === undefined) {
      yield* this.#pause(pending, index);
      reply = write.step();
    }
    return reply;
  }
}

/** Returns a pseudorandom number in [0, 1) that depends only on the position in the log. */
function deterministicRandom(slot: Slot, index: number): number {
  const mixed = Math.imul((slot ^ Math.imul(index + 1, 0x9e3779b1)) | 0, 0x85ebca6b);
  return ((mixed ^ (mixed >>> 15)) >>> 0) / 0x1_0000_0000;
}
