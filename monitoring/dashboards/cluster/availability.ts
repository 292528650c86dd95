/** The state of the replicas, and the outcomes of commands. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { POD_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, ofPods, PER_POD } from '../panels/label-selectors.ts';
import { type Query, units } from '../panels/panel.ts';
import { orNone, orZero, rate, sum } from '../panels/promql.ts';
import { warnBelow, warnIfAny } from '../panels/thresholds.ts';
import { spareVoters } from './shared-queries.ts';

/** Values of the label `outcome`, with their legends. */
const OUTCOMES: readonly (readonly [string, string])[] = [
  ['ok', 'ok'],
  ['error', 'client error'],
  ['not-done', 'not done'],
  ['unknown', 'unknown'],
];

export const availability: PanelRow = {
  title: 'Availability',
  panels: [
    graph({
      title: 'Spare voters over time',
      shows: 'How many more voters each cluster can lose before it loses its quorum.',
      normal: 'Constant: 1 with three replicas, 2 with five.',
      ifNot:
        'A dip to 0 means that a replica was unavailable, and "Replicas" shows which. A negative or missing value means that the cluster had lost its quorum.',
      queries: [{ expression: spareVoters(), legend: `{{${CLUSTER_LABEL}}}` }],
      unit: units.count,
      thresholds: warnBelow(0, 1),
      width: 12,
    }),
    graph({
      title: 'Links down',
      shows: 'Number of peers that a pod is not connected to in both directions.',
      normal: '0.',
      ifNot:
        'Either the peer or the network between the pods is down. Check "Replicas". If all replicas are up, check the network policies for port 7379, the certificates and "Refused links".',
      queries: [
        {
          expression: `${sum(`1 - ${ofPods('paxoskv_peer_connected')}`, PER_POD)} or ${sum(`0 * ${ofPods('paxoskv_is_ready')}`, PER_POD)}`,
          legend: '{{pod}}',
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 12,
    }),
    graph({
      title: 'Commands by outcome',
      shows:
        'Commands per second on the selected pods, by outcome. A `client error` is a mistake such as a wrong type. A command that is `not done` was rejected and is safe to retry. An `unknown` command may or may not have been executed.',
      normal:
        'Only `ok`, and `client error` if clients send invalid commands. The other outcomes are 0, except briefly during an election.',
      ifNot:
        'Commands are `not done` if there is no leader, quorum, disk space or quota left, or if too many requests are queued. The outcome is `unknown` if the cluster makes no progress while a write is pending. Clients that must know the outcome should use sessions (docs/concepts/exactly-once.md).',
      queries: OUTCOMES.map(([outcome, legend]): Query => {
        const counted = sum(rate(ofPods('paxoskv_commands_total', `outcome="${outcome}"`)));
        return { expression: orZero(counted, POD_RESPONDS), legend };
      }),
      unit: units.perSecond,
      width: 12,
      form: 'stacked',
    }),
    graph({
      title: 'Failed commands by name',
      shows: 'Commands per second that were refused (not-done) or whose outcome is unknown.',
      normal: 'None.',
      ifNot:
        'If only one command fails, it probably exceeds a limit (docs/reference/limits.md). If all commands fail, check the leader, the quorum and the disk.',
      queries: [
        {
          expression: orNone(
            `${sum(rate(ofPods('paxoskv_commands_total', 'outcome=~"not-done|unknown"')), 'command, outcome')} > 0`,
            'command',
            POD_RESPONDS,
          ),
          legend: '{{command}} {{outcome}}',
        },
      ],
      unit: units.perSecond,
      thresholds: warnIfAny(),
      width: 6,
    }),
    graph({
      title: 'Replicas that know a leader',
      shows: 'Number of replicas in each cluster that know the current leader.',
      normal: 'All replicas.',
      ifNot:
        'A brief dip is an election. If it lasts longer, some replicas cannot reach the leader. At 0, there is no leader, and reads and writes fail.',
      queries: [
        {
          expression: sum(ofClusters('paxoskv_has_leader'), `namespace, ${CLUSTER_LABEL}`),
          legend: `{{${CLUSTER_LABEL}}}`,
        },
      ],
      unit: units.count,
      width: 6,
    }),
  ],
};
