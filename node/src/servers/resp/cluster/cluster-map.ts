/**
 * Describes the shards in the terms of Redis Cluster. The leader of a shard is its master, and the other
 * members are its replicas. A cluster without shards appears as one shard. This file is pure.
 */
import type { ReplicationStatus } from '../../../../lib/admin-api/replication.ts';
import {
  servingMember,
  shardOf,
  type ShardReport,
  type ShardView,
} from '../../../../lib/admin-api/shards.ts';
import { SHARDS_MAX } from '../../../../lib/sharding/layout.ts';
import { ALL_SLOTS, type SlotRange } from '../../../../lib/sharding/ownership.ts';
import type { ReplicaStatus } from '../../../replica/replica-api.ts';
import { isHealthy } from '../../../replica/status/peer-health.ts';
import { balancedId, leaderOf, type LoadBalancer, nodeId, paddedId } from '../topology.ts';

export interface ClusterNode {
  readonly id: string;
  readonly host: string;
  readonly clusterPort: number;
  readonly peerPort: number;
  readonly isVoter: boolean;
  readonly isHealthy: boolean;
}

export interface ClusterShard {
  /** Undefined while the shard serves no hash slot. */
  readonly slots: SlotRange | undefined;
  readonly nodes: readonly ClusterNode[];
  /** One of `nodes`, even without a leader. It is undefined only if there are none. */
  readonly master: ClusterNode | undefined;
  readonly state: 'ok' | 'unreachable' | 'leaderless';
  readonly epoch: number;
  readonly offset: number;
}

export interface ClusterMap {
  readonly ownId: string;
  readonly own: ClusterShard;
  /** In the order of their hash slots. It includes `own`. */
  readonly shards: readonly ClusterShard[];
}

/** A TCP port has 16 bits. */
const PORT_MAX = 65_535;

/** `status` lists the announced members. `views` is empty if the cluster is not sharded. */
export function clusterMap(status: ReplicaStatus, views: readonly ShardView[]): ClusterMap {
  const { replication } = status;
  const ownId = nodeId(status.id);
  const number = shardOf(replication);
  // A restored shard still has the addresses of the cluster from which it was copied.
  const known = replication?.ownership?.needsJoin === true ? [] : views;
  const slots = number === undefined ? ALL_SLOTS : known.find(({ shard }) => shard === number)?.slots;
  const own = { ...ownShard(status), slots };
  const shards = known.map((view) => {
    if (view.shard === number) return own;
    return view.report === null ? silentShard(view, status) : reportedShard(view, view.report);
  });
  return { ownId, own, shards: shards.includes(own) ? shards : [...shards, own] };
}

/**
 * Returns the map for a connection in a database other than 0, all of whose keys are on shard 0. Each other
 * shard keeps one hash slot, for which it redirects. Clients would otherwise forget it, and leave it out of
 * `FLUSHALL`, of `SCRIPT LOAD`, and of `DBSIZE` after `SELECT 0`.
 */
export function mapOfOtherDatabases(map: ClusterMap): ClusterMap {
  const serving = map.shards.filter(({ slots }) => slots !== undefined);
  const shards = map.shards.map((shard) => {
    const index = serving.indexOf(shard);
    const last = ALL_SLOTS.last - (serving.length - 1 - index);
    return index < 0 ? shard : { ...shard, slots: { first: index === 0 ? 0 : last, last } };
  });
  return { ...map, shards, own: shards[map.shards.indexOf(map.own)] as ClusterShard };
}

/**
 * Without a leader, the master is this replica, which is known to be reachable: the client gets `CLUSTERDOWN`
 * from it, and `MOVED` once there is a leader.
 */
export function ownShard(status: ReplicaStatus): Omit<ClusterShard, 'slots'> {
  const nodes = status.members.map((member) => ({
    ...member.addresses,
    id: nodeId(member.id),
    isVoter: member.voter,
    isHealthy: isHealthy(status, member),
  }));
  const leader = leaderOf(status);
  const masterId = nodeId((leader ?? status).id);
  return {
    nodes,
    master: nodes.find(({ id }) => id === masterId) ?? nodes[0],
    state: leader === undefined ? 'leaderless' : 'ok',
    epoch: epochOf(status.ballot.round, status.replication),
    offset: status.applied,
  };
}

export function masterOfReport(report: ShardReport): LoadBalancer | undefined {
  return report.loadBalancer ?? servingMember(report);
}

function reportedShard({ shard, slots, isReachable }: ShardView, report: ShardReport): ClusterShard {
  const { loadBalancer, members, replication } = report;
  const nodes =
    loadBalancer === null
      ? members.map((member) => ({ ...member, id: paddedId(member.id) }))
      : [soleNode(shard, loadBalancer, members[0]?.peerPort ?? 0)];
  const serving = masterOfReport(report);
  const state = report.leader === null ? 'leaderless' : 'ok';
  return {
    slots,
    nodes,
    master: nodes.find(
      ({ host, clusterPort }) => host === serving?.host && clusterPort === serving.clusterPort,
    ),
    state: isReachable ? state : 'unreachable',
    epoch: epochOf(report.ballotRound, replication),
    offset: report.applied,
  };
}

/**
 * Clients refuse a map with a gap, so a shard that has not responded since this replica started needs a
 * master too. Only its admin address is known. Its ports are assumed to be as far apart as this shard's.
 */
function silentShard({ shard, slots, endpoints }: ShardView, { members }: ReplicaStatus): ClusterShard {
  const [, host = '?', port = '0'] = /^(?:\w+:\/\/)?\[?(.+?)\]?:(\d+)\/?$/.exec(endpoints[0] ?? '') ?? [];
  const { clusterPort = 0, adminPort = 0 } = members[0]?.addresses ?? {};
  const assumed = Number(port) + clusterPort - adminPort;
  const master = soleNode(
    shard,
    { host, clusterPort: assumed > 0 && assumed <= PORT_MAX ? assumed : clusterPort },
    0,
  );
  return { slots, nodes: [master], master, state: 'unreachable', epoch: shard, offset: 0 };
}

function soleNode(shard: number, { host, clusterPort }: LoadBalancer, peerPort: number): ClusterNode {
  return { id: nodeId(balancedId(shard)), host, clusterPort, peerPort, isVoter: true, isHealthy: true };
}

/** How often a split has changed the range of its source, by its phase. */
const RANGE_CHANGES = { open: 0, aborted: 0, given: 1, completed: 1, reclaimed: 2 } as const;

/** An epoch rises with each election and each change of the range. No two shards have the same one. */
function epochOf(ballotRound: number, replication: ReplicationStatus | undefined): number {
  const shard = shardOf(replication);
  if (replication === undefined || shard === undefined) return ballotRound;
  const { handover } = replication;
  const changes = handover === null ? 0 : 2 * (handover.number - 1) + RANGE_CHANGES[handover.phase];
  return (ballotRound + changes) * SHARDS_MAX + shard;
}
