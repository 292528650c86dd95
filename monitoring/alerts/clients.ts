/** Errors that clients see. */
import { type Alert, CLUSTER, REPLICA } from './alert.ts';

/** Connections that the replica closed, and HTTP requests that it refused, because of a limit. */
const CLOSED =
  'sum by (namespace, job, paxoskv_dev_cluster, pod, instance, reason) (increase(paxoskv_clients_closed_total{reason=~"too-many|memory|large-request|unread-answers|slow-subscriber|missed-messages"}[15m]))';
const BUSY =
  'sum by (namespace, job, paxoskv_dev_cluster, pod, instance, reason) (label_replace(increase(paxoskv_http_busy_total[15m]), "reason", "http-$1", "limit", "(.*)"))';

export const CLIENT_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVUnknownOutcomes',
    severity: 'warning',
    for: '0m',
    expr: 'sum by (namespace, job, paxoskv_dev_cluster) (increase(paxoskv_unknown_outcomes_total[15m])) > 0',
    summary: `Clients of ${CLUSTER} do not know the outcome of their writes`,
    description:
      '{{ $value | printf "%.0f" }} commands in 15 minutes ended with an unknown outcome: they may or may not have taken effect. This typically happens when the cluster makes no progress while a write is pending. Investigate if it continues.',
  },
  {
    name: 'PaxosKVClientsCut',
    severity: 'warning',
    for: '0m',
    expr: `(${CLOSED} or ${BUSY}) > 10`,
    summary: `Clients of ${REPLICA} exceed a limit`,
    description:
      '{{ $value | printf "%.0f" }} times in 15 minutes, the replica closed a connection or refused a request because of the limit "{{ $labels.reason }}".',
  },
  {
    name: 'PaxosKVSlowWatchers',
    severity: 'warning',
    for: '0m',
    expr: 'sum by (namespace, job, paxoskv_dev_cluster, pod, instance) (increase(paxoskv_watches_ended_total{reason="slow"}[15m])) > 3',
    summary: `Watch clients of ${REPLICA} read too slowly`,
    description:
      'The replica has terminated {{ $value | printf "%.0f" }} watches in 15 minutes, because their clients read changes more slowly than the data changes.',
  },
];
