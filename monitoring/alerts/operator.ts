/** The operator. Clusters serve clients without it, but are not healed, scaled or updated. */
import type { Alert } from './alert.ts';

/**
 * Only our operator exports this metric, on all pods. It distinguishes our operator from others, whose
 * metrics have the same names.
 */
const OURS = 'paxoskv_operator_informer_age_seconds';
/** The operator ran within the last day. After a day, its removal counts as intended. */
const GONE = `count by (namespace, job) (last_over_time(${OURS}[1d])) unless count by (namespace, job) (${OURS})`;
const LEADERS = `sum by (namespace, job) (leader_election_master_status and on (namespace, job, instance) ${OURS})`;
const OPERATOR = 'The operator {{ $labels.namespace }}/{{ $labels.job }}';

export const OPERATOR_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVOperatorDown',
    severity: 'warning',
    for: '10m',
    expr: `(${GONE}) or (absent(${OURS}) unless on () (${GONE}))`,
    summary: 'No PaxosKV operator responds{{ with $labels.namespace }} in {{ . }}{{ end }}',
    description:
      'Prometheus has received no metrics from the operator for 10 minutes. The clusters keep serving, but they are not repaired, scaled or updated.',
  },
  {
    name: 'PaxosKVOperatorNoLeader',
    severity: 'warning',
    for: '5m',
    expr: `count by (namespace, job) (count by (namespace, job, instance) (${OURS})) unless on (namespace, job) (${LEADERS} > 0)`,
    summary: `${OPERATOR} has no leader`,
    description:
      'Running pods: {{ $value }}. None of them holds the lease, so no operator manages the clusters.',
  },
  {
    name: 'PaxosKVOperatorDeaf',
    severity: 'warning',
    for: '5m',
    // Only the active pod acts on what it watches.
    expr: `max by (namespace, job, pod, resource) (${OURS} > 600 and on (namespace, job, instance) (leader_election_master_status == 1))`,
    summary: `${OPERATOR} gets no updates from the API server`,
    description:
      '{{ $labels.pod }} has received no data about {{ $labels.resource }} for {{ $value | humanizeDuration }}. It acts on stale information, or does not act at all.',
  },
  {
    name: 'PaxosKVReconcileFailing',
    severity: 'warning',
    for: '10m',
    expr: 'sum by (namespace, job, controller) (increase(controller_runtime_reconcile_errors_total{controller="paxoscluster"}[5m])) > 3',
    summary: `${OPERATOR} fails to reconcile`,
    description: `{{ $value | printf "%.0f" }} reconciles have failed in 5 minutes. The operator's log names the cluster and the cause.`,
  },
  {
    name: 'PaxosKVReconcileStuck',
    severity: 'warning',
    for: '5m',
    expr: 'max by (namespace, job, name) (workqueue_longest_running_processor_seconds{name="paxoscluster"}) > 120',
    summary: `${OPERATOR} is stuck`,
    description:
      'A reconcile has been running for {{ $value | humanizeDuration }}. It should take a few seconds.',
  },
  {
    name: 'PaxosKVOperatorQueueGrows',
    severity: 'warning',
    for: '15m',
    expr: 'max by (namespace, job, name) (workqueue_depth{name="paxoscluster"}) > 10',
    summary: `${OPERATOR} cannot keep up`,
    description: '{{ $value }} clusters are waiting for a worker, and the backlog has lasted for 15 minutes.',
  },
];
