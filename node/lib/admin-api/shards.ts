/** The responses of `/v1/shard` and `/v1/shards`, through which the shards of a cluster find each other. */
import type { SlotRange } from '../sharding/ownership.ts';
import type { MemberAddresses } from './replica-status.ts';
import type { ReplicationStatus } from './replication.ts';

export interface ShardMember extends MemberAddresses {
  readonly id: string;
  readonly isVoter: boolean;
  /** False if the member is known to be down. */
  readonly isHealthy: boolean;
}

/** What one replica knows about its own shard. It needs no quorum, and so it may be outdated. */
export interface ShardReport {
  readonly replication: ReplicationStatus;
  /** The last applied slot of the log, which orders the reports of one cluster ID. */
  readonly applied: number;
  readonly leader: string | null;
  /** It rises with each election. */
  readonly ballotRound: number;
  readonly hasQuorum: boolean;
  readonly members: readonly ShardMember[];
  /** The one address that cluster clients must use, if the shard is behind a load balancer. */
  readonly loadBalancer: { readonly host: string; readonly clusterPort: number } | null;
  readonly keys: number;
  readonly dataBytes: number;
  /** The quota for `dataBytes`, or 0 if there is none. */
  readonly quotaBytes: number;
  /** The number of changes so far. Its rate shows how busy the shard is. */
  readonly revision: number;
}

export interface ShardView {
  readonly shard: number;
  readonly slots: SlotRange;
  /** The admin addresses of its replicas. */
  readonly endpoints: readonly string[];
  /** The newest report, or null if none of its replicas has responded yet. */
  readonly report: ShardReport | null;
  readonly isReachable: boolean;
}

export interface ShardsOverview {
  /** In the order of their hash slots, which they cover exactly. Empty if the cluster is not sharded. */
  readonly shards: readonly ShardView[];
}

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
