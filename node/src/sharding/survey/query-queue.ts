/**
 * Sends queries to one shard, one at a time. Callers share an equal query, but never one that has begun,
 * because its answer could lack a write that was acknowledged before they asked.
 */
export class QueryQueue<Answer> {
  readonly #run: (query: string) => Promise<Answer | undefined>;
  readonly #patienceMs: number;
  readonly #queued = new Map<string, PromiseWithResolvers<Answer | undefined>>();
  #state: 'idle' | 'running' | 'overdue' = 'idle';

  /** `run` must end by itself, and must not reject. */
  constructor(run: (query: string) => Promise<Answer | undefined>, patienceMs: number) {
    this.#run = run;
    this.#patienceMs = patienceMs;
  }

  /** Resolves with undefined once any query has run for `patienceMs`, and at once until that one ends. */
  async ask(query: string): Promise<Answer | undefined> {
    if (this.#state === 'overdue') return undefined;
    const callers = this.#queued.get(query) ?? Promise.withResolvers();
    this.#queued.set(query, callers);
    if (this.#state === 'idle') void this.#work();
    return await callers.promise;
  }

  async #work(): Promise<void> {
    // The iteration includes the queries that are added meanwhile.
    for (const [query, callers] of this.#queued) {
      this.#queued.delete(query);
      this.#state = 'running';
      const timer = setTimeout(() => {
        this.#state = 'overdue';
        for (const each of [callers, ...this.#queued.values()]) each.resolve(undefined);
        this.#queued.clear();
      }, this.#patienceMs).unref();
      callers.resolve(await this.#run(query));
      clearTimeout(timer);
    }
    this.#state = 'idle';
  }
}
