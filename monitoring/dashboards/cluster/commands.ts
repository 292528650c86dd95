/** Commands of the clients. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { POD_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { ofClusters, ofPods, PER_POD } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { orNone, quantile, rate, sum } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

export const commands: PanelRow = {
  title: 'Throughput',
  panels: [
    graph({
      title: 'Commands by name',
      shows: 'Commands per second on the selected pods. Names that begin with kv. are HTTP requests.',
      normal: 'The usual load of your clients at this time of day.',
      ifNot:
        'If a new command appears, find the client that was recently deployed. Note that `KEYS`, and `SCAN` with a pattern, read all keys. If the rate drops to 0 while clients are connected, see "Availability".',
      queries: [
        {
          expression: orNone(sum(rate(ofPods('paxoskv_commands_total')), 'command'), 'command', POD_RESPONDS),
          legend: '{{command}}',
        },
      ],
      unit: units.perSecond,
      width: 12,
      form: 'stacked',
    }),
    graph({
      title: 'Command latency by name, p99',
      shows: 'The 99th percentile of the latency of each command.',
      normal:
        'Reads take about one network round trip, and writes about one consensus round. Commands on many keys take longer.',
      ifNot:
        'If one command is slow, its requests are too large. If all commands are slow, see "Latency by phase".',
      queries: [
        {
          expression: orNone(
            quantile(0.99, ofPods, 'paxoskv_command_duration_seconds', 'command'),
            'command',
            POD_RESPONDS,
          ),
          legend: '{{command}}',
        },
      ],
      unit: units.seconds,
      thresholds: warnAbove(0.1, 1),
      width: 12,
    }),
    graph({
      title: 'Commands by pod',
      shows: 'Commands per second on each selected pod.',
      normal: 'Evenly spread behind a Service. Clients of the cluster port use only the leader.',
      ifNot:
        'If one follower receives all commands, it has to forward them all. Connect the clients to the leader, or spread them across the pods.',
      queries: [
        {
          expression: orNone(sum(rate(ofPods('paxoskv_commands_total')), PER_POD), 'pod', POD_RESPONDS),
          legend: '{{pod}}',
        },
      ],
      unit: units.perSecond,
      width: 8,
    }),
    graph({
      title: 'Applied commands and reads',
      shows:
        'Commands from the log that each selected pod applies, and linearizable reads that the leader confirms.',
      normal: 'Every pod applies the same commands at the same rate.',
      ifNot: 'A pod that applies fewer commands than the others is falling behind. See "Replication".',
      queries: [
        {
          expression: sum(rate(ofPods('paxoskv_applied_commands_total')), PER_POD),
          legend: '{{pod}} applied',
        },
        { expression: sum(rate(ofClusters('paxoskv_linearizable_reads_total'))), legend: 'reads' },
      ],
      unit: units.perSecond,
      width: 8,
    }),
    graph({
      title: 'Queues',
      shows: 'Writes and reads that are queued on each selected pod.',
      normal: 'About as many as the clients have in flight, and 0 when idle.',
      ifNot:
        'If the queues stay long, there is no leader, no quorum, or more load than the cluster can process. At 200,000 requests (docs/reference/limits.md), the pod stops reading new requests. Clients then wait, and no request is lost.',
      queries: [
        { expression: sum(ofPods('paxoskv_queue_depth'), `${PER_POD}, queue`), legend: '{{pod}} {{queue}}' },
      ],
      unit: units.count,
      thresholds: warnAbove(50_000, 150_000),
      width: 8,
    }),
  ],
};
