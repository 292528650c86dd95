/** Builds, checks and compares the reports that shards exchange. Pure. */
import { hash } from 'node:crypto';
import { shardOf, type ShardReport } from '../../lib/admin-api/shards.ts';
import { replicaText } from '../paxos/ballot.ts';
import type { ReplicaStatus } from '../replica/replica-api.ts';
import { isHealthy } from '../replica/status/peer-health.ts';

/** An address may come to belong to another cluster, so each exchange names the shard that is meant. */
export interface ShardIdentity {
  readonly lineage: string;
  readonly shard: number;
}

/** Returns undefined while the replica has applied no slot. */
export function shardReport(
  status: ReplicaStatus,
  { hasQuorum, loadBalancer }: Pick<ShardReport, 'hasQuorum' | 'loadBalancer'>,
): ShardReport | undefined {
  const { replication, applied, leader, keys, data, revision } = status;
  if (replication === undefined) return undefined;
  const members = status.members.map((member) => {
    const { host, redisPort, clusterPort, httpPort, adminPort, peerPort } = member.addresses;
    const state = { id: replicaText(member.id), isVoter: member.voter, isHealthy: isHealthy(status, member) };
    return { ...state, host, redisPort, clusterPort, httpPort, adminPort, peerPort };
  });
  return {
    replication,
    applied,
    leader: leader === undefined ? null : replicaText(leader),
    ballotRound: status.ballot.round,
    hasQuorum,
    members,
    loadBalancer,
    keys,
    dataBytes: data.bytes,
    quotaBytes: data.quotaBytes,
    revision,
  };
}

const TAGS = new WeakMap<ShardReport, string>();

/** Returns a checksum of everything in a report that routing depends on. Writes do not change it. */
export function routingTag(report: ShardReport): string {
  const tag = TAGS.get(report) ?? computeTag(report);
  TAGS.set(report, tag);
  return tag;
}

function computeTag({ replication, leader, hasQuorum, members, loadBalancer }: ShardReport): string {
  const { cluster, lineage, ownership, handover, target, declined, isSuspended } = replication;
  const state = [cluster, lineage, ownership, handover, target, declined, isSuspended];
  const parts = [...state, leader, hasQuorum, members, loadBalancer];
  return hash('sha1', JSON.stringify(parts));
}

/** Returns why a report is not from the expected shard, or undefined if it is. */
export function identityMismatch({ replication }: ShardReport, expected: ShardIdentity): string | undefined {
  const shard = shardOf(replication);
  if (replication.lineage !== expected.lineage)
    return `the replica belongs to the lineage ${replication.lineage}, not ${expected.lineage}`;
  if (shard === undefined) return 'the replica does not belong to a shard';
  return shard === expected.shard
    ? undefined
    : `the replica belongs to shard ${shard}, not ${expected.shard}`;
}

/** A lagging replica can tell who leads its shard now, but must not bring back an earlier ownership. */
export function mergeReports(known: ShardReport | null, received: ShardReport): ShardReport {
  if (known?.replication.cluster !== received.replication.cluster || received.applied >= known.applied)
    return received;
  return { ...known, leader: received.leader, hasQuorum: received.hasQuorum };
}
