/**
 * Shards with addresses, whose replicas run the displacement guard. Some groups may be *outsiders*, of which
 * the operator does not know: forgotten shards, and the copies of restore drills.
 */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import type { AssembledReplica } from '../../src/replica/assemble.ts';
import { DisplacementGuard, type LowerShard } from '../../src/sharding/displacement-guard.ts';
import type { ShardReader, Sighting } from '../../src/sharding/owner-search.ts';
import { shardsToPoll } from '../../src/sharding/shard-map.ts';
import { type Machine, newestLeader } from '../machine/machine.ts';
import type { AdminLink } from '../groups/admin-link.ts';
import type { Group } from '../groups/group.ts';
import type { Random } from '../random.ts';
import { Shards } from './shards.ts';
import type { ShardWorld } from './world.ts';

const REVIEW_MS = 5;
const READ_TIMEOUT_MS = 200;
/** The guard's clock runs faster, to match the short runs. */
const CLOCK_RATE = 5;
/** A group with one replica responds at all of its addresses. */
const PLACES = [0, 1, 2];

export class GuardedShards extends Shards {
  readonly outsiders = new Set<Group>();
  /** The groups that have taken over single addresses. */
  readonly squatters = new Map<string, Group>();
  /** Called after the guard of a replica has reviewed its state. */
  onReviewed: ((group: Group, replica: AssembledReplica) => void) | undefined;
  readonly #random: Random;
  readonly #link: AdminLink;
  readonly #guards = new WeakMap<AssembledReplica, DisplacementGuard>();
  /** The forgotten shards stay at the old site. Shard 0 has the same addresses at both. */
  #site = 'old';
  readonly #sites = new Map<Group, string>();

  constructor(random: Random, world: ShardWorld, link: AdminLink) {
    super(random.fork('groups'), world);
    this.#random = random;
    this.#link = link;
  }

  override get running(): Group[] {
    return super.running.filter((group) => !this.outsiders.has(group));
  }

  override add(): Group {
    const group = super.add();
    this.#sites.set(group, this.#site);
    return group;
  }

  override endpointsOf(shard: number, site = this.#site): string[] {
    return PLACES.map((place) => `${shard === 0 ? 'first' : site}-${shard}-${place}:9379`);
  }

  /** An outsider does not continue the history of its hash slots. */
  override reached(group: Group, replica: AssembledReplica, status: ReplicationStatus): void {
    if (!this.outsiders.has(group)) super.reached(group, replica, status);
  }

  /** The shards that are added or joined from now on get the addresses of this site. */
  moveTo(site: 'old' | 'new'): void {
    this.#site = site;
  }

  startGuards(): void {
    this.world.time.schedule(REVIEW_MS, () => {
      for (const group of this.all)
        for (const machine of group.machines) machine.process?.run(() => this.#review(group, machine));
      this.startGuards();
    });
  }

  #review(group: Group, machine: Machine): void {
    const { replica } = machine;
    const own = replica?.replication.status();
    if (replica === undefined || own === undefined) return;
    const first = (own.target ?? own.ownership)?.slots.first ?? 0;
    const lower = shardsToPoll(own, new Map())
      .filter(({ firstSlot }) => firstSlot < first)
      .map(({ shard, endpoints }): LowerShard => {
        const [sighting] = this.#random.shuffle(this.#sightings(endpoints));
        return { shard, addresses: endpoints, sighting, isSilent: sighting === undefined };
      });
    const guard = this.#guards.get(replica) ?? this.#newGuard(group, machine, replica);
    this.#guards.set(replica, guard);
    guard.review(own, lower);
    this.onReviewed?.(group, replica);
  }

  #newGuard(group: Group, { place, process }: Machine, replica: AssembledReplica): DisplacementGuard {
    const { time, trace, count } = this.world;
    const reader: ShardReader = {
      survey: (addresses, done) => {
        const sightings = this.#sightings(addresses);
        process?.after(this.#random.exponential(1), () => done(sightings));
      },
      read: (address, done) => {
        const waiting = [done];
        const end = (status?: ReplicationStatus): void => waiting.pop()?.(status ?? new Error('no response'));
        const other = this.#groupAt(address);
        if (other !== undefined) this.#link.statuses([other], ([status]) => process?.run(() => end(status)));
        process?.after(READ_TIMEOUT_MS, end);
      },
    };
    return new DisplacementGuard({
      reader,
      // The link delays and repeats the step, as a slow replica would.
      replication: { submit: (_cluster, step) => this.#link.submit(group, step) },
      gate: replica.servingGate,
      nowMs: () => CLOCK_RATE * time.now,
      changed: () => undefined,
      observe: (event) => {
        if (event.kind !== 'notice') return;
        count(event.name);
        trace.line(() => `${group.name}.${place}: ${event.text}`);
      },
    });
  }

  #sightings(addresses: readonly string[]): Sighting[] {
    return addresses.flatMap((address, place) => {
      const machines = this.#groupAt(address)?.machines ?? [];
      const replication = machines[place % machines.length]?.replica?.replication.status();
      const hasQuorum = newestLeader(machines) !== undefined;
      return replication === undefined ? [] : [{ address, replication, hasQuorum }];
    });
  }

  #groupAt(address: string): Group | undefined {
    const squatters = [...this.squatters.values()];
    const residents = this.all.filter((group) => {
      if (group.isDestroyed || squatters.includes(group)) return false;
      return this.endpointsOf(shardOf(group.status) ?? 0, this.#sites.get(group)).includes(address);
    });
    return this.squatters.get(address) ?? residents.find(({ status }) => status?.target === null);
  }
}
