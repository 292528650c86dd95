import { CLUSTER_LABELS, ofReplica, REPLICA_LABELS, testAlerts } from './testing/alert-case.ts';

const still = { perMinute: 0 };
const rate = (perMinute: number) => ({ is: { perMinute } });

const cut = {
  name: 'PaxosKVClientsCut',
  summary: 'Clients of demo-0 of shop/demo-peers exceed a limit',
};

testAlerts('clients', [
  {
    name: 'PaxosKVUnknownOutcomes',
    series: [
      { series: ofReplica(0, 'paxoskv_unknown_outcomes_total'), well: still, fault: rate(1) },
      { series: ofReplica(1, 'paxoskv_unknown_outcomes_total'), well: still, fault: rate(1) },
    ],
    labels: CLUSTER_LABELS,
    summary: 'Clients of shop/demo-peers do not know the outcome of their writes',
    description:
      '30 commands in 15 minutes ended with an unknown outcome: they may or may not have taken effect. This typically happens when the cluster makes no progress while a write is pending. Investigate if it continues.',
  },
  ...['unread-answers', 'slow-subscriber', 'missed-messages'].map((reason) => ({
    name: cut.name,
    summary: cut.summary,
    series: [
      {
        series: ofReplica(0, 'paxoskv_clients_closed_total', `reason="${reason}"`),
        well: still,
        fault: rate(1),
        below: rate(0.5),
      },
      // Not a limit.
      {
        series: ofReplica(0, 'paxoskv_clients_closed_total', 'reason="password-revoked"'),
        well: still,
        fault: rate(9),
        below: rate(9),
      },
    ],
    labels: { ...REPLICA_LABELS, reason },
    description: `15 times in 15 minutes, the replica closed a connection or refused a request because of the limit "${reason}".`,
  })),
  {
    ...cut,
    series: [
      {
        series: ofReplica(0, 'paxoskv_http_busy_total', 'limit="bodies"'),
        well: still,
        fault: rate(1),
        below: rate(0.5),
      },
    ],
    labels: { ...REPLICA_LABELS, reason: 'http-bodies' },
    description:
      '15 times in 15 minutes, the replica closed a connection or refused a request because of the limit "http-bodies".',
  },
  {
    name: 'PaxosKVSlowWatchers',
    series: [
      {
        series: ofReplica(0, 'paxoskv_watches_ended_total', 'reason="slow"'),
        well: still,
        fault: rate(0.4),
        below: rate(0.19),
      },
    ],
    labels: REPLICA_LABELS,
    summary: 'Watch clients of demo-0 of shop/demo-peers read too slowly',
    description:
      'The replica has terminated 6 watches in 15 minutes, because their clients read changes more slowly than the data changes.',
  },
]);
