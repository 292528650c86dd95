/** Connections, refused clients and watches. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
import { POD_RESPONDS } from '../panels/evidence.ts';
import { graph } from '../panels/graph.ts';
import { ofPods, PER_POD } from '../panels/label-selectors.ts';
import { units } from '../panels/panel.ts';
import { increase, orNone, rate, sum } from '../panels/promql.ts';
import { warnAbove, warnIfAny } from '../panels/thresholds.ts';

export const clients: PanelRow = {
  title: 'Clients and watches',
  panels: [
    graph({
      title: 'Connections',
      shows: 'Open connections of each selected pod, by port.',
      normal: 'Constant, because clients keep their connections open.',
      ifNot:
        'A sawtooth means that a client opens a connection for each request. A steady rise means that a client leaks connections. Each port accepts 10,000 connections.',
      queries: [
        { expression: sum(ofPods('paxoskv_clients'), `${PER_POD}, door`), legend: '{{pod}} {{door}}' },
      ],
      unit: units.count,
      thresholds: warnAbove(8_000, 9_500),
      width: 8,
    }),
    graph({
      title: 'Closed or refused connections',
      shows: 'Connections that the selected pods closed or refused per interval, by reason.',
      normal: 'None.',
      ifNot:
        'The reasons `too-many`, `memory`, `large-request`, `unread-answers` and `slow-subscriber` mean that a client exceeded a limit (docs/reference/limits.md). `missed-messages` means that the pod was lagging or disconnected. `unauthenticated` and `password-revoked` mean that a client used a wrong or outdated password.',
      queries: [
        { expression: sum(increase(ofPods('paxoskv_clients_closed_total')), 'reason'), legend: '{{reason}}' },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Refused requests',
      shows:
        'HTTP requests that got status 503 because of a limit, and requests with a wrong or missing password or token per interval.',
      normal: 'None.',
      ifNot:
        "If requests hit a limit, too many clients are using this replica at once. For wrong passwords, find the client's address in the log. Either the client has an outdated Secret, or someone is guessing passwords.",
      queries: [
        {
          expression: sum(increase(ofPods('paxoskv_http_busy_total')), 'limit'),
          legend: 'HTTP limit: {{limit}}',
        },
        { expression: sum(increase(ofPods('paxoskv_access_refused_total'))), legend: 'wrong password' },
      ],
      unit: units.count,
      thresholds: warnIfAny(),
      width: 8,
      form: 'bars',
    }),
    graph({
      title: 'Watches',
      shows: 'Open watches on each selected pod.',
      normal: 'Constant.',
      ifNot: 'When a pod stops, its watches are closed, and clients reopen them on the other pods.',
      queries: [{ expression: ofPods('paxoskv_watches'), legend: '{{pod}}' }],
      unit: units.count,
      width: 6,
    }),
    graph({
      title: 'Watch events',
      shows: 'Changes per second that each selected pod sends to watches, counted for each watch.',
      normal: 'The number of writes, multiplied by the number of watches that match them.',
      ifNot:
        'If this is 0 despite watches and writes, the watches cover other keys, or the pod is lagging. See "Lag by replica".',
      queries: [{ expression: rate(ofPods('paxoskv_watch_events_sent_total')), legend: '{{pod}}' }],
      unit: units.perSecond,
      width: 6,
    }),
    graph({
      title: 'Buffered watch events',
      shows: 'Bytes of changes that each selected pod buffers because clients have not read them yet.',
      normal: '0 or little.',
      ifNot:
        'A client is reading too slowly. The pod will terminate its watch, and the client must resume from its last revision.',
      queries: [{ expression: ofPods('paxoskv_watch_queued_bytes'), legend: '{{pod}}' }],
      unit: units.bytes,
      thresholds: warnAbove(16 * 1024 * 1024),
      width: 6,
    }),
    graph({
      title: 'Ended watches',
      shows: 'Watches that the selected pods terminated or rejected per interval, by reason.',
      normal: 'Only `closing`, when a pod restarts.',
      ifNot:
        '`slow` means that the client reads too slowly. `compacted` means that the watch started at a revision that is no longer in the history. `too-many` means that a limit was reached (docs/reference/limits.md).',
      queries: [
        {
          expression: orNone(
            sum(increase(ofPods('paxoskv_watches_ended_total')), 'reason'),
            'reason',
            POD_RESPONDS,
          ),
          legend: '{{reason}}',
        },
      ],
      unit: units.count,
      width: 6,
      form: 'bars',
    }),
  ],
};
