/** The groups of replicas that a gateway uses. A cluster that is not sharded counts as shard 0. */
import { containsSlot } from '../../lib/sharding/ownership.ts';
import { type LinkStatus, ALL_POPS_VERSION, REVISION_VERSION } from '../../lib/gateway-protocol/frames.ts';
import { CHOICE_PACE } from './choice/limits.ts';
import { NearestReplica } from './choice/nearest-replica.ts';
import { CloseNotes } from './close-notes.ts';
import { ClusterIdentity } from './cluster-identity.ts';
import type { GatewayOptions } from './gateway-io.ts';
import type { Link } from './link.ts';
import { Replicas } from './replicas.ts';

export class Shard {
  readonly number: number;
  readonly identity: ClusterIdentity;
  readonly replicas: Replicas;
  /** The cluster of the last preferred replica. */
  usedCluster: string | undefined;
  readonly notes = new CloseNotes();
  renewAtMs = 0;
  /** The cluster version that its preferred replica has last reported. */
  version = 0;
  /** Whether the shard may have sessions of this gateway. */
  hasSessions = false;

  constructor(number: number, identity: ClusterIdentity, options: GatewayOptions) {
    this.number = number;
    this.identity = identity;
    this.replicas = new Replicas(identity, nearestReplicaOf(number, options));
  }

  get isAvailable(): boolean {
    return this.replicas.preferred !== undefined;
  }

  /** Undefined if the shard is unavailable, or if the cluster is not sharded. */
  get status(): LinkStatus['shard'] {
    return this.replicas.preferred?.lastStatus?.shard;
  }
}

function nearestReplicaOf(shard: number, options: GatewayOptions): NearestReplica<Link> | undefined {
  const { preference, choicePace = CHOICE_PACE, observe } = options;
  if (preference === 'leader') return undefined;
  return new NearestReplica<Link>(choicePace, {
    chosen: ({ socket, distance }, leader, hasLed) =>
      observe({
        kind: 'nearest',
        address: socket.address,
        shard,
        roundTripMs: distance.roundTripMs ?? 0,
        leaderRoundTripMs: leader.distance.roundTripMs ?? 0,
        hasLed,
      }),
    left: ({ socket }, detail) => observe({ kind: 'left', address: socket.address, shard, detail }),
  });
}

export class Shards {
  readonly first: Shard;
  /** By number. It includes the targets of splits, which may never serve. */
  readonly all: Shard[];
  /** The number of shards that the replicas last reported, or 0 if the cluster is not sharded. */
  count = 0;
  /** The settings as last reported, preferably by shard 0. They are false if the cluster is not sharded. */
  dividesCommands = false;
  ordersBySlot = false;
  keepsAtomicity = false;
  /** Whether divided reads are confirmed, for which every shard needs a recent cluster version. */
  confirmsReads = false;
  readonly #options: GatewayOptions;
  #draws = 0;

  constructor(options: GatewayOptions) {
    this.#options = options;
    this.first = new Shard(0, new ClusterIdentity(options.clusterId, options.quorumTimeoutMs), options);
    this.all = [this.first];
  }

  /** The shards that the cluster needs to serve all keys. */
  get needed(): readonly Shard[] {
    return this.all.slice(0, Math.max(1, this.count));
  }

  /** How long a request without an available shard has certainly lacked one: the shortest present outage. */
  get outageMs(): number {
    const outages = this.needed.flatMap(({ isAvailable, identity }) =>
      isAvailable ? [] : identity.unavailableMs,
    );
    return outages.length === 0 ? 0 : Math.min(...outages);
  }

  get(number: number): Shard {
    const options = this.#options;
    while (this.all.length <= number)
      this.all.push(
        new Shard(this.all.length, new ClusterIdentity(undefined, options.quorumTimeoutMs), options),
      );
    return this.all[number] as Shard;
  }

  /** Call this after the replicas of a shard have been reviewed. */
  review(): void {
    const counts = this.all.filter((shard) => shard.isAvailable).map(({ status }) => status?.count ?? 0);
    if (counts.length > 0) this.count = Math.max(...counts);
    if (this.count > 0) this.get(this.count - 1);
    const link = this.available(this.first)?.replicas.preferred;
    if (link === undefined) return;
    this.dividesCommands = this.count > 0 && link.lastStatus?.dividesCommands === true;
    this.ordersBySlot = this.count > 0 && link.lastStatus?.ordersBySlot === true;
    this.keepsAtomicity = this.dividesCommands && link.lastCondition?.keepsAtomicity === true;
    this.confirmsReads =
      this.keepsAtomicity &&
      this.needed.every(
        ({ replicas }) => (replicas.preferred?.lastStatus?.version ?? Infinity) >= REVISION_VERSION,
      );
  }

  /** Whether the elements of all `RETURNED_POPS` return. While a shard has no replica, its last report counts. */
  get protectsAllPops(): boolean {
    return this.needed.every(({ version }) => version >= ALL_POPS_VERSION);
  }

  /** Returns the available shard that claims the hash slot. Of two, the later one has taken it in a split. */
  ownerOf(slot: number): Shard | undefined {
    return this.all.findLast(
      ({ isAvailable, status }) => isAvailable && (status === undefined || containsSlot(status.slots, slot)),
    );
  }

  /** Returns `preferred` if it is available, and otherwise any shard that is. */
  available(preferred: Shard | undefined): Shard | undefined {
    return preferred?.isAvailable === true ? preferred : this.all.find((shard) => shard.isAvailable);
  }

  /** Counts up, so that `RANDOMKEY` takes the shards in turn. */
  draw(): number {
    return (this.#draws += 1);
  }
}
