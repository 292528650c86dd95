/**
 * A run in which the operator slips. Shard 0 is restored or recovered from before its first split, and joined
 * alone. That copy either replaces the cluster while the other shards are down and forgotten, or is a drill
 * that has been started at one address of the real shard 0.
 */
import { isFenced } from '../../lib/admin-api/replication.ts';
import { planJoin } from '../../lib/shard-status/join-plan.ts';
import { VERSION } from '../../src/paxos/cluster-version.ts';
import { keySlot } from '../../lib/redis/key-slot.ts';
import { ErrorReply } from '../../lib/redis/reply.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { Failure } from '../../src/replica/replica-api.ts';
import { recoveredState, restoredState } from '../../src/replication/seeds.ts';
import { Violation } from '../violation.ts';
import { call } from '../clients/collection-calls.ts';
import { AdminLink } from '../groups/admin-link.ts';
import { Faults } from '../groups/faults.ts';
import type { Group } from '../groups/group.ts';
import { eventually } from '../groups/world.ts';
import type { Random } from '../random.ts';
import { Archive, startFromState } from './archive.ts';
import { Driver } from './driver.ts';
import { GuardedShards } from './guarded-shards.ts';
import { HASH_TAGS } from './hash-tags.ts';
import type { ShardWorld } from './world.ts';

/** Long enough for several searches of each guard. */
const PHASE_MS = 250;
/** The faults of the first splits end after this time. */
const FAULTS_MS = 100;
/** It belongs to the highest shard. */
const KEY = HASH_TAGS.at(-1) ?? '';

export class SlipRun {
  readonly #random: Random;
  readonly #world: ShardWorld;
  readonly #link: AdminLink;
  readonly #shards: GuardedShards;
  readonly #driver: Driver;
  readonly #faults: Faults;
  readonly #first: Group;
  readonly #archive: Archive;
  /** The slot before the first split. */
  #wholeSlot = 0;
  /** The replicas of these groups may suspend themselves, and in the second set also log a fence. */
  readonly #maySuspend = new Set<Group>();
  readonly #mayFence = new Set<Group>();
  /** The replicas of forgotten shards that have been sent a request, if they must refuse the first one. */
  #probed: Set<AssembledReplica> | undefined;

  constructor(random: Random, world: ShardWorld) {
    this.#random = random;
    this.#world = world;
    this.#link = new AdminLink(random.fork('link'), world);
    this.#shards = new GuardedShards(random.fork('shards'), world, this.#link);
    this.#driver = new Driver(random.fork('driver'), world, this.#shards, this.#link);
    this.#faults = new Faults(random.fork('faults'), world, this.#shards);
    const archives: Archive[] = [];
    this.#shards.onAdded = (group) => void (archives[0] ??= new Archive(group));
    this.#first = this.#shards.bootstrap(VERSION);
    this.#archive = archives[0] as Archive;
  }

  run(): void {
    this.#shards.onReviewed = (group, replica) => this.#check(group, replica);
    this.#grow();
    if (this.#random.chance(0.35)) return this.#drill();
    const forgotten = this.#forget();
    if (forgotten.length === 1) this.#reinstate(forgotten[0] as Group);
  }

  #grow(): void {
    this.#driver.maySplit = false;
    this.#driver.start();
    this.#shards.startGuards();
    this.#until('sharding is not enabled', () => Boolean(this.#first.status?.ownership));
    this.#wholeSlot = this.#first.applied;
    this.#driver.maySplit = true;
    this.#faults.start();
    this.#shards.onChange = (group) => this.#faults.followStep(group, this.#random);
    this.#pass(FAULTS_MS);
    this.#world.isCalm = true;
    this.#faults.end();
    this.#until('the splits do not finish', () => this.#driver.isDone);
  }

  #drill(): void {
    const shards = this.#shards;
    const copy = this.#copyOfFirst();
    shards.outsiders.add(copy);
    this.#until('the drill does not join', () => {
      const plan = planJoin([{ status: copy.status, endpoints: ['drill:9379'] }]);
      if (plan.kind === 'steps') for (const { step } of plan.steps) this.#link.submit(copy, step);
      return plan.kind === 'done';
    });
    shards.squatters.set(this.#random.pick(shards.endpointsOf(0)), copy);
    this.#world.count('drill at the address of a shard');
    this.#pass(PHASE_MS);
    for (const group of shards.running) this.#maySuspend.add(group);
    this.#stop(this.#first);
    this.#pass(PHASE_MS);
    this.#first.start();
    this.#until('a shard stays suspended', () => !shards.running.some(isAnyFenced));
  }

  #forget(): Group[] {
    const shards = this.#shards;
    const forgotten = shards.running.filter((group) => group !== this.#first);
    for (const group of forgotten) {
      for (const set of [shards.outsiders, this.#maySuspend, this.#mayFence]) set.add(group);
      this.#stop(group);
    }
    this.#first.destroy();
    shards.moveTo('new');
    const splitsAgain = this.#random.chance(0.5);
    this.#driver.maySplit = splitsAgain;
    this.#copyOfFirst();
    this.#world.count(splitsAgain ? 'range of a forgotten shard split off' : 'shard forgotten');
    const isReady = (): boolean => (splitsAgain ? this.#driver.isDone : shards.isSettled);
    if (this.#random.chance(0.5)) {
      this.#until('the copy does not serve', isReady);
      this.#probed = new Set();
    } else {
      this.#world.isCalm = false;
      this.#pass(this.#random.exponential(50));
    }
    for (const group of forgotten) group.start();
    this.#pass(PHASE_MS);
    this.#world.isCalm = true;
    this.#faults.end();
    this.#until('the copy does not serve', isReady);
    eventually(this.#world, () => {
      const rival = forgotten.find(({ status }) => status?.ownership?.isFenced !== true);
      return rival && `OneOwner: ${rival.name} was left out of a join, and does not fence itself`;
    });
    return forgotten;
  }

  #reinstate(fenced: Group): void {
    const shards = this.#shards;
    this.#probed = undefined;
    this.#driver.maySplit = false;
    for (const group of shards.running) if (group.status?.ownership?.shard !== 0) group.destroy();
    shards.outsiders.delete(fenced);
    shards.moveTo('old');
    this.#pass(PHASE_MS / 5);
    if (fenced.status?.ownership?.isFenced !== true)
      throw new Violation(`OneOwner: ${fenced.name} has got its range back without a person's decision`);
    this.#driver.reinstates = true;
    this.#until('the fenced shard is not reinstated', () => shards.isSettled && !isAnyFenced(fenced));
    this.#driver.reinstates = false;
    this.#world.count('shard reinstated');
    for (let round = 0; round < 3; round += 1) this.#link.repeat(fenced);
    this.#pass(PHASE_MS / 5);
    if (isAnyFenced(fenced))
      throw new Violation(`OnlyDisplacedIsFenced: a late step has fenced ${fenced.name}`);
  }

  #check(group: Group, replica: AssembledReplica): void {
    const { ownership, isSuspended = false, role } = replica.replication.status() ?? {};
    if (
      ownership?.isFenced === true ? !this.#mayFence.has(group) : isSuspended && !this.#maySuspend.has(group)
    )
      throw new Violation(`OnlyDisplacedIsFenced: ${group.name} has stopped serving`);
    const holdsKey = role === 'primary' && (ownership?.slots.last ?? 0) >= keySlot(KEY);
    if (!holdsKey || !this.#mayFence.has(group) || this.#probed?.has(replica) !== false) return;
    this.#probed.add(replica);
    const settle = (_token: number, outcome: unknown): void => {
      if (!(outcome instanceof Failure || outcome instanceof ErrorReply))
        throw new Violation(`OneOwner: ${group.name} was left out of a join, and has served a request`);
      this.#world.count('request to a forgotten shard refused');
    };
    const [write, read] = [call('SET', KEY, 'twice'), call('GET', KEY)];
    replica.clients.write(write.code, write.args, { settle }, 0);
    replica.clients.read(read.code, read.args, { settle }, 0);
  }

  #copyOfFirst(): Group {
    const past = this.#archive.replay((slot) => slot <= this.#wholeSlot);
    const rewrite = this.#random.pick([restoredState, recoveredState]);
    const copy = this.#shards.add();
    startFromState(copy, past, rewrite(past.state.replication), this.#world);
    return copy;
  }

  #stop({ machines }: Group): void {
    for (const machine of machines) if (machine.isUp) machine.crash('kill');
  }

  #pass(durationMs: number): void {
    this.#world.time.runUntil(this.#world.time.now + durationMs);
  }

  #until(fault: string, holds: () => boolean): void {
    eventually(this.#world, () => (holds() ? undefined : this.#shards.stuck(this.#driver.obstacle ?? fault)));
  }
}

function isAnyFenced({ machines }: Group): boolean {
  return machines.some(({ replica }) => isFenced(replica?.replication.status()));
}
