/** What the gateways report. There can be one on every node, so no panel has a line for each. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { ofClusters, type Select } from '../panels/label-selectors.ts';
import { type Query, units } from '../panels/panel.ts';
import { increase, max, rate, sum } from '../panels/promql.ts';
import { warnAbove } from '../panels/thresholds.ts';

const ofGateways: Select = (metric, matcher) => ofClusters(`paxoskv_gateway_${metric}`, matcher);
const byReason = (counter: string): Query => ({
  expression: sum(increase(counter), 'reason'),
  legend: '{{reason}}',
});

export const gateways: PanelRow = {
  title: 'Gateways',
  panels: [
    graph({
      title: 'Available gateways',
      shows: 'Gateways that respond, and those that also reach a primary with a quorum.',
      normal: 'Both lines are equal. There is no data if the cluster has no gateways.',
      ifNot: "Check the cluster's status, and then the `GatewaysReady` condition and the gateways' logs.",
      queries: [
        { expression: sum(ofGateways('available')), legend: 'available' },
        { expression: `count(${ofGateways('available')})`, legend: 'responding' },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Gateway connections',
      shows: 'Open connections of applications, and those that wait for a quorum.',
      normal: 'Connections wait only during an election.',
      ifNot: 'Waiting connections close after the quorum timeout. See "Available gateways".',
      queries: [
        { expression: sum(ofGateways('connections')), legend: 'open' },
        { expression: sum(ofGateways('waiting_connections')), legend: 'waiting' },
      ],
      unit: units.count,
      width: 8,
    }),
    graph({
      title: 'Moved connections',
      shows: 'Connections that moved to another replica, by reason per interval.',
      normal: 'None, except when a gateway starts, a replica stops or lags, or the leader changes.',
      ifNot: 'Repeated failures without a restart indicate an overloaded node or packet loss.',
      queries: [byReason(ofGateways('moves_total'))],
      unit: units.count,
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Connections closed by gateways',
      shows: 'Connections that the application did not close itself, by reason per interval.',
      normal: '`shutdown` during an update, and `replica` after `QUIT` or `CLIENT KILL`.',
      ifNot: "Applications may not know the outcome of their last requests. Read the gateways' logs.",
      queries: [byReason(ofGateways('closed_connections_total', 'reason!="application"'))],
      unit: units.count,
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Gateway buffers',
      shows: 'Buffered requests and replies of the fullest gateway, as a percentage of its limit.',
      normal: 'Close to 0.',
      ifNot: 'Look for applications that do not read their replies, or raise `spec.gateway.resources`.',
      queries: [
        {
          expression: max(`${ofGateways('buffered_bytes')} / ${ofGateways('buffer_limit_bytes')}`),
          legend: 'fullest',
        },
      ],
      unit: units.share,
      thresholds: warnAbove(0.7, 0.9),
      width: 8,
    }),
    graph({
      title: 'Gateway CPU',
      shows: 'CPU usage of the busiest gateway, as a percentage of one core.',
      normal: 'Below 70%.',
      ifNot: 'A gateway uses one core. Spread the applications over more nodes, or give them sidecars.',
      queries: [{ expression: max(rate(ofGateways('cpu_seconds_total'))), legend: 'busiest' }],
      unit: units.share,
      thresholds: warnAbove(0.7, 0.9),
      width: 8,
    }),
  ],
};
