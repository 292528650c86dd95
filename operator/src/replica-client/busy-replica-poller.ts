/**
 * Follows a replica that has been found busy. Such a replica answers only between two long commands, so a
 * reconcile that waits for two seconds may never get a report. The poller keeps a request open instead. The
 * state of a replica does not change while it is blocked, so its last answer stands in for the missing one.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { ReplicaReport } from '../plan/observed.ts';

/**
 * The pause between two requests. A report can miss at most this much activity before the next long command
 * begins.
 */
const POLL_PAUSE_MS = 100;

/** Resolves with undefined if the request fails or has no answer after `timeoutMs`. */
type Ask = (timeoutMs: number, signal: AbortSignal) => Promise<ReplicaReport | undefined>;

export class BusyReplicaPoller {
  readonly #ask: Ask;
  readonly #waitMsMax: number;
  readonly #stopped = new AbortController();
  #usedAtMs = performance.now();
  #report: ReplicaReport | undefined | 'awaited' = 'awaited';
  #changes = 0;

  constructor(ask: Ask, waitMsMax: number) {
    this.#ask = ask;
    this.#waitMsMax = waitMsMax;
  }

  /** Returns the last answer, which is undefined if the replica has given none within `waitMsMax`. */
  lastReport(): ReplicaReport | undefined | 'awaited' {
    this.#usedAtMs = performance.now();
    return this.#report;
  }

  /** Discards the answers to all earlier requests, because the operator has changed what they describe. */
  noteChange(): void {
    this.#changes += 1;
    this.#report = 'awaited';
  }

  /** Polls until `stop` is called, or no report has been needed for `waitMsMax`. */
  async run(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted && performance.now() - this.#usedAtMs < this.#waitMsMax) {
      const changes = this.#changes;
      const report = await this.#ask(this.#waitMsMax, signal);
      if (changes === this.#changes) this.#report = report;
      await sleep(POLL_PAUSE_MS, undefined, { ref: false });
    }
  }

  stop(): void {
    this.#stopped.abort();
  }
}
