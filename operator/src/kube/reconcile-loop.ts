/** Workers that take keys from a queue and reconcile them. */
import { type BackoffPolicy, backoffMs } from '../../../node/lib/retry/backoff.ts';
import type { RuntimeObserver } from './runtime-event.ts';
import { WorkQueue } from './work-queue.ts';

/**
 * For failed reconciles. At most a minute, since a user may have solved the problem without changing a
 * watched object.
 */
export const RECONCILE_BACKOFF: BackoffPolicy = { initialMs: 100, maxMs: 60_000, jitter: 'equal' };

/** When to reconcile the key again if no object changes. `undefined` means never. */
export interface Reconciled {
  readonly requeueAfterMs?: number | undefined;
}

export interface ReconcileLoopOptions {
  /** The controller's name, for metrics and log messages. */
  readonly name: string;
  /** How many keys are reconciled at a time. */
  readonly concurrency: number;
  /** Must end soon after the signal is aborted. Errors are reported, and the key is retried. */
  readonly reconcile: (key: string, signal: AbortSignal) => Promise<Reconciled>;
  readonly observer: RuntimeObserver;
  readonly backoff?: BackoffPolicy;
}

export class ReconcileLoop {
  readonly name: string;
  readonly concurrency: number;
  readonly #reconcile: ReconcileLoopOptions['reconcile'];
  readonly #observer: RuntimeObserver;
  readonly #backoff: BackoffPolicy;
  readonly #queue = new WorkQueue();
  readonly #failures = new Map<string, number>();
  readonly #stop = new AbortController();
  #workers: Promise<void>[] = [];
  #retries = 0;

  constructor({ name, concurrency, reconcile, observer, backoff = RECONCILE_BACKOFF }: ReconcileLoopOptions) {
    this.name = name;
    this.concurrency = concurrency;
    this.#reconcile = reconcile;
    this.#observer = observer;
    this.#backoff = backoff;
  }

  /** Reconciles the key now or, if it is being reconciled, afterwards. */
  add(key: string): void {
    this.#queue.add(key);
  }

  addLater(key: string, delayMs: number): void {
    this.#queue.addLater(key, delayMs);
  }

  start(): void {
    if (this.#workers.length > 0) return;
    this.#workers = Array.from({ length: this.concurrency }, async () => await this.#work());
  }

  /** Aborts running reconciles, and resolves when they have ended. */
  async stop(): Promise<void> {
    this.#queue.stop();
    this.#stop.abort();
    await Promise.all(this.#workers);
  }

  get counts(): QueueCounts {
    return {
      depth: this.#queue.depth,
      adds: this.#queue.adds,
      retries: this.#retries,
      workingSinceMs: this.#queue.workingSinceMs,
    };
  }

  async #work(): Promise<void> {
    for (;;) {
      const taken = await this.#queue.take();
      if (taken === undefined) return;
      const { key, waitedMs } = taken;
      this.#observer({ kind: 'dequeued', controller: this.name, waitedMs });
      await this.#once(key);
      this.#queue.done(key);
    }
  }

  async #once(key: string): Promise<void> {
    const startedMs = performance.now();
    try {
      const { requeueAfterMs } = await this.#reconcile(key, this.#stop.signal);
      this.#failures.delete(key);
      if (requeueAfterMs !== undefined) this.#queue.addLater(key, requeueAfterMs);
      const result = requeueAfterMs === undefined ? 'success' : 'requeue_after';
      this.#report(key, result, startedMs, requeueAfterMs, undefined);
    } catch (error) {
      // This includes assertion errors, because a bug that affects one object must not stop the others.
      const failures = this.#failures.get(key) ?? 0;
      const nextInMs = backoffMs(failures, this.#backoff);
      this.#failures.set(key, failures + 1);
      this.#retries += 1;
      this.#queue.addLater(key, nextInMs);
      this.#report(key, 'error', startedMs, nextInMs, asError(error));
    }
  }

  #report(
    key: string,
    result: 'success' | 'requeue_after' | 'error',
    startedMs: number,
    nextInMs: number | undefined,
    error: Error | undefined,
  ): void {
    const durationMs = performance.now() - startedMs;
    this.#observer({ kind: 'reconciled', controller: this.name, key, result, durationMs, nextInMs, error });
  }
}

/** For metrics. */
export interface QueueCounts {
  readonly depth: number;
  readonly adds: number;
  readonly retries: number;
  readonly workingSinceMs: readonly number[];
}

function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}
