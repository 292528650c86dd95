/** The disk of a replica in a scenario. It stores the writes of the consensus core as the real log would. */
import { provenChosen, type Restored } from '../../src/paxos/acceptor.ts';
import { type Ballot, BALLOT_NONE, type Slot } from '../../src/paxos/ballot.ts';
import type { Entry } from '../../src/paxos/entry.ts';
import type { LogWrite } from '../../src/paxos/message.ts';
import { ConfigurationHistory } from '../../src/paxos/configuration-history.ts';

export class ScenarioDisk {
  #promised: Ballot = BALLOT_NONE;
  #chosen: Slot = 0;
  #entries = new Map<Slot, Entry>();
  /** True if the disk is marked as a copy. */
  isCopy = false;

  copy(): ScenarioDisk {
    const copy = new ScenarioDisk();
    copy.#promised = this.#promised;
    copy.#chosen = this.#chosen;
    copy.#entries = new Map(this.#entries);
    copy.isCopy = true;
    return copy;
  }

  /** The last slot that this disk knows to be chosen. Peers are served entries up to this slot. */
  get chosen(): Slot {
    return this.#chosen;
  }

  write(write: LogWrite): void {
    switch (write.kind) {
      case 'promise':
        this.#promised = write.ballot;
        break;
      case 'entry':
        this.#entries.set(write.entry.slot, write.entry);
        break;
      case 'chosen':
        this.#chosen = write.slot;
        break;
      case 'joined':
        break;
    }
  }

  /** Entries from one slot to another, both included, in slot order. */
  entries(from: Slot, through: Slot): Entry[] {
    return [...this.#entries.values()]
      .filter((entry) => entry.slot >= from && entry.slot <= through)
      .toSorted((a, b) => a.slot - b.slot);
  }

  /** What a process finds when it starts on this disk. */
  restored(): Restored {
    const configurations = new ConfigurationHistory([]);
    this.#learn(configurations, 1, this.#chosen);
    const above = this.entries(this.#chosen + 1, Number.POSITIVE_INFINITY);
    const chosen = provenChosen(this.#chosen, above, configurations.alpha);
    this.#learn(configurations, this.#chosen + 1, chosen);
    return {
      promised: this.#promised,
      chosen,
      entries: above.filter((entry) => entry.slot > chosen),
      configurations: configurations.all,
    };
  }

  #learn(configurations: ConfigurationHistory, from: Slot, through: Slot): void {
    for (const { slot, value } of this.entries(from, through)) {
      if (value.kind === 'configuration') configurations.learn(slot, value.configuration);
    }
  }
}
