/** All shards of the cluster side by side. A cluster without shards has one line in each graph. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { CLUSTER_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofShards, PER_CLUSTER, PER_POD, SHARD_SUFFIX } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { max, onlyWhile, orNone, rate, sum } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

const legend = `{{${CLUSTER_LABEL}}}`;

const atLeaders = (expression: string): string =>
  max(onlyWhile(expression, `${ofShards('paxoskv_is_leader')} == 1`, PER_POD), PER_CLUSTER);

const HASH_SLOTS = atLeaders(ofShards('paxoskv_shard_hash_slots'));

/** The hash slots whose shard has a leader, for each whole cluster. */
export const SERVED_HASH_SLOTS: string = sum(
  `label_replace(label_join(${HASH_SLOTS}, "shard", "", "${CLUSTER_LABEL}"), "${CLUSTER_LABEL}", "$1", "shard", "(.+)${SHARD_SUFFIX}")`,
  PER_CLUSTER,
);

export const shards: PanelRow = {
  title: 'Shards',
  panels: [
    graph({
      title: 'Hash slots by shard',
      shows: 'The hash slots that each shard with a leader serves.',
      normal: '16,384 in total, or 0 without sharding.',
      ifNot: 'Select the missing shard as the cluster of this dashboard.',
      queries: [{ expression: HASH_SLOTS, legend }],
      unit: units.count,
      width: 12,
      form: 'stacked',
    }),
    graph({
      title: 'Commands by shard',
      shows: 'The commands that clients send to each shard.',
      normal: 'About equal.',
      ifNot: 'Look for a busy key or hash tag. More shards cannot divide its load.',
      queries: [{ expression: sum(rate(ofShards('paxoskv_commands_total')), PER_CLUSTER), legend }],
      unit: units.perSecond,
      width: 12,
      form: 'stacked',
    }),
    graph({
      title: 'Leader CPU by shard',
      shows: "The CPU time of each shard's leader, as a percentage of one core.",
      normal: 'Below 80%.',
      ifNot: 'If all shards are busy, raise `spec.shards`. If only one is, see "Commands by shard".',
      queries: [{ expression: atLeaders(rate(ofShards('process_cpu_seconds_total'))), legend }],
      unit: units.share,
      thresholds: warnAbove(0.8, 1),
      width: 12,
    }),
    graph({
      title: 'Data by shard',
      shows: 'The data size of each shard. During a split, two shards hold the same keys.',
      normal: 'About equal, except that the first shard also holds the databases other than 0.',
      ifNot: 'Look for large keys with `redis-cli --bigkeys`. Each shard has its own quota.',
      queries: [{ expression: atLeaders(ofShards('paxoskv_data_bytes')), legend }],
      unit: units.bytes,
      width: 12,
      form: 'stacked',
    }),
    graph({
      title: 'Split duration',
      shows: 'How long each shard has been splitting.',
      normal: '0, except after the number of shards was raised.',
      ifNot: '`paxosctl shards status` says what the split is waiting for.',
      queries: [{ expression: atLeaders(ofShards('paxoskv_split_in_progress_seconds')), legend }],
      unit: units.seconds,
      width: 12,
    }),
    graph({
      title: 'Requests that sharding refuses',
      shows: 'Requests that break a rule of sharding. A cluster without shards counts them, but serves them.',
      normal: 'With shards, none but divided and pipeline, which a gateway serves non-atomically or slowly.',
      ifNot: 'See docs/operate/sharding.md, "Check your applications".',
      queries: [
        {
          expression: orNone(
            sum(rate(ofShards('paxoskv_sharding_refusals_total')), 'reason'),
            'reason',
            CLUSTER_RESPONDS,
          ),
          legend: '{{reason}}',
        },
      ],
      unit: units.perSecond,
      width: 12,
      form: 'stacked',
    }),
  ],
};
