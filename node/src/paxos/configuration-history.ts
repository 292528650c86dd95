/** Tracks which configuration applies to which slot, according to the chosen entries. */
import assert from 'node:assert/strict';
import type { ReplicaId, Slot } from './ballot.ts';
import { type Configuration, isQuorum, type Member, type ActiveConfiguration } from './configuration.ts';
import type { Value } from './entry.ts';
import { VERSION_OLDEST, VERSION_SERVED_MIN } from './cluster-version.ts';

const NO_REPLICAS: readonly ReplicaId[] = [];

export class ConfigurationHistory {
  #configurations: ActiveConfiguration[];

  constructor(configurations: readonly ActiveConfiguration[]) {
    this.#configurations = [...configurations];
  }

  /** False until the first configuration is known, that is, while this replica is unjoined. */
  get known(): boolean {
    return this.#configurations.length > 0;
  }

  get all(): readonly ActiveConfiguration[] {
    return this.#configurations;
  }

  /** The newest known configuration, whether or not it applies yet. */
  get latest(): Configuration | undefined {
    return this.#configurations.at(-1)?.configuration;
  }

  /** The version that the cluster has agreed on, as far as it is known here: see `cluster-version.ts`. */
  get version(): number {
    return this.latest?.version ?? VERSION_OLDEST;
  }

  /** Whether the version is known to be one at which requests may run (invariant ServesOneVersion). */
  get isServed(): boolean {
    return this.version >= VERSION_SERVED_MIN;
  }

  /** The maximum number of slots in flight, or 0 while no configuration is known. */
  get alpha(): number {
    return this.#configurations[0]?.configuration.alpha ?? 0;
  }

  /**
   * Records a configuration that was chosen at `slot`. It applies from slot + alpha on. The first
   * configuration is written by the bootstrap rather than chosen, and applies from the next slot.
   */
  learn(slot: Slot, configuration: Configuration): void {
    const last = this.#configurations.at(-1);
    if (last === undefined) {
      this.#configurations.push({ from: slot + 1, configuration });
      return;
    }
    assert(configuration.alpha === last.configuration.alpha, 'AlphaFixed: alpha never changes');
    const from = slot + this.alpha;
    if (from <= last.from) return;
    this.#configurations.push({ from, configuration });
  }

  at(slot: Slot): Configuration {
    const index = this.#indexAt(slot);
    const active = this.#configurations[index];
    assert(active !== undefined, 'SlotIsConfigured: every slot in use has a configuration');
    return active.configuration;
  }

  /**
   * Returns the last slot of the configuration that applies to `slot`, or Infinity if that is the newest one.
   */
  lastSlotWith(slot: Slot): Slot {
    const next = this.#configurations[this.#indexAt(slot) + 1];
    return next === undefined ? Number.POSITIVE_INFINITY : next.from - 1;
  }

  /** True when `granted` is a quorum of every configuration that applies to a slot from `slot` on. */
  isQuorumFrom(slot: Slot, granted: ReadonlySet<ReplicaId>): boolean {
    const first = this.#indexAt(slot);
    return (
      this.known &&
      this.#configurations.slice(first).every((active) => isQuorum(active.configuration, granted))
    );
  }

  /** True when `granted` is a quorum of at least one configuration that applies to a slot from `slot` on. */
  isAnyQuorumFrom(slot: Slot, granted: ReadonlySet<ReplicaId>): boolean {
    const applicable = this.#configurations.slice(this.#indexAt(slot));
    return applicable.some((active) => isQuorum(active.configuration, granted));
  }

  /** Returns the members of every configuration that applies from `slot` on, each in its newest form. */
  membersFrom(slot: Slot): readonly Member[] {
    if (!this.known) return [];
    const applicable = this.#configurations.slice(this.#indexAt(slot));
    if (applicable.length === 1) return (applicable[0] as ActiveConfiguration).configuration.members;
    const members = new Map<ReplicaId, Member>();
    for (const active of applicable) {
      for (const member of active.configuration.members) members.set(member.id, member);
    }
    return [...members.values()];
  }

  /** True when `replica` votes on some slot from `slot` on. */
  isVoterFrom(slot: Slot, replica: ReplicaId): boolean {
    return this.#votersFrom(slot).has(replica);
  }

  otherVotersFrom(slot: Slot, self: ReplicaId): ReplicaId[] {
    const voters = this.#votersFrom(slot);
    voters.delete(self);
    return [...voters];
  }

  /** The removed ids in the configuration that applies to `slot`. */
  removedAt(slot: Slot): readonly ReplicaId[] {
    const active = this.#configurations[this.#indexAt(slot)];
    return active === undefined || active.from > slot ? NO_REPLICAS : active.configuration.removed;
  }

  /** The first slot that the newest configuration applies to; 0 while none is known. */
  get latestFrom(): Slot {
    return this.#configurations.at(-1)?.from ?? 0;
  }

  /**
   * Returns the history that results if `values` are chosen in the slots after `chosen`. They may never be
   * chosen, but a candidate that has found them can propose nothing else in those slots.
   */
  withValues(chosen: Slot, values: readonly Value[]): ConfigurationHistory {
    if (values.every((value) => value.kind !== 'configuration')) return this;
    const ahead = new ConfigurationHistory(this.#configurations);
    for (const [index, value] of values.entries()) {
      if (value.kind === 'configuration') ahead.learn(chosen + 1 + index, value.configuration);
    }
    return ahead;
  }

  /**
   * Returns the configurations that a snapshot at `slot` must contain: those that entries up to `slot` define
   * for the slots up to slot + alpha, and those that are needed until `slot` is settled. Configurations from
   * later entries are excluded.
   */
  through(slot: Slot): readonly ActiveConfiguration[] {
    const first = this.#indexAt(slot + 1 - this.alpha);
    return this.#configurations.slice(first).filter((active) => active.from <= slot + this.alpha);
  }

  /** Adopts the configurations of a snapshot that is ahead of this replica. */
  replace(configurations: readonly ActiveConfiguration[]): void {
    this.#configurations = [...configurations];
  }

  /** Forgets configurations that apply to no slot above `slot`. */
  forgetThrough(slot: Slot): void {
    const first = this.#indexAt(slot + 1);
    if (first > 0) this.#configurations = this.#configurations.slice(first);
  }

  #votersFrom(slot: Slot): Set<ReplicaId> {
    const voters = new Set<ReplicaId>();
    if (!this.known) return voters;
    for (const { configuration } of this.#configurations.slice(this.#indexAt(slot))) {
      for (const member of configuration.members) if (member.voter) voters.add(member.id);
    }
    return voters;
  }

  #indexAt(slot: Slot): number {
    let index = this.#configurations.length - 1;
    while (index > 0 && (this.#configurations[index]?.from ?? 0) > slot) index -= 1;
    return Math.max(index, 0);
  }
}
