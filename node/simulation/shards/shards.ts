/** The shards and split targets of a run, and the checks of what they own. */
import { isInProgress, type ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { ALL_SLOTS, containsSlot, slotCount, type SlotRange } from '../../lib/sharding/ownership.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Violation } from '../violation.ts';
import type { Group } from '../groups/group.ts';
import { Groups } from '../groups/groups.ts';
import { SuccessionChecker } from './succession-checker.ts';

export class Shards extends Groups {
  readonly #discarded = new Set<string>();
  readonly #succession = new SuccessionChecker();

  get owners(): Group[] {
    return this.running.filter(({ status }) => servedSlots(status) !== undefined);
  }

  get targets(): Group[] {
    return this.running.filter(({ status }) => status !== undefined && status.target !== null);
  }

  /** The shard that has a split in progress. */
  get source(): Group | undefined {
    return this.owners.find(({ status }) => isInProgress(status?.handover ?? null));
  }

  /** Whether every hash slot is served, and no split or sweep is in progress. */
  get isSettled(): boolean {
    const { owners } = this;
    const served = owners.reduce((sum, { status }) => sum + slotCount(servedSlots(status) as SlotRange), 0);
    return (
      served === slotCount(ALL_SLOTS) &&
      this.source === undefined &&
      owners.every(({ status }) => status?.ownership?.isSweeping !== true)
    );
  }

  /** The groups that successively stand for a shard have the same address. */
  endpointsOf(shard: number): string[] {
    return [`shard-${shard}:9379`];
  }

  ownerOf(slot: number): Group | undefined {
    return this.running.find((group) => serves(group, slot));
  }

  discard(target: Group): void {
    if (target.isDestroyed) return;
    if (target.status?.target === null)
      throw new Violation(`GivenIsHeld: ${target.name} is discarded although it has taken its range`);
    this.world.count('target discarded');
    this.#discarded.add(target.id);
    target.destroy();
    this.#checkGiven();
  }

  override reached(group: Group, replica: AssembledReplica, status: ReplicationStatus): void {
    super.reached(group, replica, status);
    if (replica.applier.applied > group.applied) this.#succession.check(group, replica, servedSlots(status));
  }

  protected check(): void {
    const { owners } = this;
    for (const group of owners) {
      const { first } = servedSlots(group.status) as SlotRange;
      const rival = owners.find((other) => other !== group && serves(other, first));
      if (rival !== undefined)
        throw new Violation(`OneOwner: both ${group.name} and ${rival.name} serve hash slot ${first}`);
    }
    this.#checkGiven();
  }

  #checkGiven(): void {
    for (const { name, status } of this.owners)
      if (status?.handover?.phase === 'given' && this.#discarded.has(status.handover.to))
        throw new Violation(`GivenIsHeld: ${name} has given its range to a group that is discarded`);
  }
}

function servedSlots(state: ReplicationStatus | undefined): SlotRange | undefined {
  if (state?.role !== 'primary' || state.ownership?.needsJoin === true) return undefined;
  return state.ownership?.slots ?? ALL_SLOTS;
}

function serves({ status }: Group, slot: number): boolean {
  const slots = servedSlots(status);
  return slots !== undefined && containsSlot(slots, slot);
}
