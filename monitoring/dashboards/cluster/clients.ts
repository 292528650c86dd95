/** Connections, refused clients and watches. */
import type { PanelRow } from '../panels/dashboard-layout.ts';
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
      normal: 'Constant: clients keep their connections.',
      ifNot:
        'A sawtooth: a client opens a connection for each request. A steady rise: a client does not close its connections. Each port accepts 10,000.',
      queries: [
        { expression: sum(ofPods('paxoskv_clients'), `${PER_POD}, door`), legend: '{{pod}} {{door}}' },
      ],
      unit: units.count,
      thresholds: warnAbove(8_000, 9_500),
      width: 8,
    }),
    graph({
      title: 'Closed or refused connections',
      shows: 'Connections that the selected pods closed or refused in each step, by reason.',
      normal: 'None.',
      ifNot:
        'too-many, memory, large-request, unread-answers, slow-subscriber: a client exceeds a limit (docs/reference/limits.md). missed-messages: the pod was behind or cut off. unauthenticated, password-revoked: a client uses a wrong or an old password.',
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
        'HTTP requests that got status 503 because of a limit, and requests with a wrong or missing password or token, in each step.',
      normal: 'None.',
      ifNot:
        "Limits: too many clients use this replica at once. Wrong passwords: the log has the client's address. The client has an old Secret, or it is an attack.",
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
      shows: 'Open watches at each selected pod.',
      normal: 'Constant.',
      ifNot: 'When a pod stops, its watches end, and clients open them again at the other pods.',
      queries: [{ expression: ofPods('paxoskv_watches'), legend: '{{pod}}' }],
      unit: units.count,
      width: 6,
    }),
    graph({
      title: 'Watch events',
      shows: 'Changes per second that each selected pod sends to watches, counted for each watch.',
      normal: 'The number of matching writes, times the number of watches for them.',
      ifNot:
        '0 despite watches and writes: the watches are for other keys, or the pod is behind; see "Lag by replica".',
      queries: [{ expression: rate(ofPods('paxoskv_watch_events_sent_total')), legend: '{{pod}}' }],
      unit: units.perSecond,
      width: 6,
    }),
    graph({
      title: 'Buffered watch events',
      shows: 'Bytes of changes that each selected pod buffers because clients have not read them yet.',
      normal: '0 or little.',
      ifNot:
        'A client reads too slowly. The pod will end its watch, and the client must resume from its last revision.',
      queries: [{ expression: ofPods('paxoskv_watch_queued_bytes'), legend: '{{pod}}' }],
      unit: units.bytes,
      thresholds: warnAbove(16 * 1024 * 1024),
      width: 6,
    }),
    graph({
      title: 'Ended watches',
      shows: 'Watches that the selected pods ended or refused in each step, by reason.',
      normal: 'closing, when a pod restarts.',
      ifNot:
        'slow: the client reads too slowly. compacted: the watch began at a revision that the history no longer has. too-many: a limit (docs/reference/limits.md).',
      queries: [
        {
          expression: orNone(sum(increase(ofPods('paxoskv_watches_ended_total')), 'reason'), 'reason'),
          legend: '{{reason}}',
        },
      ],
      unit: units.count,
      width: 6,
      form: 'bars',
    }),
  ],
};
