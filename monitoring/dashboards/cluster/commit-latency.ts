/** The phases of a command, from its arrival to its reply. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { type Graph, graph } from '../panels/graph.ts';
import { heatMap } from '../panels/heat-map.ts';
import { ofClusters, ofPods, type Select } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { buckets, mean, quantile, rate, sum } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

/**
 * The phases of a write, in order. Only the leader measures rounds, so these queries ignore the pod filter.
 */
const PHASES: readonly { readonly legend: string; readonly histogram: string; readonly select: Select }[] = [
  {
    legend: 'durable: log synced',
    histogram: 'paxoskv_log_fsync_duration_seconds',
    select: ofPods,
  },
  {
    legend: 'chosen: accepted by a quorum',
    histogram: 'paxoskv_round_duration_seconds',
    select: ofClusters,
  },
  { legend: 'applied: one slot', histogram: 'paxoskv_apply_duration_seconds', select: ofPods },
  { legend: 'read round', histogram: 'paxoskv_read_round_duration_seconds', select: ofClusters },
  { legend: 'answered: total', histogram: 'paxoskv_command_duration_seconds', select: ofPods },
];

function phases(share: number): Graph['queries'] {
  return PHASES.map(({ legend, histogram, select }) => ({
    expression: quantile(share, select, histogram),
    legend,
  }));
}

export const commitLatency: PanelRow = {
  title: 'Latency by phase',
  panels: [
    heatMap({
      title: 'Round latency',
      shows:
        'Distribution of the time from the proposal of a slot until a quorum has accepted it, measured by the leader.',
      normal: 'One narrow band at about one disk sync plus one round trip.',
      ifNot:
        'A second, higher band means that some disk syncs are slow on the leader or on the followers that complete the quorum. See "Log syncs". A band that rises with the load points to the CPU. A gap means that there were no writes or no leader.',
      expression: buckets(ofClusters, 'paxoskv_round_duration_seconds'),
      unit: units.seconds,
      width: 12,
    }),
    heatMap({
      title: 'Command latency',
      shows: "Distribution of the time from a command's arrival at a selected pod to its reply.",
      normal:
        'Writes form a band slightly above "Round latency", and reads form a band at about one network round trip.',
      ifNot:
        'If this is far above "Round latency", commands are waiting in "Queues" or for the event loop ("Event loop delay").',
      expression: buckets(ofPods, 'paxoskv_command_duration_seconds'),
      unit: units.seconds,
      width: 12,
    }),
    graph({
      title: 'Phases, median',
      shows:
        "Latency of each phase. `durable` is the time to sync a batch to this pod's log, `chosen` the time until a quorum has accepted a slot, and `applied` the time to apply it. `read round` is the time for a quorum to confirm the leader. `answered` is the total time from request to reply.",
      normal:
        '`chosen` is slightly above `durable`, `answered` is slightly above `chosen`, and `applied` is far below 1 ms.',
      ifNot:
        "If `durable` is high, the disk is slow. If only `chosen` is high, check the network and the other replicas' disks. If `applied` is high, look for large transactions or values. If only `answered` is high, there are too many clients for one CPU core.",
      queries: phases(0.5),
      unit: units.seconds,
      width: 12,
    }),
    graph({
      title: 'Phases, p99',
      shows: 'The same phases at the 99th percentile.',
      normal: 'Two to five times the median.',
      ifNot: 'The first phase that rises is the cause. Later phases rise with it.',
      queries: phases(0.99),
      unit: units.seconds,
      thresholds: warnAbove(0.1, 1),
      width: 12,
    }),
    graph({
      title: 'Commands per slot',
      shows: 'Mean number of commands that the leader puts into one slot.',
      normal: '1 with one client, tens or hundreds with many clients. Larger batches raise the throughput.',
      ifNot:
        'A value of 1 despite many clients means that each command waits for its own round. Clients should use pipelining or a connection pool.',
      queries: [{ expression: mean(ofClusters, 'paxoskv_round_commands'), legend: 'commands' }],
      unit: units.count,
      width: 12,
    }),
    graph({
      title: 'Rounds per second',
      shows: 'Rounds per second, for writes (slots) and for reads.',
      normal: 'It rises with the load and then levels off, while each round carries more commands.',
      ifNot: '0 while clients wait: check "Leader" and "Spare voters".',
      queries: [
        {
          expression: sum(rate(ofClusters('paxoskv_round_duration_seconds_count'))),
          legend: 'writes',
        },
        {
          expression: sum(rate(ofClusters('paxoskv_read_round_duration_seconds_count'))),
          legend: 'reads',
        },
      ],
      unit: units.perSecond,
      width: 12,
    }),
  ],
};
