/**
 * Runs consecutive seeds on several threads. A run uses one thread and shares no state, so its result is the
 * same on any thread. Results are reported in seed order, and the reported failure is that of the lowest
 * seed, as if one thread had run them all.
 */
import { SeedThread, type SeedThreadOptions } from './seed-thread.ts';
import type { ResultOf, Subject } from './subjects.ts';

export interface SeedRange<Of extends Subject = Subject> extends SeedThreadOptions<Of> {
  readonly first: number;
  readonly count: number;
  readonly threads: number;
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

class SeedRun<Of extends Subject> {
  readonly #range: SeedRange<Of>;
  readonly #onResult: (result: ResultOf<Of>) => void;
  /** Results that finished while a lower seed was still running. */
  readonly #early = new Map<number, ResultOf<Of>>();
  #next: number;
  #reported: number;
  failure: SeedFailure | undefined;

  constructor(range: SeedRange<Of>, onResult: (result: ResultOf<Of>) => void) {
    this.#range = range;
    this.#onResult = onResult;
    this.#next = range.first;
    this.#reported = range.first;
  }

  /** The loop of one thread, which takes seeds until none is left or one has failed. */
  async work(): Promise<void> {
    await using thread = await SeedThread.start(this.#range);
    while (this.failure === undefined && this.#next < this.#range.first + this.#range.count) {
      const seed = this.#next;
      this.#next += 1;
      const outcome = await thread.run(seed);
      if (outcome.failure === undefined) this.#note(outcome.result);
      else this.#noteFailure({ seed, text: outcome.failure });
    }
  }

  #noteFailure(failure: SeedFailure): void {
    if (this.failure === undefined || failure.seed < this.failure.seed) this.failure = failure;
  }

  #note(result: ResultOf<Of>): void {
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
