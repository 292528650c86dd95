/** The state of the replicas, and what became of commands. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { graph } from '../panels/graph.ts';
import { CLUSTER_LABEL, ofClusters, ofPods, PER_POD, NO_ARCHIVER } from '../panels/label-selectors.ts';
import { type Query, units } from '../panels/panel.ts';
import { orNone, rate, sum } from '../panels/promql.ts';
import { CRITICAL, NEUTRAL, OK, warnBelow, warnIfAny, WARNING } from '../panels/thresholds.ts';
import { timeline } from '../panels/timeline.ts';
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
    timeline({
      title: 'Replicas',
      shows: 'The state of each selected pod.',
      normal:
        'One leader and otherwise followers. A rolling restart shows one short gap for each pod, the leader last.',
      ifNot:
        "No response: the process is down, or Prometheus can't reach its port 9379. Run `kubectl get pods` and `kubectl logs --previous`. Not ready: `kubectl exec POD -- paxosctl status` shows the reason. A replica that catches up becomes ready without help.",
      query: {
        expression: `1 + ${ofPods('paxoskv_is_ready')} + ${ofPods('paxoskv_is_leader')} or on(namespace, pod) 0 * ${ofPods('up', NO_ARCHIVER)}`,
        legend: '{{pod}}',
      },
      valueTexts: [
        { value: 0, text: 'no response', color: CRITICAL },
        { value: 1, text: 'not ready', color: WARNING },
        { value: 2, text: 'follower', color: OK },
        { value: 3, text: 'leader', color: NEUTRAL },
      ],
      width: 12,
    }),
    graph({
      title: 'Spare voters over time',
      shows: 'How many more voters each cluster can lose before it loses its quorum.',
      normal: 'Constant: 1 with three replicas, 2 with five.',
      ifNot:
        'A dip to 0: one replica was away; "Replicas" shows which. Below 0, or no value: the cluster had lost its quorum.',
      queries: [{ expression: spareVoters(), legend: `{{${CLUSTER_LABEL}}}` }],
      unit: units.count,
      thresholds: warnBelow(0, 1),
      width: 6,
    }),
    graph({
      title: 'Links down',
      shows: 'Number of peers that a pod is not connected to in both directions.',
      normal: '0.',
      ifNot:
        'The peer is down, or the network between the pods is: compare "Replicas". If all replicas are up, check network policies for port 7379, certificates and "Refused links".',
      queries: [
        {
          expression: `${sum(`1 - ${ofPods('paxoskv_peer_connected')}`, PER_POD)} or ${sum(`0 * ${ofPods('paxoskv_is_ready')}`, PER_POD)}`,
          legend: '{{pod}}',
        },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 6,
    }),
    graph({
      title: 'Commands by outcome',
      shows:
        'Commands per second at the selected pods. client error: for example a wrong type. not done: refused, safe to retry. unknown: the cluster may have executed the command.',
      normal:
        'ok, and client error if clients send such commands. The others are 0, except for the second of an election.',
      ifNot:
        'not done: there is no leader, no quorum or no space (disk, quota), or too many requests are queued. unknown: the leader failed during a command. Clients that must know the outcome use sessions (docs/concepts/exactly-once.md).',
      queries: OUTCOMES.map(([outcome, legend]): Query => {
        const counted = sum(rate(ofPods('paxoskv_commands_total', `outcome="${outcome}"`)));
        return { expression: `${counted} or on() vector(0)`, legend };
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
        'One command: it exceeds a limit (docs/reference/limits.md). All commands: check the leader, the quorum and the disk.',
      queries: [
        {
          expression: orNone(
            `${sum(rate(ofPods('paxoskv_commands_total', 'outcome=~"not-done|unknown"')), 'command, outcome')} > 0`,
            'command',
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
        "Fewer for a second: an election. Fewer for longer: those replicas can't reach the leader. 0: there is no leader, and reads and writes fail.",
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
