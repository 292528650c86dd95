/**
 * Runs consecutive seeds on several threads. A run uses one thread and shares no state, so its result is the
 * same on any thread. Results are reported in seed order, and the reported failure is that of the lowest
 * seed, as if one thread had run them all.
 */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { ResultOf, Subject } from './subjects.ts';
import type { SeedOutcome } from './seed-worker.ts';

/**
 * The CPU time limit of a run, a hundred times the typical figure. Exceeding it indicates an infinite loop.
 * A limit on elapsed time would fail correct runs on a busy machine.
 */
const SEED_CPU_MS_MAX = 120_000;
const CPU_CHECK_MS = 250;

export interface SeedRange<Of extends Subject = Subject> {
  /** The default is `replicas`. */
  readonly subject?: Of;
  readonly first: number;
  readonly count: number;
  readonly threads: number;
  /** The worker's file: `seed-worker.ts` of this checkout or of a changed copy, or its bundle. */
  readonly worker?: URL;
  readonly cpuMsMax?: number;
}

export interface SeedFailure {
  readonly seed: number;
  /** The error message, followed by its stack trace. */
  readonly text: string;
}

/** Runs the seeds until one fails. `onResult` receives the results of all lower seeds, in order. */
export async function runSeeds<Of extends Subject = 'replicas'>(
  range: SeedRange<Of>,
  onResult: (result: ResultOf<Of>) => void,
): Promise<SeedFailure | undefined> {
  const run = new SeedRun(range, onResult);
  const threads = Math.min(range.threads, range.count);
  await Promise.all(Array.from({ length: threads }, () => run.work()));
  return run.failure;
}

class SeedRun<Result extends { readonly seed: number }> {
  readonly #range: SeedRange;
  readonly #onResult: (result: Result) => void;
  /** Results that finished while a lower seed was still running. */
  readonly #early = new Map<number, Result>();
  #next: number;
  #reported: number;
  failure: SeedFailure | undefined;

  constructor(range: SeedRange, onResult: (result: Result) => void) {
    this.#range = range;
    this.#onResult = onResult;
    this.#next = range.first;
    this.#reported = range.first;
  }

  /** The loop of one thread, which takes seeds until none is left or one has failed. */
  async work(): Promise<void> {
    const worker = await loaded(
      this.#range.worker ?? new URL('seed-worker.ts', import.meta.url),
      this.#range.subject ?? 'replicas',
    );
    while (this.failure === undefined && this.#next < this.#range.first + this.#range.count) {
      const seed = this.#next;
      this.#next += 1;
      const outcome = await outcomeOf<Result>(worker, seed, this.#range.cpuMsMax ?? SEED_CPU_MS_MAX);
      if (outcome.failure === undefined) this.#note(outcome.result);
      else this.#noteFailure({ seed, text: outcome.failure });
    }
    await worker.terminate();
  }

  #noteFailure(failure: SeedFailure): void {
    if (this.failure === undefined || failure.seed < this.failure.seed) this.failure = failure;
  }

  #note(result: Result): void {
    this.#early.set(result.seed, result);
    for (;;) {
      const next = this.#early.get(this.#reported);
      if (next === undefined) return;
      this.#early.delete(this.#reported);
      this.#reported += 1;
      this.#onResult(next);
    }
  }
}

/** Rejects if the worker's code fails to load. */
async function loaded(file: URL, subject: Subject): Promise<Worker> {
  const worker = new Worker(file, { workerData: subject });
  // Its first message says that it is ready; an error before that rejects.
  await once(worker, 'message');
  return worker;
}

/** A crash or timeout of the thread also counts as a failure of the seed. */
async function outcomeOf<Result>(
  worker: Worker,
  seed: number,
  cpuMsMax: number,
): Promise<SeedOutcome<Result>> {
  const start = await worker.cpuUsage();
  return await new Promise((resolve) => {
    const finish = (outcome: SeedOutcome<Result>): void => {
      clearInterval(timer);
      worker.off('message', finish);
      worker.off('error', fail);
      resolve(outcome);
    };
    const fail = (error: Error): void => finish({ seed, failure: error.stack ?? error.message });
    const check = ({ user, system }: NodeJS.CpuUsage): void => {
      if ((user + system) / 1_000 > cpuMsMax)
        finish({ seed, failure: `Endless: the run took more than ${cpuMsMax / 1_000} s of CPU time` });
    };
    const timer = setInterval(() => void worker.cpuUsage(start).then(check, fail), CPU_CHECK_MS);
    worker.once('message', finish);
    worker.once('error', fail);
    worker.postMessage(seed, []);
  });
}
