/** Findings about the other shards, about splits, and about the balance of the load. */
import { isFenced, type ReplicationStatus } from '../../../../lib/admin-api/replication.ts';
import { shardOf } from '../../../../lib/admin-api/shards.ts';
import { hotShards } from '../../../../lib/shard-status/hot-shard.ts';
import { rangeText } from '../../../../lib/sharding/ownership.ts';
import { slowedGatewaysOf, slowedRemedy, slowedText } from '../../../../lib/sharding/slowed-gateways.ts';
import type { ClusterView } from './cluster-view.ts';
import { groupedCount } from '../../../../lib/counted.ts';
import type { Finding, Level } from './finding.ts';
import type { ShardHealth, ShownShard } from './shard-meter.ts';

/** A handover normally takes less than a second, and an election in between a few seconds more. */
const GIVEN_MS_NOTABLE = 10_000;
/** The alert has the same threshold. */
const SPLIT_MS_NOTABLE = 3_600_000;
const GUIDE = 'operate/sharding.md';

const PROBLEMS: Partial<Record<ShardHealth, readonly [code: string, level: Level, predicate: string]>> = {
  unreachable: ['shard-unreachable', 'critical', 'is not reachable from this replica'],
  'no leader': ['shard-no-leader', 'critical', 'has no leader or no quorum'],
  'over quota': ['shard-over-quota', 'warning', 'has more data than its quota allows'],
  degraded: ['shard-degraded', 'warning', 'has a voter that is down'],
};

/** The shard of the replica that serves the page, or undefined if the cluster is not sharded. */
export function ownShard({ here: { replication } }: ClusterView): number | undefined {
  return shardOf(replication);
}

export function shardFindings(view: ClusterView): Finding[] {
  const { shards = [], leader, here } = view;
  const { replication } = leader?.status ?? here;
  const own = ownShard(view);
  if (replication === undefined || own === undefined) return [];
  if (isFenced(replication)) return [fenced(own)];
  if (replication.ownership?.needsJoin === true) return [notJoined(own)];
  return [
    // The other rules examine this replica's own shard in more detail.
    ...shards.filter(({ shard }) => shard !== own).flatMap(problemOf),
    ...ownTarget(replication),
    ...shards.flatMap(splitOf),
    ...hotShards(shards).map(hot),
    ...slowedPipelines(view),
  ];
}

function problemOf({ shard, slots, health, address }: ShownShard): Finding[] {
  if (health === 'not joined') return [notJoined(shard)];
  const problem = PROBLEMS[health];
  if (problem === undefined) return [];
  const [code, level, predicate] = problem;
  return [
    {
      code,
      level,
      subject: `shard ${shard}`,
      sentence: `Shard ${shard} ${predicate}.`,
      advice: `This affects the hash slots ${slots}${shard === 0 ? ' and all databases other than 0' : ''}. Check its replicas, such as ${address}, with their console or with paxosctl status.`,
      document: GUIDE,
    },
  ];
}

function notJoined(shard: number): Finding {
  return {
    code: 'shard-not-joined',
    level: 'critical',
    subject: `shard ${shard}`,
    sentence: `Shard ${shard} was restored or recovered, and serves no hash slot until it has joined the others.`,
    advice: 'Start all shards, and run paxosctl shards join. On Kubernetes, the operator joins them.',
    document: 'runbooks/PaxosKVShardNotJoined.md',
  };
}

function fenced(shard: number): Finding {
  return {
    ...notJoined(shard),
    sentence: `Shard ${shard} is fenced, because it was left out of a join, and another shard serves its hash slots.`,
    advice: 'paxosctl shards status explains how to choose the data to keep.',
  };
}

function ownTarget({ target, problem, declined, handover }: ReplicationStatus): Finding[] {
  if (target === null) return [];
  const hasFailed = declined >= target.number || handover?.phase === 'aborted';
  if (hasFailed || problem !== null)
    return [
      {
        code: 'split-stopped',
        level: 'warning',
        sentence: `The new shard ${target.shard} has stopped copying its source (${hasFailed ? 'cancelled' : problem?.cause}).`,
        advice: 'paxosctl shards status and the log of paxosctl follow have the details.',
        document: 'runbooks/PaxosKVSplitSlow.md',
      },
    ];
  return [
    {
      code: 'split-target',
      level: 'notice',
      sentence: `This replica belongs to the new shard ${target.shard}.`,
      advice: `It serves no keys until it has taken over the hash slots ${rangeText(target.slots)}.`,
      document: GUIDE,
    },
  ];
}

function splitOf({ shard, split }: ShownShard): Finding[] {
  if (split === null) return [];
  const { target, slots, ageMs, givenMs } = split;
  const subject = `shard ${shard}`;
  if (givenMs !== null && givenMs > GIVEN_MS_NOTABLE)
    return [
      {
        code: 'split-stuck',
        level: 'critical',
        subject,
        sentence: `Shard ${shard} has stopped serving the hash slots ${slots}, and does not know whether shard ${target} has taken them over.`,
        advice:
          'Check that both shards have a quorum, and reach the admin ports of each other. Do not delete the new shard.',
        document: 'runbooks/PaxosKVSplitStuck.md',
      },
    ];
  const sentence = `Shard ${shard} is splitting: the hash slots ${slots} are moving to the new shard ${target}.`;
  if (ageMs > SPLIT_MS_NOTABLE)
    return [
      {
        code: 'split-slow',
        level: 'warning',
        subject,
        sentence,
        advice: 'The split began over an hour ago. Check that the new shard is running and catching up.',
        document: 'runbooks/PaxosKVSplitSlow.md',
      },
    ];
  const advice = 'Requests for these hash slots wait briefly when the new shard takes them over.';
  return [{ code: 'splitting', level: 'notice', subject, sentence, advice, document: GUIDE }];
}

function slowedPipelines({ replicas }: ClusterView): Finding[] {
  const names = slowedGatewaysOf(replicas.flatMap(({ status }) => status ?? []));
  if (names.length === 0) return [];
  return [
    {
      code: 'pipelines-slowed',
      level: 'notice',
      sentence: slowedText(names),
      advice: slowedRemedy(),
      document: `${GUIDE}#choose-the-order-of-pipelines`,
    },
  ];
}

function hot({ shard, changesPerSecond }: ShownShard): Finding {
  return {
    code: 'shard-hot',
    level: 'notice',
    subject: `shard ${shard}`,
    sentence: `Shard ${shard} is much busier than the others, with ${groupedCount(changesPerSecond ?? 0, 'change')} per second.`,
    advice: 'If its requests are slow, divide the work between more keys or hash tags.',
    document: 'runbooks/PaxosKVShardHot.md',
  };
}
