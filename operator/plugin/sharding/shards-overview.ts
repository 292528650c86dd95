/** The state of all shards as `status` shows it. The replicas decide which shards clients depend on. */
import { isInProgress, type ReplicationStatus } from '../../../node/lib/admin-api/replication.ts';
import type { CommandFailure } from '../../../node/lib/cli/failure.ts';
import { changesPerSecond, hotShards } from '../../../node/lib/shard-status/hot-shard.ts';
import { rangeText } from '../../../node/lib/sharding/ownership.ts';
import type { PaxosCluster } from '../../src/resource/paxos-cluster.ts';
import { shardName } from '../../src/resource/spec/shards.ts';
import { type Health, type Overview, overviewOf } from '../overview.ts';
import type { Pod } from '../pods.ts';
import { joined, leaderOf } from '../survey.ts';
import type { SurveyedShard } from './shard-survey.ts';

/** A known outage comes before `Unknown`, because it decides the exit code. */
const WORST_FIRST: readonly Health[] = [
  'Missing',
  'QuorumLost',
  'NoLeader',
  'NotBootstrapped',
  'NotJoined',
  'HandingOver',
  'Hibernated',
  'Unknown',
  'NotWritable',
  'Degraded',
  'Healthy',
];

/** A missing shard has none of the optional fields. */
export interface ShardOverview extends Partial<Overview> {
  readonly shard: number;
  readonly name: string;
  readonly health: Health;
  /** True for the target of a split, until it is given its hash slots. Its health does not count. */
  readonly isNew: boolean;
  readonly slots: string | null;
  readonly keys: number | null;
  readonly changesPerSecond: number | null;
  /** The split of which it is the source. */
  readonly split: { readonly target: number; readonly slots: string; readonly phase: string } | null;
}

export interface ShardsOverview {
  /** That of the least healthy shard. */
  readonly health: Health;
  readonly shards: readonly ShardOverview[];
  readonly hotShards: readonly string[];
}

export function shardsOverviewOf(
  parent: PaxosCluster,
  surveyed: readonly SurveyedShard[],
  operators: readonly Pod[] | CommandFailure,
): ShardsOverview {
  const owners = new Set(surveyed.flatMap(ownersKnownTo));
  const missing = [...owners]
    .filter((shard) => surveyed.every((each) => each.shard !== shard))
    .map((shard) => ({
      shard,
      name: shardName(parent.metadata.name, shard),
      cluster: undefined,
      isNew: false,
      replicas: [],
      later: undefined,
    }));
  const shards = [...surveyed, ...missing].map((each): ShardOverview => {
    const { shard, name, cluster, replicas } = each;
    const overview = cluster && overviewOf(cluster, replicas, operators);
    const state = stateOf(each);
    const range = (state?.target ?? state?.ownership)?.slots;
    const recorded = parent.status.shards?.members.find((member) => member.shard === shard);
    return {
      ...overview,
      shard,
      name,
      health:
        isHandingOver(each) && overview?.health !== 'NotJoined'
          ? 'HandingOver'
          : (overview?.health ?? 'Missing'),
      isNew: each.isNew && !owners.has(shard),
      slots: range === undefined ? (recorded?.slots ?? null) : rangeText(range),
      keys: joined(replicas)[0]?.status.keys ?? null,
      changesPerSecond: rateOf(each),
      split: splitOf(each),
    };
  });
  const needed = shards.filter(({ isNew }) => !isNew);
  return {
    health: WORST_FIRST.find((health) => needed.some((each) => each.health === health)) ?? 'Unknown',
    shards: shards.toSorted((one, other) => one.shard - other.shard),
    hotShards: hotShards(needed).map(({ name }) => name),
  };
}

function stateOf({ later, replicas }: SurveyedShard): ReplicationStatus | undefined {
  return (later ?? joined(replicas)[0]?.status)?.replication;
}

function ownersKnownTo(surveyed: SurveyedShard): number[] {
  const split = splitOf(surveyed);
  const listed = stateOf(surveyed)?.ownership?.shards.map(({ shard }) => shard) ?? [];
  return split?.phase === 'given' ? [...listed, split.target] : listed;
}

function splitOf(surveyed: SurveyedShard): ShardOverview['split'] {
  const handover = stateOf(surveyed)?.handover ?? null;
  // A target shows the handover of its source.
  if (!isInProgress(handover) || handover.split === null || handover.split.shard === surveyed.shard)
    return null;
  return { target: handover.split.shard, slots: rangeText(handover.split.slots), phase: handover.phase };
}

function isHandingOver(surveyed: SurveyedShard): boolean {
  const before = leaderOf(surveyed.replicas)?.status.replication?.handover;
  return before?.phase === 'given' && splitOf(surveyed)?.phase === 'given';
}

function rateOf({ replicas, later }: SurveyedShard): number | null {
  const before = leaderOf(replicas)?.status;
  if (before === undefined || later === undefined) return null;
  return changesPerSecond({ ...before, atMs: before.uptimeMs }, { ...later, atMs: later.uptimeMs });
}
