/**
 * The linearizable reads of this replica's clients. Queued reads share one read round, in which the core
 * determines their read index. Once that slot is applied, they run against the local state.
 */
import type { Context } from '../../kv/declaration/command.ts';
import type { Store } from '../../kv/store.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { ReadReady } from '../../paxos/message.ts';
import { CostModel, type WorkListener } from '../../flow/cost-model.ts';
import { NO_QUORUM } from '../quorum-failures.ts';
import type { Clock } from '../clock.ts';
import { type ColdRead, ColdReads } from './cold-reads.ts';
import { PREFETCHED_READS, prefetchKeys } from './prefetch-keys.ts';
import { ReadGuard } from '../apply/read-guard.ts';
import { Failure, streamRead, type Outcome, type ReplySink } from '../replica-api.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';
import { INDEX_IS_BUILDING } from '../../kv/error-replies.ts';
import { INDEX_WAIT_MS_MAX } from '../limits.ts';

interface Read extends ColdRead {
  /** Its expected cost for flow control. It is 0 once the read has waited for memory or for the disk. */
  cost: number;
  readonly arrivedAtMs: number;
  /** The time until which a search waits for its index. */
  readonly waitsUntilMs?: number;
}

interface ReadRound {
  reads: Read[];
  readonly startedAtMs: number;
  /** The time at which the first of its clients began to wait. */
  sinceMs: number;
  /** The read index: the reads may run once this slot is applied. */
  index: Slot;
}

/** Reading the clock is a noticeable part of a short read. This much work, a few microseconds, shares one. */
const SHARED_TIME_WORK = 16;

export class PendingReads {
  /** If it is set, sinks are told when their reads ended. */
  clock: Pick<Clock, 'nowMs'> | undefined;
  /** Receives the work done by each read, just before its reply is delivered. */
  onExecuted: WorkListener | undefined;
  /** While it is set, it is the outcome of every read that becomes runnable, except for `kv.nop`. */
  refusal: Failure | undefined;
  #queued: Read[] = [];
  /** Reads whose round failed. They wait for the next tick, because an immediate retry would fail too. */
  #awaitingRetry: Read[] = [];
  readonly #rounds = new Map<number, ReadRound>();
  #awaitingApply: ReadRound[] = [];
  /** Reads that may run now: every write acknowledged before they arrived has been applied here. */
  #runnable: Read[] = [];
  /** Starts at a random value, so that a reply meant for an earlier process matches no round. */
  #nextId: number;
  #count = 0;
  #cost = 0;
  #executed = 0;
  /** The last reading of the clock, and the value of the store's work counter at which it becomes too old. */
  #endMs: number | undefined;
  #endMsUntilWork = 0;
  readonly #costs: CostModel;
  readonly #coldReads: ColdReads<Read>;

  constructor(firstId: number, guard = new ReadGuard(), costs = new CostModel()) {
    this.#costs = costs;
    this.#coldReads = new ColdReads(guard, (reads) => (this.#runnable = reads.concat(this.#runnable)));
    this.#nextId = firstId;
  }

  get count(): number {
    return this.#count;
  }

  /** The expected cost of the unanswered reads. */
  get cost(): number {
    return this.#cost;
  }

  /** The number of reads that have been executed so far. */
  get executed(): number {
    return this.#executed;
  }

  /** True if some reads wait only for this replica. */
  get hasRunnable(): boolean {
    return this.#runnable.length > 0 || !this.#coldReads.isEmpty;
  }

  get hasQueued(): boolean {
    return this.#queued.length > 0;
  }

  /** `sinceMs` is the time at which the client began to wait. */
  add(code: number, args: readonly string[], sink: ReplySink, token: number, sinceMs: number): void {
    // Whole numbers keep the sum exact.
    const cost = Math.round(this.#costs.expectedCost(code, args));
    this.#queued.push({ code, args, cost, sink, token, arrivedAtMs: sinceMs, waits: 0 });
    this.#count += 1;
    this.#cost += cost;
  }

  /** Requeues the reads whose round failed, ahead of newer reads. Called on every tick. */
  retry(): void {
    if (this.#awaitingRetry.length === 0) return;
    this.#queued = [...this.#awaitingRetry, ...this.#queued];
    this.#awaitingRetry = [];
  }

  /** Discards the read indexes above `slot`. Their reads get another round after the next tick. */
  retryBeyond(slot: Slot): void {
    const beyond = this.#awaitingApply.filter(({ index }) => index > slot);
    this.#awaitingApply = this.#awaitingApply.filter(({ index }) => index <= slot);
    this.#awaitingRetry = [...beyond.flatMap(({ reads }) => reads), ...this.#awaitingRetry];
  }

  /** Starts a round for all queued reads, and returns its id. */
  startRound(nowMs: number): number {
    const id = this.#nextId;
    this.#nextId += 1;
    const sinceMs = oldestArrivalMs(this.#queued);
    this.#rounds.set(id, { reads: this.#queued, startedAtMs: nowMs, sinceMs, index: 0 });
    this.#queued = [];
    return id;
  }

  /** Takes the result of a round. Returns its duration and size, or undefined if it failed or is unknown. */
  finishRound(
    ready: ReadReady,
    nowMs: number,
  ): { readonly durationMs: number; readonly reads: number } | undefined {
    const batch = this.#rounds.get(ready.id);
    if (batch === undefined) return undefined;
    this.#rounds.delete(ready.id);
    if (ready.index === 0) {
      this.#awaitingRetry.push(...batch.reads);
      return undefined;
    }
    batch.index = ready.index;
    this.#awaitingApply.push(batch);
    return { durationMs: nowMs - batch.startedAtMs, reads: batch.reads.length };
  }

  /**
   * Runs the reads whose read index is at most `applied`, until the store's work counter passes `workEnd`.
   * Returns true if runnable reads remain for another turn. Those without memory for their reply are skipped,
   * and leave the window, so that they delay no other client. So do those that wait for the disk.
   */
  run(applied: Slot, store: Store, context: Context, workEnd = Number.POSITIVE_INFINITY): boolean {
    if (this.#awaitingApply.length > 0) this.#release(applied);
    if (this.#runnable.length === 0) return false;
    this.#endMsUntilWork = 0;
    const skipped: Read[] = [];
    let next = 0;
    for (; next < this.#runnable.length && store.work.total <= workEnd; next += 1) {
      if (next % PREFETCHED_READS === 0) prefetchKeys(store, this.#runnable, next);
      const read = this.#runnable[next] as Read;
      if (this.#coldReads.holdsBack(read, store)) this.#leaveWindow(read);
      else if (read.sink.lacksRoom?.(read.token) === true) {
        skipped.push(read);
        this.#leaveWindow(read);
      } else this.#runOne(read, store, context);
    }
    this.#executed += next - skipped.length;
    this.#runnable = next === this.#runnable.length ? skipped : skipped.concat(this.#runnable.slice(next));
    return this.#runnable.length > skipped.length;
  }

  #leaveWindow(read: Read): void {
    this.#cost -= read.cost;
    read.cost = 0;
  }

  #release(applied: Slot): void {
    const waiting: ReadRound[] = [];
    for (const batch of this.#awaitingApply) {
      if (batch.index > applied) {
        waiting.push(batch);
        continue;
      }
      if (this.#runnable.length === 0) this.#runnable = batch.reads;
      else for (const read of batch.reads) this.#runnable.push(read);
    }
    this.#awaitingApply = waiting;
  }

  #runOne(read: Read, store: Store, context: Context): void {
    // The sender of `kv.nop` only waits for this replica to catch up.
    if (read.code === INTERNAL.nop) return this.#settle(read, 0);
    if (this.refusal !== undefined) return this.#settle(read, this.refusal);
    const workBefore = store.work.total;
    const reply = this.#coldReads.begin(read, store, context);
    if (reply === undefined) return this.#leaveWindow(read);
    const work = store.work.total;
    this.onExecuted?.(read.code, read.args, work - workBefore);
    if (reply instanceof PausedRead) return this.#settle(read, streamRead(reply, read.sink, read.token));
    if (reply === INDEX_IS_BUILDING && this.#awaitIndex(read)) return;
    if (work >= this.#endMsUntilWork) {
      this.#endMs = this.clock?.nowMs();
      this.#endMsUntilWork = work + SHARED_TIME_WORK;
    }
    this.#settle(read, reply, this.#endMs);
  }

  /** Repeats a search after the next tick, outside of the window. Returns false if it has waited too long. */
  #awaitIndex(read: Read): boolean {
    if (this.clock === undefined) return false;
    const nowMs = this.clock.nowMs();
    const { waitsUntilMs = nowMs + INDEX_WAIT_MS_MAX } = read;
    if (nowMs >= waitsUntilMs) return false;
    this.#cost -= read.cost;
    this.#awaitingRetry.push({ ...read, cost: 0, arrivedAtMs: nowMs, waitsUntilMs });
    return true;
  }

  /**
   * Refuses the queued reads that arrived by `beforeMs`. A read changes nothing, so its outcome is never
   * unknown.
   */
  refuseQueued(beforeMs: number, reason: string): void {
    this.retry();
    if (this.#queued.length === 0) return;
    const kept: Read[] = [];
    const failure = new Failure('notDone', reason);
    const refused: Read[] = [];
    for (const read of this.#queued) (read.arrivedAtMs <= beforeMs ? refused : kept).push(read);
    this.#queued = kept;
    this.#refuse(refused, failure);
  }

  /** Refuses the reads that arrived by `beforeMs` and cannot run yet. The others need only this replica. */
  expire(beforeMs: number): void {
    this.#refuseWaiting(beforeMs, NO_QUORUM);
  }

  /** Refuses all reads. */
  close(reason: string): void {
    this.#refuseWaiting(Number.POSITIVE_INFINITY, reason);
    const runnable = this.#coldReads.takeAll().concat(this.#runnable);
    this.#runnable = this.#refuseLate(runnable, Number.POSITIVE_INFINITY, reason);
  }

  /** Refuses the reads that arrived by `beforeMs`, and returns the others. */
  #refuseLate(reads: readonly Read[], beforeMs: number, reason: string): Read[] {
    const kept = reads.filter((read) => !isLate(read, beforeMs));
    this.#refuse(
      reads.filter((read) => isLate(read, beforeMs)),
      new Failure('notDone', reason),
    );
    return kept;
  }

  /** Refuses the late reads among those that cannot run yet. */
  #refuseWaiting(beforeMs: number, reason: string): void {
    this.refuseQueued(beforeMs, reason);
    for (const [id, batch] of this.#rounds) {
      this.#refuseLateOf(batch, beforeMs, reason);
      if (batch.reads.length === 0) this.#rounds.delete(id);
    }
    for (const batch of this.#awaitingApply) this.#refuseLateOf(batch, beforeMs, reason);
    this.#awaitingApply = this.#awaitingApply.filter((batch) => batch.reads.length > 0);
  }

  /** The reads of one round have different deadlines, because some were queued in their servers first. */
  #refuseLateOf(batch: ReadRound, beforeMs: number, reason: string): void {
    if (batch.sinceMs > beforeMs) return;
    batch.reads = this.#refuseLate(batch.reads, beforeMs, reason);
    batch.sinceMs = oldestArrivalMs(batch.reads);
  }

  #refuse(reads: readonly Read[], failure: Failure): void {
    for (const read of reads) this.#settle(read, failure);
  }

  #settle(read: Read, outcome: Outcome, endMs?: number): void {
    this.#count -= 1;
    this.#cost -= read.cost;
    read.sink.settle(read.token, outcome, endMs);
  }
}

function oldestArrivalMs(reads: readonly Read[]): number {
  let sinceMs = Number.POSITIVE_INFINITY;
  for (const { arrivedAtMs } of reads) sinceMs = Math.min(sinceMs, arrivedAtMs);
  return sinceMs;
}

function isLate(read: Read, beforeMs: number): boolean {
  return read.arrivedAtMs <= beforeMs;
}
