/** Does what the operator does: it opens splits, seeds and discards targets, and joins recovered shards. */
import type { Handover } from '../../lib/admin-api/replication.ts';
import { planJoin } from '../../lib/shard-status/join-plan.ts';
import { nextSplit } from '../../lib/sharding/layout.ts';
import { mayDiscard, splittingStep } from '../../src/replication/plan/next-split-step.ts';
import type { AdminLink } from '../groups/admin-link.ts';
import type { Group } from '../groups/group.ts';
import { seedGroup } from '../groups/seeding.ts';
import { SlowBackups } from '../groups/slow-backups.ts';
import type { Random } from '../random.ts';
import type { Shards } from './shards.ts';
import { SplitFinisher } from './split-finisher.ts';
import { SplitReplicator } from './split-replicator.ts';
import type { ShardWorld } from './world.ts';

const REVIEW_MEAN_MS = 8;
const BACKUP_MEAN_MS = 5;
/** A replicator or a useless target may stay long enough to disturb the next split. */
const LINGER_MEAN_MS = 40;
/** After `give`, the replicas join in for this share of the splits. In half of those, the replicators die. */
const FINISHED_SHARE = 0.4;

export class Driver {
  /** Why the last plan for joining was blocked, if it was. */
  obstacle: string | undefined;
  maySplit = true;
  /** Whether a person has decided to return hash slots to fenced shards. */
  reinstates = false;
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #shards: Shards;
  readonly #link: AdminLink;
  readonly #replicators = new Map<Group, SplitReplicator[]>();
  /** By the cluster ID of the target. */
  readonly #finishers = new Map<string, SplitFinisher[]>();
  /** The number of targets that each split still gets. */
  readonly #seedsLeft = new Map<string, number>();
  readonly #condemned = new Set<Group>();
  readonly #backups: SlowBackups;

  constructor(random: Random, world: ShardWorld, shards: Shards, link: AdminLink) {
    this.#random = random;
    this.#world = world;
    this.#shards = shards;
    this.#link = link;
    this.#backups = new SlowBackups(random, world.time, BACKUP_MEAN_MS);
  }

  get isDone(): boolean {
    const { isSettled, owners, running } = this.#shards;
    const { shards } = this.#world.options;
    return isSettled && !this.#backups.isBusy && owners.length === shards && running.length === shards;
  }

  start(): void {
    this.#world.time.schedule(this.#random.exponential(REVIEW_MEAN_MS), () => {
      this.#review();
      this.start();
    });
  }

  #review(): void {
    const { running, targets, source, isSettled } = this.#shards;
    for (const target of targets) if (this.#isUseless(target)) this.#discard(target);
    if (running.some((group) => this.#needsJoin(group))) return this.#join(running);
    if (source?.status?.handover?.phase === 'open') this.#seed(source, source.status.handover);
    if (source?.status?.handover?.phase === 'given') this.#finish(source, source.status.handover);
    if (!isSettled) return;
    this.#stopReplicators();
    this.#open();
  }

  #open(): void {
    const { owners } = this.#shards;
    const starts = owners
      .flatMap(({ status }) => status?.ownership ?? [])
      .map(({ shard, slots }) => ({ shard, firstSlot: slots.first }));
    if (starts.length === 0)
      return this.#link.submit(owners[0] as Group, {
        step: 'enable',
        endpoints: this.#shards.endpointsOf(0),
      });
    const split = nextSplit(starts, this.#world.options.shards);
    const source = split && this.#shards.ownerOf(split.firstSlot);
    if (this.maySplit && split !== undefined && source?.status !== undefined)
      this.#link.submit(source, splittingStep(source.status, split, this.#shards.endpointsOf(split.shard)));
  }

  #seed(source: Group, { number, split }: Handover): void {
    const { time, options, count, isCalm } = this.#world;
    const name = `${source.name}/${number}`;
    const left =
      this.#seedsLeft.get(name) ?? (!isCalm && this.#random.chance(options.duplicateShare) ? 2 : 1);
    const machine = this.#random.pick(source.machines);
    if (left === 0 || machine.replica?.applier.replication?.handover?.number !== number) return;
    this.#backups.take(machine, (backup) => {
      count(this.#seedsLeft.has(name) ? 'second target seeded' : 'target seeded');
      this.#seedsLeft.set(name, left - 1);
      const target = this.#shards.add();
      seedGroup(target, backup, time, split?.shard);
      this.#startReplicators(target);
    });
  }

  #startReplicators(target: Group): void {
    const replicators = Array.from({ length: this.#world.options.replicatorsPerGroup }, (_, index) => {
      const random = this.#random.fork(`mover ${index} of ${target.name}`);
      return new SplitReplicator(target, random, this.#world, this.#shards, this.#link);
    });
    for (const replicator of replicators) replicator.start();
    this.#replicators.set(target, replicators);
  }

  #finish(source: Group, { to }: Handover): void {
    const target = this.#shards.running.find(({ id }) => id === to);
    if (target === undefined || this.#finishers.has(to)) return;
    const random = this.#random.fork(`finishers of ${target.name}`);
    const finishers = (random.chance(FINISHED_SHARE) ? [source, target] : []).map(
      (group) => new SplitFinisher(group, random.fork(group.name), this.#world, this.#shards, this.#link),
    );
    this.#finishers.set(to, finishers);
    for (const finisher of finishers) finisher.start();
    if (finishers.length === 0 || random.chance(0.5)) return;
    this.#world.count('replicators killed after give');
    for (const replicator of this.#replicators.get(target) ?? []) replicator.stop();
  }

  #stopReplicators(): void {
    for (const finishers of this.#finishers.values()) for (const each of finishers.splice(0)) each.stop();
    for (const group of this.#shards.owners) {
      for (const replicator of this.#replicators.get(group) ?? [])
        this.#afterLingering(() => replicator.stop());
      this.#replicators.delete(group);
    }
  }

  #sourceOf({ status }: Group): Group | undefined {
    const id = status?.following?.primary;
    return id === undefined ? undefined : this.#shards.byId(id);
  }

  #isUseless(target: Group): boolean {
    const source = this.#sourceOf(target);
    const { status } = target;
    if (source?.status === undefined || source.isDestroyed || status === undefined) return false;
    // A target that was seeded late may never see its source between two splits.
    const isOutdated = (source.status.handover?.number ?? 0) > (status.target?.number ?? Infinity);
    return mayDiscard(source.status, status) || (isOutdated && !this.#needsJoin(target));
  }

  #discard(target: Group): void {
    if (this.#condemned.has(target)) return;
    this.#condemned.add(target);
    this.#afterLingering(() => this.#shards.discard(target));
  }

  #afterLingering(act: () => void): void {
    const lingers = !this.#world.isCalm && this.#random.chance(0.5);
    this.#world.time.schedule(lingers ? this.#random.exponential(LINGER_MEAN_MS) : 0, act);
  }

  #needsJoin(group: Group): boolean {
    return group.status?.ownership?.needsJoin === true || this.#sourceOf(group)?.isDestroyed === true;
  }

  /** The groups are read at different times, and several of these rounds may overlap. */
  #join(groups: readonly Group[]): void {
    this.#link.statuses(groups, (statuses) => {
      const plan = planJoin(
        statuses.map((status) => ({
          status,
          endpoints: this.#shards.endpointsOf((status?.target ?? status?.ownership)?.shard ?? 0),
        })),
        this.reinstates,
      );
      this.obstacle = plan.kind === 'blocked' ? plan.reason : undefined;
      if (plan.kind === 'done') for (const index of plan.discard) this.#discard(groups[index] as Group);
      if (plan.kind !== 'steps') return;
      for (const { group, step, cluster } of plan.steps)
        this.#link.submit(groups[group] as Group, step, undefined, cluster);
    });
  }
}
