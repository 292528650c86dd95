/**
 * Keeps the clients of one replica from a shard that the other shards may have replaced (invariant OneOwner).
 * It is not replicated, so it takes effect at once, and at every cluster version.
 */
import { Failure, type GateState, type ServingGateApi } from '../replica-api.ts';

const SUSPENDED = new Failure(
  'notDone',
  'this shard is fenced, because another shard serves its hash slots: run paxosctl shards status',
);

export class ServingGate implements ServingGateApi {
  #state: GateState = 'open';
  readonly #wake: () => void;

  constructor(wake: () => void) {
    this.#wake = wake;
  }

  get holdsRequests(): boolean {
    return this.#state === 'checking';
  }

  get refusal(): Failure | undefined {
    return this.#state === 'suspended' ? SUSPENDED : undefined;
  }

  set(state: GateState): void {
    if (state === this.#state) return;
    this.#state = state;
    this.#wake();
  }
}
