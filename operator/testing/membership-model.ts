/**
 * A model of the state that a cluster's replicas have agreed on. Consensus is tested elsewhere, so the state
 * is a single record here. The model accepts and rejects the same requests as a real leader.
 */
import { quorumOf } from '../src/plan/cluster-view.ts';

export interface ModelMember {
  readonly id: string;
  readonly voter: boolean;
  readonly ordinal: number;
}

/** The contents of a volume. */
export interface Directory {
  replica: string;
  cluster: string | undefined;
  /** The directory contains all slots up to this one. */
  applied: number;
}

export class ModelRefusal extends Error {
  override readonly name = 'ModelRefusal';
}

/** A voter that lags by more slots than this has not caught up. */
const LEVEL = 64;
/**
 * The steps between choosing a change and completing it, so that observations and faults can happen in
 * between.
 */
const STEPS_TO_SETTLE = 2;

export class ModelCluster {
  readonly id: string;
  members: ModelMember[];
  /** The previous members, while a change is chosen but not complete. A quorum of them is also needed. */
  #before: readonly ModelMember[] | undefined;
  #stepsToSettle = 0;
  readonly removed = new Set<string>();
  /** The last acknowledged slot. A quorum of the voters' directories holds it. */
  committed = 0;
  ballot = 1;
  leader: string | undefined;

  constructor(id: string, initialMembers: readonly Omit<ModelMember, 'voter'>[], leader: string) {
    this.id = id;
    this.members = initialMembers.map((founder) => ({ ...founder, voter: true }));
    this.leader = leader;
  }

  get voters(): ModelMember[] {
    return this.members.filter(({ voter }) => voter);
  }

  get changeUnderWay(): boolean {
    return this.#before !== undefined;
  }

  /** A quorum of each of these sets is needed. */
  get electorates(): (readonly ModelMember[])[] {
    const before = this.#before?.filter(({ voter }) => voter);
    return before === undefined ? [this.voters] : [before, this.voters];
  }

  /** The current members, plus the previous members while they are still needed. */
  get everybody(): ModelMember[] {
    const gone = this.#before?.filter(({ id }) => this.removed.has(id)) ?? [];
    return [...this.members, ...gone];
  }

  needs(id: string): boolean {
    return this.everybody.some((member) => member.id === id);
  }

  /** `running` holds the directories of the running, reachable replicas, keyed by id. */
  elect(running: ReadonlyMap<string, Directory>): void {
    if (!this.#hasQuorum((id) => running.has(id))) {
      this.leader = undefined;
      return;
    }
    const present = this.voters.filter(({ id }) => running.has(id));
    if (present.some(({ id }) => id === this.leader)) return;
    const best = present.toSorted(
      (left, right) => (running.get(right.id)?.applied ?? 0) - (running.get(left.id)?.applied ?? 0),
    )[0];
    const applied = best === undefined ? 0 : (running.get(best.id)?.applied ?? 0);
    if (best === undefined || applied < this.committed) {
      throw new Error(`acknowledged data is lost: ${applied} of ${this.committed}`);
    }
    this.leader = best.id;
    this.ballot += 1;
  }

  /**
   * Acknowledges `count` writes if a caught-up quorum accepts them. `accepting` holds the running replicas
   * whose disks work.
   */
  write(count: number, accepting: ReadonlyMap<string, Directory>): void {
    if (this.leader === undefined) return;
    const level = this.everybody.filter(({ id }) => accepting.get(id)?.applied === this.committed);
    if (!this.#hasQuorum((voter) => level.some(({ id }) => id === voter))) return;
    this.committed += count;
    for (const { id } of level) (accepting.get(id) as Directory).applied = this.committed;
  }

  /**
   * Completes the last change once a quorum of the previous members and a quorum of the new members hold all
   * slots.
   */
  settle(accepting: ReadonlyMap<string, Directory>): void {
    if (this.#before === undefined || this.leader === undefined) return;
    this.#stepsToSettle -= 1;
    if (this.#stepsToSettle > 0 || !this.#hasQuorum((id) => this.isLevel(id, accepting))) return;
    for (const { id } of this.everybody) {
      const directory = accepting.get(id);
      if (directory !== undefined && this.isLevel(id, accepting)) directory.applied = this.committed;
    }
    this.#before = undefined;
  }

  isLevel(id: string, running: ReadonlyMap<string, Directory>): boolean {
    const directory = running.get(id);
    return directory !== undefined && this.committed - directory.applied <= LEVEL;
  }

  addLearner(id: string, ordinal: number, accepting: ReadonlyMap<string, Directory>): void {
    if (this.removed.has(id)) throw new ModelRefusal('removed-before');
    if (this.members.some((member) => member.id === id)) return;
    this.#change([...this.members, { id, ordinal, voter: false }], accepting);
  }

  promote(id: string, accepting: ReadonlyMap<string, Directory>): void {
    const member = this.members.find((each) => each.id === id);
    if (member === undefined) throw new ModelRefusal('unknown-id');
    if (member.voter) return;
    if (!this.isLevel(id, accepting)) throw new ModelRefusal('not-caught-up');
    const members = this.members.map((each) => (each === member ? { ...each, voter: true } : each));
    this.#change(members, accepting);
    (accepting.get(id) as Directory).applied = this.committed;
  }

  remove(id: string, accepting: ReadonlyMap<string, Directory>): void {
    if (this.removed.has(id)) return;
    const member = this.members.find((each) => each.id === id);
    if (member === undefined) throw new ModelRefusal('unknown-id');
    this.#change(
      this.members.filter((each) => each !== member),
      accepting,
    );
    this.removed.add(id);
    if (this.leader === id) this.leader = undefined;
  }

  transfer(to: string, accepting: ReadonlyMap<string, Directory>): void {
    if (this.changeUnderWay) throw new ModelRefusal('change-under-way');
    if (!this.voters.some(({ id }) => id === to) || !this.isLevel(to, accepting))
      throw new ModelRefusal('not-caught-up');
    (accepting.get(to) as Directory).applied = this.committed;
    this.leader = to;
    this.ballot += 1;
  }

  /**
   * The previous members choose the change. It is complete when a quorum of the new members also holds it.
   */
  #change(members: ModelMember[], accepting: ReadonlyMap<string, Directory>): void {
    if (this.changeUnderWay) throw new ModelRefusal('change-under-way');
    const isLevel = (id: string): boolean => this.isLevel(id, accepting);
    const wasVoters = this.voters.length;
    const voters = members.filter(({ voter }) => voter);
    if (voters.length !== wasVoters && !isQuorum(voters, isLevel)) throw new ModelRefusal('quorum-at-risk');
    if (!this.#hasQuorum(isLevel)) throw new ModelRefusal('not-done');
    for (const { id } of [...this.members, ...members]) {
      if (isLevel(id)) (accepting.get(id) as Directory).applied = this.committed;
    }
    this.#before = this.members;
    this.#stepsToSettle = STEPS_TO_SETTLE;
    this.members = members;
  }

  #hasQuorum(has: (id: string) => boolean): boolean {
    return this.electorates.every((voters) => isQuorum(voters, has));
  }
}

function isQuorum(voters: readonly ModelMember[], has: (id: string) => boolean): boolean {
  return voters.filter(({ id }) => has(id)).length >= quorumOf(voters.length);
}
