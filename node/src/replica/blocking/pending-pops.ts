/**
 * Tracks the keys from which or to which an element is being moved for a blocked client of this replica.
 * Redis delivers the element at the moment of the push. Here that takes one more command in the log, so a
 * read of such a key waits for that command.
 */

/**
 * The most pops that one read waits for. One pop can cause the next, so a busy queue always has one
 * in progress, and it must still be readable.
 */
const AWAITED_MAX = 3;

export class PendingPops {
  /** For each key, the callbacks that wait for its latest pop. */
  readonly #latest = new Map<string, (() => void)[]>();
  readonly #ends = new Set<() => void>();

  get isEmpty(): boolean {
    return this.#latest.size === 0;
  }

  involves(key: string): boolean {
    return this.#latest.size > 0 && this.#latest.has(key);
  }

  /** Begins a pop, and returns the function that ends it. */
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
