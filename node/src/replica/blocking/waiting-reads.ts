/**
 * The reads of this replica's clients that block until a key changes: `XREAD` with `BLOCK`. They consume
 * nothing, so they need no entries in the log. Each replica retries its own reads after applying a change.
 *
 * These reads get the memory that the replicated waits leave, so they never affect how an entry applies.
 */
import { commandByCode } from '../../kv/execution/registry.ts';
import type { Context, WatchPlan } from '../../kv/declaration/command.ts';
import { WRONG_TYPE } from '../../kv/error-replies.ts';
import { qualifiedKey } from '../../kv/keyspace/qualified-key.ts';
import { SortedList } from '../../kv/state/sorted-list.ts';
import { refuseWait } from '../../kv/state/wait-limits.ts';
import { unsharedWaitBytes } from '../../kv/state/waits.ts';
import { type ErrorReply, NULL_ARRAY } from '../../../lib/redis/reply.ts';
import type { Store } from '../../kv/store.ts';
import { WAIT_RETRY_MS, WAITING_READS_PER_TURN } from '../limits.ts';
import { isQuorumFailure } from '../quorum-failures.ts';
import type { ReadGuard } from '../apply/read-guard.ts';
import {
  blockingDeadlineMs,
  connectionOf,
  type Failure,
  streamRead,
  type Outcome,
  type ReplicaApi,
  type ReplySink,
} from '../replica-api.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';

interface WaitingRead {
  /** A read that has waited longer has a lower number. */
  readonly number: number;
  readonly code: number;
  readonly args: readonly string[];
  /** The qualified keys. */
  readonly keys: readonly string[];
  readonly sink: ReplySink;
  readonly token: number;
  readonly deadlineMs: number;
}

/** A request whose first, linearizable read has failed for lack of a quorum. */
interface Retry {
  readonly code: number;
  readonly args: readonly string[];
  readonly sink: ReplySink;
  readonly token: number;
}

export interface WaitingReadsOptions {
  readonly store: () => Store;
  readonly nowMs: () => number;
  readonly guard: ReadGuard;
  readonly availability: { readonly isCutOff: boolean };
  /** Queues a linearizable read. */
  readonly read: ReplicaApi['read'];
}

export class WaitingReads {
  readonly #options: WaitingReadsOptions;
  readonly #retries: Retry[] = [];
  #retryAtMs = 0;
  readonly #store: () => Store;
  readonly #nowMs: () => number;
  readonly #guard: ReadGuard;
  readonly #reads = new Set<WaitingRead>();
  readonly #byKey = new Map<string, Set<WaitingRead>>();
  /** The reads to retry, because one of their keys has changed. */
  readonly #changed = new Set<WaitingRead>();
  /** The keys whose reads are yet to be added to `#changed`. A key may change many times in a turn. */
  readonly #changedKeys = new Set<string>();
  /** The reads that have a timeout. */
  readonly #timed = new SortedList<WaitingRead>(
    (one, other) => one.deadlineMs - other.deadlineMs || one.number - other.number,
  );
  #lastNumber = 0;
  /** The memory of all blocked reads. */
  #bytes = 0;

  constructor(options: WaitingReadsOptions) {
    this.#options = options;
    this.#guard = options.guard;
    this.#store = options.store;
    this.#nowMs = options.nowMs;
    this.attach();
  }

  /** Switches to the current store, after a snapshot has replaced the previous one. */
  attach(): void {
    const { waits } = this.#store().state;
    waits.watched = this.#byKey;
    waits.onChange = (key) => this.#changedKeys.add(key);
    for (const read of this.#reads) this.#changed.add(read);
  }

  /**
   * For a blocking read, returns a sink that blocks the client if the read finds nothing or no quorum. For
   * any other command, returns `sink`.
   */
  wrapSink(code: number, args: readonly string[], sink: ReplySink): ReplySink {
    const plan = commandByCode(code)?.blockingRead?.(args);
    return plan === undefined ? sink : this.#blockingSink(code, args, plan, sink);
  }

  #blockingSink(code: number, args: readonly string[], plan: WatchPlan, sink: ReplySink): ReplySink {
    const awaitsQuorum = !this.#options.availability.isCutOff;
    let state: 'new' | 'blocked' | 'gone' = 'new';
    let waiting: WaitingRead | undefined;
    const bytes = unsharedWaitBytes(args, plan.keys);
    const leave = (): void => {
      if (state === 'blocked') this.#bytes -= bytes;
      state = 'gone';
      if (waiting !== undefined) this.#forget(waiting);
    };
    const end = (token: number, outcome: Outcome): void => {
      leave();
      sink.settle(token, outcome);
    };
    const wrapped: ReplySink = {
      settle: (token, outcome) => {
        if (state === 'gone') return;
        const blocks = outcome === NULL_ARRAY || (awaitsQuorum && isQuorumFailure(outcome));
        if (waiting !== undefined || !blocks) return end(token, outcome);
        const refusal = state === 'new' ? this.#refuseMemory(bytes) : undefined;
        if (refusal !== undefined) return end(token, refusal);
        if (outcome === NULL_ARRAY) {
          waiting = this.#begin(code, plan, wrapped, token);
          sink.noteResolved?.(token, waiting.args);
        } else this.#retries.push({ code, args, sink: wrapped, token });
        if (state === 'blocked') return;
        state = 'blocked';
        this.#bytes += bytes;
        sink.beginWait?.(token, leave);
      },
      takeSteps: (token, read) => state !== 'gone' && sink.takeSteps?.(token, read) === true,
      lacksRoom: (token) => state !== 'gone' && sink.lacksRoom?.(token) === true,
      connection: (token) => (state === 'gone' ? wrapped : connectionOf(sink, token)),
      blockedMs: (token) => sink.blockedMs?.(token) ?? 0,
      sinceMs: (token) => sink.sinceMs?.(token) ?? Number.POSITIVE_INFINITY,
    };
    return wrapped;
  }

  #refuseMemory(bytes: number): ErrorReply | undefined {
    const store = this.#store();
    return refuseWait(store, store.state.waits.bytes + this.#bytes, bytes);
  }

  /** Retries and times out reads. Called in every turn, after applying. Returns true if work remains. */
  work(context: Context): boolean {
    if (this.#timed.items.length > 0) this.#expire();
    if (this.#retries.length > 0 && this.#nowMs() >= this.#retryAtMs) {
      this.#retryAtMs = this.#nowMs() + WAIT_RETRY_MS;
      for (const { code, args, sink, token } of this.#retries.splice(0))
        this.#options.read(code, args, sink, token);
    }
    for (const key of this.#changedKeys)
      for (const read of this.#byKey.get(key) ?? []) this.#changed.add(read);
    if (this.#changedKeys.size > 0) this.#changedKeys.clear();
    let left = WAITING_READS_PER_TURN;
    for (const read of this.#changed) {
      if (left === 0) return true;
      if (read.sink.lacksRoom?.(read.token) === true) continue;
      left -= 1;
      this.#changed.delete(read);
      const begun = this.#guard.begin(this.#store(), read.code, read.args, context);
      const reply = begun instanceof PausedRead ? streamRead(begun, read.sink, read.token) : begun;
      // A key of another type may become a stream again.
      if (reply !== NULL_ARRAY && reply !== WRONG_TYPE) this.#answer(read, reply);
    }
    return false;
  }

  refuseAll(failure: Failure): void {
    for (const { sink, token } of this.#retries.splice(0)) sink.settle(token, failure);
    for (const read of this.#reads) this.#answer(read, failure);
  }

  /** Blocks a read that found nothing. The store has not changed since that read ran. */
  #begin(code: number, plan: WatchPlan, sink: ReplySink, token: number): WaitingRead {
    const deadlineMs = blockingDeadlineMs(plan.timeoutMs, sink, token, this.#nowMs());
    const { database = 0 } = plan;
    this.#lastNumber += 1;
    const read = {
      number: this.#lastNumber,
      code,
      args: plan.argsFrom(this.#store().databases.keyspaceOf(database)),
      keys: plan.keys.map((key) => qualifiedKey(database, key)),
      sink,
      token,
      deadlineMs,
    };
    this.#reads.add(read);
    if (Number.isFinite(deadlineMs)) this.#timed.add(read);
    for (const key of read.keys) {
      const reads = this.#byKey.get(key) ?? new Set();
      this.#byKey.set(key, reads.add(read));
    }
    return read;
  }

  /** The sink from `wrapSink` forgets the read. */
  #answer(read: WaitingRead, outcome: Outcome): void {
    read.sink.settle(read.token, outcome);
  }

  #forget(read: WaitingRead): void {
    this.#reads.delete(read);
    this.#changed.delete(read);
    this.#timed.delete(read);
    for (const key of read.keys) {
      const reads = this.#byKey.get(key);
      reads?.delete(read);
      if (reads?.size === 0) this.#byKey.delete(key);
    }
  }

  get count(): number {
    return this.#reads.size;
  }

  /** The number of waiting reads that have a timeout. */
  get countWithTimeout(): number {
    return this.#timed.items.length;
  }

  #expire(): void {
    const nowMs = this.#nowMs();
    for (const read of this.#timed.takeWhile(({ deadlineMs }) => deadlineMs <= nowMs))
      this.#answer(read, NULL_ARRAY);
  }
}
