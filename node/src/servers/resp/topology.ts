/**
 * The members of the cluster as the Redis port and the cluster port describe them.
 *
 * The cluster port shows the leader as the master and the other members as its replicas, each at its
 * announced host and cluster port. `cluster/cluster-map.ts` adds the other shards. The roles on the Redis
 * port are chosen in `sentinel/master-agreement.ts`.
 */
import { hash } from 'node:crypto';
import { shardOf } from '../../../lib/admin-api/shards.ts';
import { replicaText } from '../../paxos/ballot.ts';
import type { ReplicaId } from '../../paxos/ballot.ts';
import type { PeerStatus, ReplicaApi, ReplicaStatus } from '../../replica/replica-api.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import { keySlot } from '../../../lib/redis/key-slot.ts';
import { STATUS_AGE_MS_MAX } from './limits.ts';
import { type Arrangement, type Roles, rolesOf, STANDALONE } from './replication-roles.ts';

const NODE_ID_DIGITS = 40;

const NO_LEADER = new ErrorReply(
  'CLUSTERDOWN The cluster is down: no leader is known; this request was not executed and can be retried',
);

/** Redis Cluster node ids have forty hexadecimal digits, so the replica's id is padded with zeros. */
export function nodeId(replica: ReplicaId): string {
  return paddedId(replicaText(replica));
}

export function paddedId(replica: string): string {
  return replica.padStart(NODE_ID_DIGITS, '0');
}

/** The leader, if this replica knows it and its addresses. */
export function leaderOf(status: ReplicaStatus): PeerStatus | undefined {
  return status.leader === undefined
    ? undefined
    : status.members.find((member) => member.id === status.leader);
}

/** One address that leads to the cluster port of any replica. */
export type LoadBalancer = Pick<PeerStatus['addresses'], 'host' | 'clusterPort'>;

/** All replicas of a shard use this id, so that clients always see the same node behind a load balancer. */
export function balancedId(shard = 0): ReplicaId {
  return shard + 1;
}

/** An id in the same format that all replicas of a cluster share. */
export function sharedId({ cluster, id }: ReplicaStatus): string {
  return cluster === undefined ? nodeId(id) : hash('sha1', cluster);
}

/** Chooses the roles on the Redis port. */
export type Arranger = (status: ReplicaStatus) => Arrangement;

export interface TopologyOptions {
  readonly replica: ReplicaApi;
  readonly mode: 'plain' | 'cluster';
  readonly loadBalancer?: LoadBalancer | undefined;
  /** By default, the Redis port presents a standalone server. */
  readonly arrange?: Arranger;
}

/**
 * What a replica is among the nodes over which clients add up their counts. It is the `only` node of its
 * group behind a load balancer. On the Redis port, it answers for `all`, because nobody adds anything up.
 */
export type CountingRole = 'all' | 'only' | 'master' | 'replica' | 'leaderless';

export class Topology {
  readonly #isClusterPort: boolean;
  readonly #arrange: Arranger;
  readonly #replica: ReplicaApi;
  readonly #loadBalancer: LoadBalancer | undefined;
  #status: ReplicaStatus | undefined;
  #statusAtMs = 0;

  constructor({ replica, mode, loadBalancer, arrange = () => STANDALONE }: TopologyOptions) {
    this.#isClusterPort = mode === 'cluster';
    this.#arrange = arrange;
    this.#loadBalancer = loadBalancer;
    this.#replica = replica;
  }

  /** Builds the current status, which costs more than a small command. */
  status(): ReplicaStatus {
    return this.#replica.status();
  }

  /** The status with the members that clients can reach: behind a load balancer, a single master. */
  announced(status = this.status()): ReplicaStatus {
    const [member] = status.members;
    if (this.#loadBalancer === undefined || member === undefined) return status;
    const id = balancedId(shardOf(status.replication));
    const addresses = { ...member.addresses, ...this.#loadBalancer };
    const leader = status.leader === undefined ? undefined : id;
    return { ...status, id, leader, members: [{ ...member, id, addresses, voter: true }] };
  }

  /** With `needsReplicas`, even a standalone server lists the other members, if clients can reach them. */
  roles(status: ReplicaStatus, needsReplicas = false): Roles {
    let arrangement = this.#arrangement(status);
    if (needsReplicas && arrangement.kind === 'standalone' && this.#loadBalancer === undefined)
      arrangement = { kind: 'multi-master' };
    if (!this.#isClusterPort) return rolesOf(arrangement, status, 'redisPort');
    // The target of a split is a standby, but the map already names its leader as a master.
    const isTarget = (status.replication?.target ?? null) !== null;
    return rolesOf(arrangement, isTarget ? { ...status, replication: undefined } : status, 'clusterPort');
  }

  /** Clients such as Nchan compare this id to learn whether two connections lead to the same server. */
  runId(status: ReplicaStatus): string {
    return this.#arrangement(status).kind === 'standalone' ? sharedId(status) : nodeId(status.id);
  }

  #arrangement(status: ReplicaStatus): Arrangement {
    if (this.#loadBalancer !== undefined) return STANDALONE;
    return this.#isClusterPort ? { kind: 'single-master', master: status.leader } : this.#arrange(status);
  }

  /**
   * Returns the error that redirects a request for this key to the leader, or undefined if this replica is
   * the leader. `nowMs` is a monotonic time.
   */
  redirectionOf(key: string, nowMs: number): ErrorReply | undefined {
    const status = this.recentStatus(nowMs);
    // Behind a load balancer, a client cannot choose a replica. This one forwards the request.
    if (status.role === 'leader' || this.#loadBalancer !== undefined) return undefined;
    const leader = leaderOf(status);
    if (leader === undefined || leader.addresses.clusterPort === 0) return NO_LEADER;
    return new ErrorReply(`MOVED ${keySlot(key)} ${leader.addresses.host}:${leader.addresses.clusterPort}`);
  }

  /** Whether `redirectionOf` has to refuse requests until an election has ended. */
  awaitsLeader(nowMs: number): boolean {
    const { role, leader } = this.recentStatus(nowMs);
    return role !== 'leader' && leader === undefined && this.#loadBalancer === undefined;
  }

  countingRole(nowMs: number): CountingRole {
    if (!this.#isClusterPort) return 'all';
    if (this.#loadBalancer !== undefined) return 'only';
    const { role, leader } = this.recentStatus(nowMs);
    if (role === 'leader') return 'master';
    return leader === undefined ? 'leaderless' : 'replica';
  }

  /** A status that is at most `STATUS_AGE_MS_MAX` old. */
  recentStatus(nowMs: number): ReplicaStatus {
    if (this.#status === undefined || nowMs - this.#statusAtMs > STATUS_AGE_MS_MAX) {
      this.#status = this.#replica.status();
      this.#statusAtMs = nowMs;
    }
    return this.#status;
  }
}
