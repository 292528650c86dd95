/**
 * Makes an entry wait until the cold values of its declared keys are in the cache. Their reads then overlap,
 * and the replica votes and serves reads meanwhile. Looking at an entry costs a good part of applying it, so
 * that is done only while entries meet cold values.
 */
import { BatchReader } from '../../codec/command-batch.ts';
import { fetchColdKeys } from '../../kv/execution/cold-keys.ts';
import { Arrival } from '../../kv/heap/cold/fetch-queue.ts';
import type { Store } from '../../kv/store.ts';
import type { Entry } from '../../paxos/entry.ts';

/** Looking at this many commands takes about as long as one read from a slow disk. */
const LOOKED_COMMANDS = 2_000;

export class ColdEntries {
  /** How many commands are still looked at. */
  #commandsLeft = 0;
  #lookedSlot = 0;
  #arrival = new Arrival();

  /** Called when applying has had to wait for the disk. */
  noteMiss(): void {
    this.#commandsLeft = LOOKED_COMMANDS;
  }

  /** The entry must not have begun. The arrival of its blocks starts another turn. */
  mustWait({ slot, value }: Entry, store: Store): boolean {
    if (slot === this.#lookedSlot) return this.#arrival.pending > 0;
    if (this.#commandsLeft <= 0 || value.kind !== 'commands') return false;
    this.#lookedSlot = slot;
    this.#arrival = new Arrival();
    for (const batch = new BatchReader(value.bytes); batch.nextBundle();)
      for (; batch.nextCommand(); this.#commandsLeft -= 1)
        fetchColdKeys(store.databases, batch, this.#arrival);
    if (this.#arrival.pending > 0) this.noteMiss();
    return this.#arrival.pending > 0;
  }
}
