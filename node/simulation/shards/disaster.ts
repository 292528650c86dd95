/** Recovers one group by force, or restores all shards to one time. Either happens once, close to a step. */
import { ALL_SLOTS, type SlotRange } from '../../lib/sharding/ownership.ts';
import type { Slot } from '../../src/paxos/ballot.ts';
import { recoveredState, restoredState } from '../../src/replication/seeds.ts';
import type { ReplicationState } from '../../src/replication/state.ts';
import { Violation } from '../violation.ts';
import type { AdminLink } from '../groups/admin-link.ts';
import type { Group } from '../groups/group.ts';
import type { Random } from '../random.ts';
import { Archive, startFromState } from './archive.ts';
import type { Shards } from './shards.ts';
import type { ShardWorld } from './world.ts';

/** The probability that a step is followed by the disaster. It is higher while a range is given. */
const AT_STEP_SHARE = 0.05;
const WHILE_GIVEN_SHARE = 0.25;

/** The writes to these hash slots that were acknowledged from that time on may be lost. */
export interface Loss {
  readonly slots: SlotRange;
  readonly completeThroughMs: number;
}

export class Disaster {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  readonly #link: AdminLink;
  readonly #onLoss: (loss: Loss) => void;
  readonly #archives = new Map<Group, Archive>();
  /** Where the replication states have changed. The first step is `enable`, which is never undone. */
  readonly #steps: { readonly group: Group; readonly slot: Slot }[] = [];
  readonly #predecessors = new Map<Group, Group>();

  constructor(
    random: Random,
    world: ShardWorld,
    shards: Shards,
    link: AdminLink,
    onLoss: (loss: Loss) => void,
  ) {
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.#link = link;
    this.#onLoss = onLoss;
    shards.onAdded = (group) => this.#archives.set(group, new Archive(group));
  }

  /** Called after the replication state of `group` has changed. */
  follow(group: Group): void {
    const predecessor = this.#predecessors.get(group);
    // The new group has the address of the old one, and gets its late messages.
    if (predecessor !== undefined) this.#link.repeat(predecessor, group);
    this.#steps.push({ group, slot: group.applied });
    const isGiven = this.#shards.source?.status?.handover?.phase === 'given';
    if (this.#random.chance(isGiven ? WHILE_GIVEN_SHARE : AT_STEP_SHARE))
      this.#world.time.schedule(this.#random.exponential(3), () => this.strike());
  }

  strike(): void {
    const { isCalm, options } = this.#world;
    if (isCalm || this.#predecessors.size > 0 || this.#steps.length < 2) return;
    if (options.theme === 'restore') return this.#restore();
    const { owners, targets } = this.#shards;
    this.#recover(this.#random.pick([...owners, ...targets]));
  }

  #recover(victim: Group): void {
    const { ownership, target, handover } = victim.status ?? {};
    const steps = this.#steps.slice(1).filter(({ group }) => group === victim);
    const firstLost = this.#random.pick([Infinity, ...steps.slice(-4).map(({ slot }) => slot)]);
    const past = this.#archiveOf(victim).replay((slot) => slot < firstLost);
    const state = past.replication;
    if (state === undefined || state.ownership === null) return;
    const successor = this.#replace(victim, past.applied);
    this.#world.count(
      `recovered ${state.target === null ? 'shard' : 'target'} (${state.handover?.phase ?? 'whole'})`,
    );
    startFromState(successor, past, recoveredState(past.state.replication), this.#world);
    if (target !== null || !ownership) return;
    const { last } = (handover?.phase === 'given' ? handover.split?.slots : undefined) ?? ownership.slots;
    this.#onLoss({ slots: { ...ownership.slots, last }, completeThroughMs: past.store.state.timeMs });
  }

  /** Like `paxosctl restore`, it omits the targets that had not taken their range. */
  #restore(): void {
    const { group: stepped, slot: stepSlot } = this.#random.pick(this.#steps.slice(-6));
    const timeMs = this.#archiveOf(stepped).stampMs(stepSlot) - this.#random.integer(0, 1);
    const restored = this.#shards.owners.flatMap((group) => {
      const archive = this.#archiveOf(group);
      const past = archive.replay((slot) => archive.stampMs(slot) <= timeMs);
      const state = past.replication;
      return state?.target === null ? [{ group, past, state }] : [];
    });
    if (restored.length === 0) return;
    checkOrderedInTime(restored.map(({ state }) => state));
    for (const group of this.#shards.running) group.destroy();
    for (const { group, past, state } of restored) {
      this.#world.count(`restored shard (${state.handover?.phase ?? 'whole'})`);
      startFromState(
        this.#replace(group, past.applied),
        past,
        restoredState(past.state.replication),
        this.#world,
      );
    }
    this.#onLoss({ slots: ALL_SLOTS, completeThroughMs: timeMs });
  }

  #replace(group: Group, slot: Slot): Group {
    const successor = this.#shards.add();
    group.destroy();
    this.#predecessors.set(successor, group);
    this.#world.trace.event(`${successor.name} continues from slot ${slot} of ${group.name}`);
    return successor;
  }

  #archiveOf(group: Group): Archive {
    return this.#archives.get(group) as Archive;
  }
}

/** The ranges of the shards must not overlap, and may leave only gaps that their sources still hold. */
function checkOrderedInTime(states: readonly ReplicationState[]): void {
  const ranges = states.map(({ ownership }) => ownership?.slots ?? ALL_SLOTS);
  for (const [index, { first, last }] of ranges.entries()) {
    const next = Math.min(
      ALL_SLOTS.last + 1,
      ...ranges.map((each) => each.first).filter((slot) => slot > first),
    );
    if (next <= last) throw new Violation('SplitIsOrderedInTime: a restore contains take without give');
    if (next > last + 1 && states[index]?.handover?.phase !== 'given')
      throw new Violation('SplitIsOrderedInTime: a restore contains drop without take');
  }
}
