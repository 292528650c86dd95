/**
 * Linearizable reads of this replica's servers: they gather, wait for the core's word up to which slot
 * everything must be applied first, then run here, on this replica's state.
 */
import type { Context, Walk } from '../../kv/declaration/command.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import type { Store } from '../../kv/store.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { ReadReady } from '../../paxos/message.ts';
import {
  PENDING_READS_BYTES_MAX,
  PENDING_READS_MAX,
  LONG_READ_MS_MAX,
  READ_WORK_MAX,
  REST_TURNS,
} from '../limits.ts';
import { ReadGuard } from './read-guard.ts';
import { Failure, handOver, type Outcome, type ReplySink } from '../replica-api.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';

interface Read {
  readonly code: number;
  readonly args: readonly string[];
  readonly bytes: number;
  readonly sink: ReplySink;
  readonly token: number;
  readonly arrivedAtMs: number;
}

interface ReadBatch {
  reads: readonly Read[];
  readonly askedAtMs: number;
  /** When the first of its clients began to wait. */
  sinceMs: number;
  /** Run when this slot is applied. */
  index: Slot;
}

const NO_QUORUM = 'no quorum answered in time';
const TOO_BUSY = 'this replica is overloaded with reads';
const TOO_LONG = `a read may take ${LONG_READ_MS_MAX / 1_000} s: read less at a time, with SCAN or in pages`;

export class PendingReads {
  #gathered: Read[] = [];
  /** To be asked again, but not in this turn: the answer would be the same. */
  #returned: Read[] = [];
  readonly #asked = new Map<number, ReadBatch>();
  #ready: ReadBatch[] = [];
  /** May run now: nothing that was acknowledged before they came is missing here. */
  #running: Read[] = [];
  /** Reads that take many turns, one after the other; the first has begun if `#walk` is there. */
  #long: Read[] = [];
  #walk: Walk | undefined;
  /** Turns that are left to others before the next step. */
  #restTurns = 0;
  /** Drawn at the start: an answer to a question of an earlier process matches no question. */
  #nextId: number;
  #count = 0;
  #bytes = 0;
  readonly #guard: ReadGuard;

  constructor(firstId: number, guard = new ReadGuard()) {
    this.#guard = guard;
    this.#nextId = firstId;
  }

  get count(): number {
    return this.#count;
  }

  get isFull(): boolean {
    return this.#count > PENDING_READS_MAX || this.#bytes > PENDING_READS_BYTES_MAX;
  }

  /** Well below full again: what wakes the servers. */
  get isRelieved(): boolean {
    return this.#count < PENDING_READS_MAX / 2 && this.#bytes < PENDING_READS_BYTES_MAX / 2;
  }

  get hasGathered(): boolean {
    return this.#gathered.length > 0;
  }

  /** `sinceMs`: when its client began to wait. */
  add(code: number, args: readonly string[], sink: ReplySink, token: number, sinceMs: number): void {
    let bytes = 0;
    for (const arg of args) bytes += arg.length;
    this.#gathered.push({ code, args, bytes, sink, token, arrivedAtMs: sinceMs });
    this.#count += 1;
    this.#bytes += bytes;
  }

  /** With each tick: asks again for reads that got no answer, before those that came later. */
  retry(): void {
    if (this.#returned.length === 0) return;
    this.#gathered = [...this.#returned, ...this.#gathered];
    this.#returned = [];
  }

  /** All that has gathered waits from now on under the returned id. */
  ask(nowMs: number): number {
    const id = this.#nextId;
    this.#nextId += 1;
    const sinceMs = oldestOf(this.#gathered);
    this.#asked.set(id, { reads: this.#gathered, askedAtMs: nowMs, sinceMs, index: 0 });
    this.#gathered = [];
    return id;
  }

  /** The core's answer. Returns how long the question took, undefined when it must be asked again. */
  answer(
    ready: ReadReady,
    nowMs: number,
  ): { readonly durationMs: number; readonly reads: number } | undefined {
    const batch = this.#asked.get(ready.id);
    if (batch === undefined) return undefined;
    this.#asked.delete(ready.id);
    if (ready.index === 0) {
      this.#returned.push(...batch.reads);
      return undefined;
    }
    batch.index = ready.index;
    this.#ready.push(batch);
    return { durationMs: nowMs - batch.askedAtMs, reads: batch.reads.length };
  }

  /**
   * Runs what may run now that everything up to `applied` is applied, until the store's work has come to `workEnd`.
   * True when more could run at once: to be called again in another turn.
   */
  run(applied: Slot, store: Store, context: Context, workEnd = Number.POSITIVE_INFINITY): boolean {
    if (this.#ready.length > 0) this.#release(applied, store);
    let next = 0;
    for (; next < this.#running.length && store.work <= workEnd; next += 1) {
      this.#runOne(this.#running[next] as Read, store, context);
    }
    this.#running = this.#running.slice(next);
    if (this.#long.length > 0) this.#walkOn(store);
    return this.#running.length > 0 || this.#long.length > 0;
  }

  #release(applied: Slot, store: Store): void {
    const waiting: ReadBatch[] = [];
    for (const batch of this.#ready) {
      if (batch.index > applied) {
        waiting.push(batch);
        continue;
      }
      for (const read of batch.reads) this.#running.push(read);
      if (store.gainsByPrefetch && batch.reads.length > 1)
        store.prefetch(batch.reads.slice(0, READ_WORK_MAX).map(({ args }) => args[0] ?? ''));
    }
    this.#ready = waiting;
  }

  #runOne(read: Read, store: Store, context: Context): void {
    if (commandByCode(read.code)?.walk !== undefined) {
      this.#long.push(read);
      return;
    }
    const reply = this.#guard.begin(store, read.code, read.args, context);
    this.#settle(read, reply instanceof PausedRead ? handOver(reply, read.sink, read.token) : reply);
  }

  /** One step of the first long read. It begins only now, since what it holds on to costs memory. */
  #walkOn(store: Store): void {
    if (this.#restTurns > 0) {
      this.#restTurns -= 1;
      return;
    }
    this.#restTurns = REST_TURNS;
    const read = this.#long[0] as Read;
    this.#walk ??= this.#guard.walk(store, read.code, read.args);
    const reply = this.#walk.step();
    if (reply === undefined) return;
    this.#walk = undefined;
    this.#long.shift();
    this.#settle(read, reply);
  }

  /** Refuses what has gathered and came before `beforeMs`: a read that did not run is never unknown. */
  refuseGathered(beforeMs: number, reason: string): void {
    this.retry();
    if (this.#gathered.length === 0) return;
    const kept: Read[] = [];
    const failure = new Failure('notDone', reason);
    const refused: Read[] = [];
    for (const read of this.#gathered) (read.arrivedAtMs <= beforeMs ? refused : kept).push(read);
    this.#gathered = kept;
    this.#refuse(refused, failure);
  }

  /** Refuses everything that came before `beforeMs`, wherever it waits, but long reads only from before `longBeforeMs`. */
  expire(beforeMs: number, longBeforeMs: number): void {
    this.#refuseWaiting(beforeMs, NO_QUORUM);
    if (isLate(this.#running[0], beforeMs))
      this.#running = this.#refuseLate(this.#running, beforeMs, TOO_BUSY);
    if (!isLate(this.#long[0], longBeforeMs)) return;
    this.#giveUpWalk();
    this.#long = this.#refuseLate(this.#long, longBeforeMs, TOO_LONG);
  }

  /** Refuses everything. */
  close(reason: string): void {
    this.#refuseWaiting(Number.POSITIVE_INFINITY, reason);
    this.#running = this.#refuseLate(this.#running, Number.POSITIVE_INFINITY, reason);
    this.#giveUpWalk();
    this.#long = this.#refuseLate(this.#long, Number.POSITIVE_INFINITY, reason);
  }

  #giveUpWalk(): void {
    this.#walk?.close();
    this.#walk = undefined;
  }

  /** Returns those that came later. */
  #refuseLate(reads: readonly Read[], beforeMs: number, reason: string): Read[] {
    const kept = reads.filter((read) => !isLate(read, beforeMs));
    this.#refuse(
      reads.filter((read) => isLate(read, beforeMs)),
      new Failure('notDone', reason),
    );
    return kept;
  }

  /** What may not run yet. */
  #refuseWaiting(beforeMs: number, reason: string): void {
    this.refuseGathered(beforeMs, reason);
    for (const [id, batch] of this.#asked) {
      this.#refuseLateOf(batch, beforeMs, reason);
      if (batch.reads.length === 0) this.#asked.delete(id);
    }
    for (const batch of this.#ready) this.#refuseLateOf(batch, beforeMs, reason);
    this.#ready = this.#ready.filter((batch) => batch.reads.length > 0);
  }

  /** Of reads that are asked for together some may have waited at their servers before. */
  #refuseLateOf(batch: ReadBatch, beforeMs: number, reason: string): void {
    if (batch.sinceMs > beforeMs) return;
    batch.reads = this.#refuseLate(batch.reads, beforeMs, reason);
    batch.sinceMs = oldestOf(batch.reads);
  }

  #refuse(reads: readonly Read[], failure: Failure): void {
    for (const read of reads) this.#settle(read, failure);
  }

  #settle(read: Read, outcome: Outcome): void {
    this.#count -= 1;
    this.#bytes -= read.bytes;
    read.sink.settle(read.token, outcome);
  }
}

function oldestOf(reads: readonly Read[]): number {
  let sinceMs = Number.POSITIVE_INFINITY;
  for (const { arrivedAtMs } of reads) sinceMs = Math.min(sinceMs, arrivedAtMs);
  return sinceMs;
}

function isLate(read: Read | undefined, beforeMs: number): boolean {
  return read !== undefined && read.arrivedAtMs <= beforeMs;
}
