/**
 * The keys from or to which an element is on its way for a waiting client of this replica. Redis hands it over in the moment of the
 * push; here that takes one more command of the log, so a read of such a key waits for that command.
 */

/** One handover may cause the next. A busy queue always has one, and must be readable all the same. */
const AWAITED_MAX = 3;

export class Handovers {
  /** What waits for the latest handover of each key. */
  readonly #latest = new Map<string, (() => void)[]>();
  readonly #ends = new Set<() => void>();

  involves(key: string): boolean {
    return this.#latest.size > 0 && this.#latest.has(key);
  }

  /** Returns what ends it. */
  begin(keys: readonly string[]): () => void {
    const waiting: (() => void)[] = [];
    for (const key of keys) this.#latest.set(key, waiting);
    const end = (): void => {
      this.#ends.delete(end);
      for (const key of keys) if (this.#latest.get(key) === waiting) this.#latest.delete(key);
      for (const resume of waiting.splice(0)) resume();
    };
    this.#ends.add(end);
    return end;
  }

  after(key: string, read: () => void, awaited = 0): void {
    const waiting = this.#latest.get(key);
    if (waiting === undefined || awaited === AWAITED_MAX) read();
    else waiting.push(() => this.after(key, read, awaited + 1));
  }

  endAll(): void {
    for (const end of this.#ends) end();
  }
}
