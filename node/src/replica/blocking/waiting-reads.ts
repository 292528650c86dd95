/**
 * The reads of this replica's clients that block until a key changes: `XREAD` with `BLOCK`. They consume
 * nothing, so they need no entries in the log. Each replica retries its own reads after applying a change.
 */
import { commandByCode } from '../../kv/execution/registry.ts';
import type { Context, WatchPlan } from '../../kv/declaration/command.ts';
import { WRONG_TYPE } from '../../kv/error-replies.ts';
import { qualifiedKey } from '../../kv/keyspace/qualified-key.ts';
import { NULL_ARRAY } from '../../redis/reply.ts';
import type { Store } from '../../kv/store.ts';
import { WAITING_READS_PER_TURN } from '../limits.ts';
import { ReadGuard } from '../reads/read-guard.ts';
import { Failure, handOver, type Outcome, type ReplySink } from '../replica-api.ts';
import { PausedRead } from '../../kv/execution/paused-command.ts';

interface WaitingRead {
  readonly code: number;
  readonly args: readonly string[];
  /** The qualified keys. */
  readonly keys: readonly string[];
  readonly sink: ReplySink;
  readonly token: number;
  readonly deadlineMs: number;
}

export class WaitingReads {
  readonly #store: () => Store;
  readonly #nowMs: () => number;
  readonly #guard: ReadGuard;
  readonly #reads = new Set<WaitingRead>();
  readonly #byKey = new Map<string, Set<WaitingRead>>();
  /** The reads to retry, because one of their keys has changed. */
  readonly #changed = new Set<WaitingRead>();
  #firstDeadlineMs = Number.POSITIVE_INFINITY;

  constructor(store: () => Store, nowMs: () => number, guard = new ReadGuard()) {
    this.#guard = guard;
    this.#store = store;
    this.#nowMs = nowMs;
    this.attach();
  }

  /** Switches to the current store, after a snapshot has replaced the previous one. */
  attach(): void {
    const { waits } = this.#store().state;
    waits.watched = this.#byKey;
    waits.onChange = (key) => {
      for (const read of this.#byKey.get(key) ?? []) this.#changed.add(read);
    };
    for (const read of this.#reads) this.#changed.add(read);
  }

  /**
   * For a blocking read, returns a sink that blocks the client if the read finds nothing. For any other
   * command, returns `sink`.
   */
  wrapSink(code: number, args: readonly string[], sink: ReplySink): ReplySink {
    const plan = commandByCode(code)?.watching?.(args);
    if (plan === undefined) return sink;
    return {
      settle: (token, outcome) => {
        if (outcome === NULL_ARRAY) this.#begin(code, plan, sink, token);
        else sink.settle(token, outcome);
      },
      takeSteps: (token, read) => sink.takeSteps?.(token, read) === true,
      lacksRoom: (token) => sink.lacksRoom?.(token) === true,
      sinceMs: (token) => sink.sinceMs?.(token) ?? Number.POSITIVE_INFINITY,
    };
  }

  /** Retries and times out reads. Called in every turn, after applying. Returns true if work remains. */
  work(context: Context): boolean {
    if (this.#nowMs() >= this.#firstDeadlineMs) this.#expire();
    let left = WAITING_READS_PER_TURN;
    for (const read of this.#changed) {
      if (left === 0) return true;
      if (read.sink.lacksRoom?.(read.token) === true) continue;
      left -= 1;
      this.#changed.delete(read);
      const begun = this.#guard.begin(this.#store(), read.code, read.args, context);
      const reply = begun instanceof PausedRead ? handOver(begun, read.sink, read.token) : begun;
      // A key of another type may become a stream again.
      if (reply !== NULL_ARRAY && reply !== WRONG_TYPE) this.#answer(read, reply);
    }
    return false;
  }

  refuseAll(reason: string): void {
    for (const read of this.#reads) this.#answer(read, new Failure('notDone', reason));
  }

  /** Blocks a read that found nothing. The store has not changed since that read ran. */
  #begin(code: number, plan: WatchPlan, sink: ReplySink, token: number): void {
    const deadlineMs = plan.timeoutMs === 0 ? Number.POSITIVE_INFINITY : this.#nowMs() + plan.timeoutMs;
    const { database = 0 } = plan;
    const read = {
      code,
      args: plan.argsFrom(this.#store().databases.keyspaceOf(database)),
      keys: plan.keys.map((key) => qualifiedKey(database, key)),
      sink,
      token,
      deadlineMs,
    };
    this.#reads.add(read);
    this.#firstDeadlineMs = Math.min(this.#firstDeadlineMs, deadlineMs);
    for (const key of read.keys) {
      const reads = this.#byKey.get(key) ?? new Set();
      this.#byKey.set(key, reads.add(read));
    }
    sink.beginWait?.(token, () => this.#forget(read));
  }

  #answer(read: WaitingRead, outcome: Outcome): void {
    this.#forget(read);
    read.sink.settle(read.token, outcome);
  }

  #forget(read: WaitingRead): void {
    this.#reads.delete(read);
    this.#changed.delete(read);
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
    return [...this.#reads].filter(({ deadlineMs }) => Number.isFinite(deadlineMs)).length;
  }

  #expire(): void {
    const nowMs = this.#nowMs();
    this.#firstDeadlineMs = Number.POSITIVE_INFINITY;
    for (const read of this.#reads) {
      if (read.deadlineMs <= nowMs) this.#answer(read, NULL_ARRAY);
      else this.#firstDeadlineMs = Math.min(this.#firstDeadlineMs, read.deadlineMs);
    }
  }
}
