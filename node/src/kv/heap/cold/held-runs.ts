/** The runs that a local snapshot refers to. Their files stay until it is replaced. */
import type { Run } from './run.ts';

export class HeldRuns implements Iterable<Run> {
  readonly #runs = new Set<Run>();

  add(run: Run): void {
    if (this.#runs.has(run)) return;
    this.#runs.add(run);
    run.hold();
  }

  [Symbol.iterator](): SetIterator<Run> {
    return this.#runs.values();
  }

  /** Calls `done` once all runs are durable. */
  sync(done: () => void): void {
    let left = this.#runs.size + 1;
    const synced = (): void => {
      left -= 1;
      if (left === 0) done();
    };
    for (const { file } of this.#runs) file.sync(synced);
    synced();
  }

  release(): void {
    for (const run of this.#runs) run.release();
    this.#runs.clear();
  }
}
