/**
 * A queue of keys, like the workqueue of client-go. A key is in the queue at most once, and one worker at a
 * time processes it. If it is added meanwhile, it is processed again afterwards.
 */

interface Later {
  readonly key: string;
  readonly dueMs: number;
}

export class WorkQueue {
  /** Waiting keys in order, with the time when they were added. */
  readonly #waiting = new Map<string, number>();
  /** Keys that are being processed, with the time when this began. */
  readonly #working = new Map<string, number>();
  /** Keys that were added while they were processed. */
  readonly #again = new Set<string>();
  readonly #later = new Map<string, number>();
  #timer: NodeJS.Timeout | undefined;
  #takers: (() => void)[] = [];
  #stopped = false;
  #adds = 0;

  /** Waiting keys, without delayed ones. */
  get depth(): number {
    return this.#waiting.size + this.#again.size;
  }

  /** Keys added so far, without duplicates. */
  get adds(): number {
    return this.#adds;
  }

  /** For each key that is being processed, when this began, in the time of `performance.now()`. */
  get workingSinceMs(): readonly number[] {
    return [...this.#working.values()];
  }

  /** Has no effect after {@link stop}. */
  add(key: string): void {
    if (this.#stopped || this.#waiting.has(key) || this.#again.has(key)) return;
    this.#adds += 1;
    if (this.#working.has(key)) {
      this.#again.add(key);
      return;
    }
    this.#wait(key);
  }

  /** Adds the key after the delay. The earliest of several times counts. */
  addLater(key: string, delayMs: number): void {
    if (this.#stopped) return;
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const dueMs = performance.now() + delayMs;
    if ((this.#later.get(key) ?? Infinity) <= dueMs) return;
    this.#later.set(key, dueMs);
    this.#arm();
  }

  /**
   * Waits for the next key. The caller must then call {@link done}. `undefined` after {@link stop}.
   */
  async take(): Promise<{ key: string; waitedMs: number } | undefined> {
    for (;;) {
      if (this.#stopped) return undefined;
      const next = this.#waiting.entries().next();
      if (next.done !== true) {
        const [key, sinceMs] = next.value;
        const nowMs = performance.now();
        this.#waiting.delete(key);
        this.#working.set(key, nowMs);
        return { key, waitedMs: nowMs - sinceMs };
      }
      await new Promise<void>((resolve) => this.#takers.push(resolve));
    }
  }

  done(key: string): void {
    this.#working.delete(key);
    if (this.#again.delete(key) && !this.#stopped) this.#wait(key);
  }

  /** Removes all waiting keys. Workers finish their current ones. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
    this.#waiting.clear();
    this.#again.clear();
    this.#later.clear();
    for (const wake of this.#takers.splice(0)) wake();
  }

  #wait(key: string): void {
    this.#waiting.set(key, performance.now());
    this.#takers.shift()?.();
  }

  #arm(): void {
    clearTimeout(this.#timer);
    const first = this.#earliest();
    if (first === undefined) return;
    this.#timer = setTimeout(() => this.#addDue(), Math.max(0, first.dueMs - performance.now()));
  }

  /** A linear search is enough for a few hundred keys. */
  #earliest(): Later | undefined {
    let earliest: Later | undefined;
    for (const [key, dueMs] of this.#later) {
      if (earliest === undefined || dueMs < earliest.dueMs) earliest = { key, dueMs };
    }
    return earliest;
  }

  #addDue(): void {
    const nowMs = performance.now();
    for (const [key, dueMs] of this.#later) {
      if (dueMs > nowMs) continue;
      this.#later.delete(key);
      this.add(key);
    }
    this.#arm();
  }
}
