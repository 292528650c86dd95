/** A connection to a shard. To its client, a redirection is a request that was not executed. */
import { ALL_SLOTS, type SlotRange } from '../../lib/sharding/ownership.ts';
import { AWAITS_JOIN, isRerouted } from '../../src/kv/sharding/refusals.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure, type Outcome } from '../../src/replica/replica-api.ts';
import type { Call } from '../clients/session-client.ts';
import type { Machine } from '../machine/machine.ts';
import { Connection } from '../groups/connection.ts';
import type { Group } from '../groups/group.ts';

const REDIRECTED = new Failure('notDone', 'the shard does not serve these keys now');
const AMBIGUOUS = new Failure('unknown', 'the reply may belong to either branch of the history');

/** A forced recovery or a restore begins a new branch of the history of the keys that it affects. */
interface Branching {
  readonly branch: number;
}

export class ShardConnection extends Connection {
  readonly #history: Branching;
  readonly #branch: number;

  constructor(group: Group, machine: Machine, replica: AssembledReplica, history: Branching) {
    super(group, machine, replica);
    this.#history = history;
    this.#branch = history.branch;
  }

  override get branch(): number {
    return this.#branch;
  }

  /** While a reply is delivered, this is the range in which its request ran. */
  get slots(): SlotRange {
    return this.replica.applier.replication?.ownership?.slots ?? ALL_SLOTS;
  }

  override readStale(request: Call): Outcome {
    return this.#branch === 0 ? withoutRedirection(super.readStale(request)) : AMBIGUOUS;
  }

  override settle(token: number, outcome: Outcome): void {
    super.settle(token, this.#branch === this.#history.branch ? withoutRedirection(outcome) : AMBIGUOUS);
  }
}

function withoutRedirection(outcome: Outcome): Outcome {
  return outcome === AWAITS_JOIN || isRerouted(outcome) ? REDIRECTED : outcome;
}
