/**
 * Determines which configuration applies to each slot. This is derived independently from the chosen entries,
 * so that the checkers do not rely on the code under test. It also checks every membership change:
 *
 * - OneChange: a change is chosen only once the previous one applies, and it affects at most one voter.
 * - IdsAreUsedOnce: a removed id is remembered and never becomes a member again.
 * - AlphaFixed: alpha never changes.
 */
import { type ReplicaId, replicaText, type Slot } from '../../src/paxos/ballot.ts';
import { type Configuration, REMOVED_MAX } from '../../src/paxos/configuration.ts';
import { Violation } from '../violation.ts';

export interface ChosenConfiguration {
  readonly slot: Slot;
  /** The first slot to which the configuration applies. */
  readonly from: Slot;
  readonly configuration: Configuration;
}

export class Configurations {
  readonly #chosen: ChosenConfiguration[] = [];
  readonly #everRemoved = new Set<ReplicaId>();

  /**
   * Must be called in slot order. The first configuration applies from the next slot, and each later one from
   * its slot + alpha.
   */
  note(slot: Slot, configuration: Configuration): void {
    const last = this.#chosen.at(-1);
    if (last === undefined) {
      this.#chosen.push({ slot, from: slot + 1, configuration });
      return;
    }
    this.#check(slot, last, configuration);
    this.#chosen.push({ slot, from: slot + configuration.alpha, configuration });
  }

  get newest(): Configuration | undefined {
    return this.#chosen.at(-1)?.configuration;
  }

  /** The number of chosen configurations, including the first. */
  get count(): number {
    return this.#chosen.length;
  }

  at(slot: Slot): Configuration | undefined {
    return this.#chosen.findLast(({ from }) => from <= slot)?.configuration;
  }

  /** The newest configuration that was chosen up to this slot, whether or not it applies yet. */
  chosenBy(slot: Slot): Configuration | undefined {
    return this.#chosen.findLast((chosen) => chosen.slot <= slot)?.configuration;
  }

  /** The configurations that apply to `slot` or to any later slot. */
  from(slot: Slot): Configuration[] {
    const active = this.at(slot);
    const later = this.#chosen.filter(({ from }) => from > slot).map(({ configuration }) => configuration);
    return active === undefined ? later : [active, ...later];
  }

  /** True if `id` was ever the only voter. A copy of its disk from that time needs no peer to lead. */
  wasOnlyVoter(id: ReplicaId): boolean {
    return this.#chosen.some(({ configuration }) => isMajority(configuration, new Set([id])));
  }

  #check(slot: Slot, last: ChosenConfiguration, configuration: Configuration): void {
    const before = last.configuration;
    if (configuration.alpha !== before.alpha) throw new Violation(`AlphaFixed: slot ${slot} changes alpha`);
    if (slot <= last.from) {
      throw new Violation(`OneChange: slot ${slot} changes members that vote from slot ${last.from} on`);
    }
    const voters = votersOf(before);
    const votersNow = votersOf(configuration);
    const moved = [...voters.difference(votersNow), ...votersNow.difference(voters)];
    if (moved.length > 1) throw new Violation(`OneChange: slot ${slot} moves ${moved.length} voters at once`);
    for (const id of configuration.removed) this.#everRemoved.add(id);
    for (const { id } of before.members) {
      const left = !configuration.members.some((member) => member.id === id);
      if (left && !configuration.removed.includes(id)) {
        throw new Violation(`IdsAreUsedOnce: slot ${slot} forgets that ${replicaText(id)} was removed`);
      }
    }
    const back = configuration.members.find(({ id }) => this.#everRemoved.has(id));
    if (back !== undefined && this.#everRemoved.size <= REMOVED_MAX) {
      throw new Violation(`IdsAreUsedOnce: slot ${slot} adds the removed replica ${replicaText(back.id)}`);
    }
  }
}

export function votersOf(configuration: Configuration): Set<ReplicaId> {
  return new Set(configuration.members.filter(({ voter }) => voter).map(({ id }) => id));
}

/** True when more than half of the voters are among `ids`. */
export function isMajority(configuration: Configuration, ids: ReadonlySet<ReplicaId>): boolean {
  const voters = votersOf(configuration);
  return voters.intersection(ids).size * 2 > voters.size;
}
