/** The counters that the store keeps while it applies the log. */
import { Counter, type Registry } from 'prom-client';
import type { ReplicaStatus } from '../replica/replica-api.ts';

export class TallyCounters {
  readonly #outdatedWatches: Counter;
  readonly #poppedElements: Counter;

  constructor(registry: Registry) {
    const registers = [registry];
    this.#outdatedWatches = new Counter({
      name: 'paxoskv_transactions_outdated_total',
      help: 'Transactions aborted because too many keys were deleted after WATCH of an absent key',
      registers,
    });
    this.#poppedElements = new Counter({
      name: 'paxoskv_popped_elements_total',
      help: 'Elements that BLPOP, BRPOP and BLMPOP have taken, by fate (written, returned, requeued, dropped, discarded)',
      labelNames: ['fate'],
      registers,
    });
  }

  collect(tallies: ReplicaStatus['tallies']): void {
    this.#outdatedWatches.reset();
    this.#outdatedWatches.inc(tallies.outdatedWatches);
    this.#poppedElements.reset();
    for (const [fate, count] of Object.entries(tallies.poppedElements))
      this.#poppedElements.inc({ fate }, count);
  }
}
