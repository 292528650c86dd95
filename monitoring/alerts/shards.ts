/** Shards and splits. Each shard has its own job, so the alerts for replicas already name a sick shard. */
import { HOT_CHANGES_PER_SECOND, HOT_FACTOR } from '../../node/lib/shard-status/hot-shard.ts';
import { type Alert, AT_LEADER, CLUSTER, PER_CLUSTER } from './alert.ts';

/** One thread executes all requests of a shard, so this share of a core is close to its limit. */
const HOT_CORES = 0.8;

const SHARD = `Shard {{ $labels.shard }} (${CLUSTER})`;

function perShard(expression: string): string {
  const labels = `on (${PER_CLUSTER}, instance) group_left (lineage, shard) paxoskv_replication_info{shard!=""}`;
  return `max by (${PER_CLUSTER}, lineage, shard) (${expression} * ${labels} ${AT_LEADER})`;
}

const CORES = perShard('rate(process_cpu_seconds_total[5m])');
const CHANGES = perShard('deriv(paxoskv_revision[5m])');
/** The rule of `hotShards`, solved for the shard's own rate. */
const HOT_RATE = `${HOT_FACTOR} * sum by (lineage) (${CHANGES}) / (count by (lineage) (${CHANGES}) + ${HOT_FACTOR - 1})`;
const HOT = `${CHANGES} >= ${HOT_CHANGES_PER_SECOND} > on (lineage) group_left () (${HOT_RATE})`;

const GIVEN = `(${perShard('paxoskv_split_given_hash_slots')} > 0)`;
const GIVEN_RANGE = `max by (${PER_CLUSTER}, slots) (paxoskv_split_given_info ${AT_LEADER})`;

export const SHARD_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVSplitStuck',
    severity: 'critical',
    for: '1m',
    expr: `${GIVEN} * on (${PER_CLUSTER}) group_left (slots) ${GIVEN_RANGE}`,
    summary: `${SHARD} cannot finish its split`,
    description:
      'It has stopped serving {{ $value }} hash slots{{ with $labels.slots }} ({{ . }}){{ end }}, and does not know whether the new shard has taken them over.',
  },
  {
    name: 'PaxosKVSplitSlow',
    severity: 'warning',
    for: '1h',
    // The range bridges the pauses between attempts that are aborted.
    expr: `${perShard('max_over_time(paxoskv_split_in_progress_seconds[15m])')} > 0`,
    summary: `${SHARD} has been splitting for a long time`,
    description:
      'The new shard does not start, or does not catch up. paxosctl shards status has the details.',
  },
  {
    name: 'PaxosKVShardNotJoined',
    severity: 'critical',
    for: '5m',
    expr: `${perShard('paxoskv_shard_needs_join')} > 0`,
    summary: `${SHARD} has not joined the other shards`,
    description:
      'It was restored or recovered, and serves no hash slot until all shards have confirmed which ones it owns.',
  },
  {
    name: 'PaxosKVShardHot',
    severity: 'warning',
    for: '30m',
    expr: `${CORES} > ${HOT_CORES} and ${HOT}`,
    summary: `${SHARD} is much busier than the others`,
    description:
      'Its leader uses {{ $value | humanizePercentage }} of a core. A few keys or hash tags probably get most of the writes.',
  },
];
