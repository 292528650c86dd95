/**
 * Sends queries to one shard, one at a time. Callers share an equal query, but never one that has begun,
 * because its answer could lack a write that was acknowledged before they asked.
 */

/** A query outlives its client, and a transaction can add a million. This many take about a second. */
const QUEUED_MAX = 1_024;
/** This leaves room for two queries of the largest size. */
const QUEUED_BYTES_MAX = 16 * 1024 * 1024;

export class QueryQueue<Answer> {
  readonly #run: (query: string) => Promise<Answer | undefined>;
  readonly #patienceMs: number;
  readonly #queued = new Map<string, PromiseWithResolvers<Answer | undefined>>();
  #queuedBytes = 0;
  #state: 'idle' | 'running' | 'overdue' = 'idle';

  /** `run` must end by itself, and must not reject. */
  constructor(run: (query: string) => Promise<Answer | undefined>, patienceMs: number) {
    this.#run = run;
    this.#patienceMs = patienceMs;
  }

  /** Callers with ever new queries must not ask unless this is true. */
  hasRoomFor(query: string): boolean {
    if (this.#queued.has(query)) return true;
    return this.#queued.size < QUEUED_MAX && this.#queuedBytes + query.length <= QUEUED_BYTES_MAX;
  }

  /** Resolves with undefined once any query has run for `patienceMs`, and at once until that one ends. */
  async ask(query: string): Promise<Answer | undefined> {
    if (this.#state === 'overdue') return undefined;
    if (!this.#queued.has(query)) this.#queuedBytes += query.length;
    const callers = this.#queued.get(query) ?? Promise.withResolvers();
    this.#queued.set(query, callers);
    if (this.#state === 'idle') void this.#work();
    return await callers.promise;
  }

  async #work(): Promise<void> {
    // The iteration includes the queries that are added meanwhile.
    for (const [query, callers] of this.#queued) {
      this.#queued.delete(query);
      this.#queuedBytes -= query.length;
      this.#state = 'running';
      const timer = setTimeout(() => {
        this.#state = 'overdue';
        for (const each of [callers, ...this.#queued.values()]) each.resolve(undefined);
        this.#queued.clear();
        this.#queuedBytes = 0;
      }, this.#patienceMs).unref();
      callers.resolve(await this.#run(query));
      clearTimeout(timer);
    }
    this.#state = 'idle';
  }
}
