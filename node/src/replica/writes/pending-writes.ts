/**
 * The writes of this replica's clients, from their arrival until they are applied here. They gather into
 * bundles. A bundle is submitted to one leadership at a time, in order, and only when everything that was
 * submitted to earlier ones is settled. So no write is executed twice, and none overtakes another.
 */
import assert from 'node:assert/strict';
import { BundleWriter } from '../../codec/command-batch.ts';
import { workExpected } from '../../kv/declaration/command.ts';
import { commandByCode } from '../../kv/execution/registry.ts';
import { type Ballot, sameBallot } from '../../paxos/ballot.ts';
import { Failure, handOver, type Outcome, type ReplySink, waitingSinceMs } from '../replica-api.ts';
import {
  BATCH_BYTES_MAX,
  BATCH_WORK_MAX,
  PENDING_BYTES_MAX,
  PENDING_REQUESTS_MAX,
  WRITE_DEADLINE_MS,
} from '../limits.ts';
import type { PausedRead } from '../../kv/execution/paused-command.ts';

const NOT_TAKEN = 'no leader accepted it in time';
const TOO_BUSY = 'this replica is overloaded with writes';
const NO_QUORUM = 'no quorum answered in time, it may still be executed';

/** One bundle that is not applied yet. */
export class Pending {
  readonly first: number;
  readonly bytes: Uint8Array;
  /** See `workExpected`. */
  readonly work: number;
  /** How many of its commands may make the data smaller. */
  readonly shrinking: number;
  readonly arrivedAtMs: number;
  /** The leadership that it was last submitted to. */
  sentIn: Ballot | undefined;
  sentAtMs = 0;
  /** Undefined where a request has its answer already. */
  #sinks: (ReplySink | undefined)[];
  #tokens: readonly number[];
  /** Since when the client of each waits. */
  #sinceMs: readonly number[];

  constructor(
    first: number,
    bytes: Uint8Array,
    work: number,
    shrinking: number,
    sinks: ReplySink[],
    tokens: readonly number[],
    sinceMs: readonly number[],
    arrivedAtMs: number,
  ) {
    this.first = first;
    this.bytes = bytes;
    this.work = work;
    this.shrinking = shrinking;
    this.arrivedAtMs = arrivedAtMs;
    this.#sinks = sinks;
    this.#tokens = tokens;
    this.#sinceMs = sinceMs;
  }

  /** False once every server has had its answer (an outcome may still be unknown then). */
  get isAwaited(): boolean {
    return this.#sinks.length > 0;
  }

  get count(): number {
    return this.#sinks.length;
  }

  settle(index: number, outcome: Outcome): void {
    this.#sinks[index]?.settle(this.#tokens[index] ?? 0, outcome);
  }

  settleInSteps(index: number, read: PausedRead): void {
    const sink = this.#sinks[index];
    if (sink === undefined) read.close();
    else this.settle(index, handOver(read, sink, this.#tokens[index] ?? 0));
  }

  /** Those before it have their answers. */
  settleFrom(index: number, failure: Failure): void {
    this.#sinks.fill(undefined, 0, index);
    this.settleAll(failure);
  }

  settleAll(failure: Failure): void {
    const sinks = this.#sinks;
    this.#sinks = [];
    for (const [index, sink] of sinks.entries()) sink?.settle(this.#tokens[index] ?? 0, failure);
  }

  isLate(beforeMs: number): boolean {
    return this.#sinceMs.every((sinceMs) => sinceMs <= beforeMs);
  }

  /** Answers those alone whose clients have waited since before `beforeMs`; returns since when the others do. */
  settleLate(beforeMs: number, failure: Failure): number {
    let oldestMs = Number.POSITIVE_INFINITY;
    for (const [index, sink] of this.#sinks.entries()) {
      const sinceMs = this.#sinceMs[index] as number;
      if (sink === undefined) continue;
      if (sinceMs > beforeMs) {
        oldestMs = Math.min(oldestMs, sinceMs);
        continue;
      }
      this.#sinks[index] = undefined;
      sink.settle(this.#tokens[index] ?? 0, failure);
    }
    return oldestMs;
  }
}

export class PendingWrites {
  readonly #writer: BundleWriter;
  #sinks: ReplySink[] = [];
  #tokens: number[] = [];
  #sinceMs: number[] = [];
  #arrivedAtMs = 0;
  /** Since when the longest waiting client does, of those whose requests waited at their servers. */
  #waitedSinceMs = Number.POSITIVE_INFINITY;
  #work = 0;
  /** Of all that wait for their answer: commands that may make the data smaller. */
  #shrinking = 0;
  #shrinkingGathered = 0;
  #nextRequest = 1;
  /** Ascending by request number: first those submitted to the present leadership, then the others. */
  #queue: Pending[] = [];
  #submitted = 0;
  /** Of those submitted: how many were answered "unknown" because they took too long. They are the oldest. */
  #expired = 0;
  #bytes = 0;
  #count = 0;

  constructor(incarnation: number) {
    this.#writer = new BundleWriter(incarnation);
  }

  get isFull(): boolean {
    return this.#bytes + this.#writer.bytes > PENDING_BYTES_MAX || this.#count > PENDING_REQUESTS_MAX;
  }

  /** Well below full again: what wakes the servers. */
  get isRelieved(): boolean {
    return this.#bytes + this.#writer.bytes < PENDING_BYTES_MAX / 2 && this.#count < PENDING_REQUESTS_MAX / 2;
  }

  /** Requests that wait for their answer. */
  get count(): number {
    return this.#count;
  }

  /** What a leadership has been given and has not settled yet. */
  get submittedBytes(): number {
    let bytes = 0;
    for (let index = 0; index < this.#submitted; index += 1) bytes += this.#queue[index]?.bytes.length ?? 0;
    return bytes;
  }

  /** Whether something that waits may make the data smaller. */
  get mayShrink(): boolean {
    return this.#shrinking > 0;
  }

  get hasUnsubmitted(): boolean {
    return this.#submitted < this.#queue.length || this.#writer.count > 0;
  }

  get unsubmittedBytes(): number {
    let bytes = this.#writer.count > 0 ? this.#writer.bytes : 0;
    for (let index = this.#submitted; index < this.#queue.length; index += 1) {
      bytes += this.#queue[index]?.bytes.length ?? 0;
    }
    return bytes;
  }

  add(code: number, args: readonly string[], sink: ReplySink, token: number, nowMs: number): void {
    const sinceMs = waitingSinceMs(sink, token, nowMs);
    if (nowMs - sinceMs >= WRITE_DEADLINE_MS) return sink.settle(token, new Failure('notDone', TOO_BUSY));
    if (this.#writer.count === 0) this.#arrivedAtMs = nowMs;
    if (sinceMs < nowMs) this.#waitedSinceMs = Math.min(this.#waitedSinceMs, sinceMs);
    this.#sinceMs.push(sinceMs);
    this.#writer.add(code, args);
    this.#sinks.push(sink);
    this.#tokens.push(token);
    this.#count += 1;
    const command = commandByCode(code);
    assert(command !== undefined, 'command-is-known: servers take their commands from the table');
    this.#work += workExpected(command, args.length);
    if (!command.grows) {
      this.#shrinking += 1;
      this.#shrinkingGathered += 1;
    }
    if (this.#writer.bytes >= BATCH_BYTES_MAX || this.#work >= BATCH_WORK_MAX) this.#seal();
  }

  /** The next bundles to submit to the leadership of `ballot`, as many as there is room for but at least one. */
  submit(ballot: Ballot, bytesMax: number, nowMs: number, workMax = Number.POSITIVE_INFINITY): Pending[] {
    this.#seal();
    const bundles: Pending[] = [];
    let bytes = 0;
    let work = 0;
    while (this.#submitted < this.#queue.length) {
      const pending = this.#queue[this.#submitted];
      assert(pending !== undefined);
      const fits = bytes + pending.bytes.length <= bytesMax && work + pending.work <= workMax;
      if (bundles.length > 0 && !fits) break;
      pending.sentIn = ballot;
      pending.sentAtMs = nowMs;
      bytes += pending.bytes.length;
      work += pending.work;
      bundles.push(pending);
      this.#submitted += 1;
    }
    return bundles;
  }

  /** The first request submitted to `ballot` that is not settled: what the leader may begin to count with. */
  firstSubmitted(ballot: Ballot): Pending | undefined {
    const pending = this.#queue[0];
    return this.#submitted > 0 && pending?.sentIn !== undefined && sameBallot(pending.sentIn, ballot)
      ? pending
      : undefined;
  }

  /** The oldest submitted bundles, up to `bytesMax` but at least one: to be sent once more. */
  submittedBundles(bytesMax: number): readonly Pending[] {
    let count = 0;
    let bytes = 0;
    while (count < this.#submitted) {
      bytes += this.#queue[count]?.bytes.length ?? 0;
      if (count > 0 && bytes > bytesMax) break;
      count += 1;
    }
    return this.#queue.slice(0, count);
  }

  /** A bundle of this process is being applied. */
  take(first: number): Pending | undefined {
    const pending = this.#queue[0];
    if (pending === undefined || pending.first !== first) {
      assert(
        pending === undefined || first < pending.first,
        'BundlesInOrder: bundles of one process are applied in the order of their numbers',
      );
      return undefined;
    }
    assert(this.#submitted > 0, 'AppliedWasSubmitted');
    this.#queue.shift();
    this.#submitted -= 1;
    if (this.#expired > 0) this.#expired -= 1;
    else this.#forget(pending);
    return pending;
  }

  /**
   * A new leadership's first batch is applied: what was submitted to earlier ones is settled, or will
   * never be done and may be submitted again, in its old order.
   */
  resubmit(): void {
    const kept: Pending[] = [];
    for (const pending of this.#queue) {
      if (!pending.isAwaited) continue;
      pending.sentIn = undefined;
      kept.push(pending);
    }
    this.#queue = kept;
    this.#submitted = 0;
    this.#expired = 0;
  }

  /**
   * A snapshot replaces the state. What was submitted may have been applied in the slots that the snapshot
   * covers, or may come later, and this replica cannot find out. It is never submitted again, and its numbers
   * are skipped.
   */
  forgetSubmitted(): void {
    const forgotten = this.#queue.splice(0, this.#submitted);
    const failure = new Failure(
      'unknown',
      'this replica was behind and loaded a snapshot of a peer meanwhile',
    );
    for (const [index, pending] of forgotten.entries()) {
      if (index >= this.#expired) this.#forget(pending);
      pending.settleAll(failure);
    }
    this.#submitted = 0;
    this.#expired = 0;
  }

  /** Answers what has waited since before `beforeMs`: unknown when a leader may have it, else not done. */
  expire(beforeMs: number): void {
    while (this.#expired < this.#submitted) {
      const pending = this.#queue[this.#expired];
      if (pending === undefined || pending.arrivedAtMs > beforeMs) break;
      // It stays in the queue until its fate is known, so that those behind it keep their order, but it
      // keeps no server shut: how much there can be of it is bounded where bundles are submitted.
      this.#expired += 1;
      this.#forget(pending);
      pending.settleAll(new Failure('unknown', NO_QUORUM));
    }
    const first = this.#queue[this.#submitted];
    const oldestMs = first?.arrivedAtMs ?? (this.#writer.count > 0 ? this.#arrivedAtMs : undefined);
    if (oldestMs !== undefined && oldestMs <= beforeMs) this.refuseUnsubmitted(NOT_TAKEN);
    if (this.#waitedSinceMs <= beforeMs) this.#expireWaited(beforeMs);
  }

  /** Requests that waited at their servers are late before others that came to the queue with them. */
  #expireWaited(beforeMs: number): void {
    this.#seal();
    if (this.#queue.slice(this.#submitted).every((pending) => pending.isLate(beforeMs)))
      this.refuseUnsubmitted(NOT_TAKEN);
    const failure = new Failure('unknown', NO_QUORUM);
    let sinceMs = Number.POSITIVE_INFINITY;
    for (const pending of this.#queue) sinceMs = Math.min(sinceMs, pending.settleLate(beforeMs, failure));
    this.#waitedSinceMs = sinceMs;
  }

  /** Answers "not done" to everything that was not submitted to a leader. */
  refuseUnsubmitted(reason: string): void {
    this.#seal();
    const refused = this.#queue.splice(this.#submitted);
    // The leader has not seen these numbers and accepts them only without a gap, so they are used again.
    this.#nextRequest = refused[0]?.first ?? this.#nextRequest;
    const failure = new Failure('notDone', reason);
    for (const pending of refused) {
      this.#forget(pending);
      pending.settleAll(failure);
    }
  }

  /** The replica ends: everything is answered with what is known. */
  close(): void {
    this.refuseUnsubmitted('this replica is shutting down');
    this.expire(Number.POSITIVE_INFINITY);
  }

  #seal(): void {
    const count = this.#writer.count;
    if (count === 0) return;
    const bytes = this.#writer.seal(this.#nextRequest);
    this.#queue.push(
      new Pending(
        this.#nextRequest,
        bytes,
        this.#work,
        this.#shrinkingGathered,
        this.#sinks,
        this.#tokens,
        this.#sinceMs,
        this.#arrivedAtMs,
      ),
    );
    this.#nextRequest += count;
    this.#bytes += bytes.length;
    this.#work = 0;
    this.#shrinkingGathered = 0;
    this.#sinks = [];
    this.#tokens = [];
    this.#sinceMs = [];
  }

  #forget(pending: Pending): void {
    this.#bytes -= pending.bytes.length;
    this.#count -= pending.count;
    this.#shrinking -= pending.shrinking;
  }
}
