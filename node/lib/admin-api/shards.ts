/** The responses of `/v1/shard` and `/v1/shards`, through which the shards of a cluster find each other. */
import { SLOT_RANGE } from './ownership-responses.ts';
import { ADDRESS_FIELDS } from './replica-status.ts';
import { REPLICATION_STATUS, type ReplicationStatus } from './replication.ts';
import {
  boolean,
  listOf,
  nullable,
  number,
  object,
  type Parsed,
  text,
  textMatching,
  texts,
} from './response-fields.ts';

/** Hosts are copied into redirections, which a space or a line break would corrupt. */
const HOST = textMatching(/^[!-~]+$/);

const SHARD_MEMBER = object({
  id: text,
  isVoter: boolean,
  /** False if the member is known to be down. */
  isHealthy: boolean,
  ...ADDRESS_FIELDS,
  host: HOST,
});
export type ShardMember = Parsed<typeof SHARD_MEMBER>;

export const SHARD_REPORT = object({
  replication: REPLICATION_STATUS,
  /** The last applied slot of the log, which orders the reports of one cluster ID. */
  applied: number,
  leader: nullable(text),
  /** It rises with each election. */
  ballotRound: number,
  hasQuorum: boolean,
  members: listOf(SHARD_MEMBER),
  /** The one address that cluster clients must use, if the shard is behind a load balancer. */
  loadBalancer: nullable(object({ host: HOST, clusterPort: number })),
  keys: number,
  dataBytes: number,
  /** The quota for `dataBytes`, or 0 if there is none. */
  quotaBytes: number,
  /** The number of changes so far. Its rate shows how busy the shard is. */
  revision: number,
});

/** What one replica knows about its own shard. It needs no quorum, and so it may be outdated. */
export type ShardReport = Parsed<typeof SHARD_REPORT>;

const SHARD_VIEW = object({
  shard: number,
  slots: SLOT_RANGE,
  /** The admin addresses of its replicas. */
  endpoints: texts,
  /** The newest report, or null if none of its replicas has responded yet. */
  report: nullable(SHARD_REPORT),
  isReachable: boolean,
});
export type ShardView = Parsed<typeof SHARD_VIEW>;

export const SHARDS_OVERVIEW = object({
  /** In the order of their hash slots, which they cover exactly. Empty if the cluster is not sharded. */
  shards: listOf(SHARD_VIEW),
});
export type ShardsOverview = Parsed<typeof SHARDS_OVERVIEW>;

/** Returns the shard that a group is or will become, or undefined if the cluster is not sharded. */
export function shardOf(
  state: Pick<ReplicationStatus, 'ownership' | 'target'> | undefined,
): number | undefined {
  return (state?.target ?? state?.ownership)?.shard;
}

/** Returns the member to which requests should be sent, even if the shard has no leader. */
export function servingMember({ leader, members }: ShardReport): ShardMember | undefined {
  return (
    members.find(({ id }) => id === leader) ??
    members.find(({ isVoter, isHealthy }) => isVoter && isHealthy) ??
    members[0]
  );
}
