/** The counters that the store keeps while it applies the log. */
import { Counter, type Registry } from 'prom-client';
import type { ReplicaStatus } from '../replica/replica-api.ts';

export class TallyCounters {
  readonly #outdatedWatches: Counter;
  readonly #poppedElements: Counter;
  readonly #flushes: Counter;
  readonly #flushedKeys: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#outdatedWatches = new Counter({
      name: 'paxoskv_transactions_outdated_total',
      help: 'Transactions aborted because too many keys were deleted after WATCH of an absent key',
      registers,
    });
    this.#poppedElements = new Counter({
      name: 'paxoskv_popped_elements_total',
      help: 'Elements that pops have taken outside of scripts and transactions, by fate (written, returned, requeued, dropped, discarded)',
      labelNames: ['fate'],
      registers,
    });
    this.#flushes = new Counter({
      name: 'paxoskv_flushes_total',
      help: 'FLUSHALL and FLUSHDB commands that have deleted keys of a database',
      labelNames: ['db'],
      registers,
    });
    this.#flushedKeys = new Counter({
      name: 'paxoskv_flushed_keys_total',
      help: 'Keys of a database that FLUSHALL and FLUSHDB have deleted',
      labelNames: ['db'],
      registers,
    });
  }

  collect({ tallies, databases }: Pick<ReplicaStatus, 'tallies' | 'databases'>): void {
    this.#outdatedWatches.reset();
    this.#outdatedWatches.inc(tallies.outdatedWatches);
    this.#poppedElements.reset();
    for (const [fate, count] of Object.entries(tallies.poppedElements))
      this.#poppedElements.inc({ fate }, count);
    this.#flushes.reset();
    this.#flushedKeys.reset();
    // Prometheus sees the first flush as an increase only if the series existed before it.
    for (const db of new Set([0, ...databases.map(({ index }) => index), ...tallies.flushes.keys()])) {
      const { commands = 0, keys = 0 } = tallies.flushes.get(db) ?? {};
      this.#flushes.inc({ db }, commands);
      this.#flushedKeys.inc({ db }, keys);
    }
  }
}
