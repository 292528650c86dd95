/** The status of each PaxosCluster, as the operator reports it. */
import type { Alert } from './alert.ts';

const NAMED = 'PaxosCluster {{ $labels.namespace }}/{{ $labels.name }}';
const DESCRIBE = 'kubectl --namespace {{ $labels.namespace }} describe paxoscluster {{ $labels.name }}';

/** One value for each cluster, even while one operator pod takes over from another. */
function condition(type: string): string {
  return `max by (namespace, name) (paxoskv_operator_cluster_condition{type="${type}"})`;
}

/** Append this to expressions that would otherwise match a hibernated cluster, which has no pods. */
export const UNLESS_HIBERNATED = `unless on (namespace, name) ${condition('Hibernated')} == 1`;

const ASKS_FOR_MONITOR = 'max by (namespace, name) (paxoskv_operator_cluster_asks_for_monitor)';

/** Copies the cluster name of a replica's series to the label `name`, which the operator's series use. */
function named(series: string): string {
  return `label_replace(${series}, "name", "$1", "paxoskv_dev_cluster", "(.+)")`;
}

const SCRAPED = named('paxoskv_build_info');
const REPORTED_AS_FULL = named('ALERTS{alertname=~"PaxosKVQuotaReached|PaxosKVWritesStoppedByDisk"}');

export const CLUSTER_ALERTS: readonly Alert[] = [
  {
    name: 'PaxosKVQuorumUnavailable',
    severity: 'critical',
    for: '2m',
    expr: `${condition('QuorumAvailable')} == 0 and ${condition('Bootstrapped')} == 1 ${UNLESS_HIBERNATED}`,
    summary: `${NAMED} has no quorum: reads and writes fail`,
    description: `The operator reports the condition QuorumAvailable as False. It does not repair this automatically, because that could lose writes. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVClusterNotWritable',
    severity: 'critical',
    for: '5m',
    // This covers the causes that have no alert of their own.
    expr: `${condition('Writable')} == 0 and ${condition('QuorumAvailable')} == 1 unless on (namespace, name) ${REPORTED_AS_FULL}`,
    summary: `${NAMED} refuses writes that add data`,
    description: `The condition Writable is False: a database has reached its own quota, a replica is low on memory, or the cluster is full. Reads and deletes still work. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVClusterDegraded',
    severity: 'warning',
    for: '15m',
    expr: `${condition('Degraded')} == 1`,
    summary: `${NAMED} is degraded`,
    description: `The condition Degraded has been True for 15 minutes: a voter is missing, or there is a problem that you must solve. The condition Available says whether the cluster serves clients. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVQuorumOnOneNode',
    severity: 'warning',
    // By default, the operator starts to move a replica after 10 minutes.
    for: '30m',
    expr: `${condition('MembersSpread')} == 0`,
    summary: `${NAMED} has a quorum of its replicas on one node or in one zone`,
    description: `The condition MembersSpread is False: the cluster stops if that node or zone fails. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVSpecInvalid',
    severity: 'warning',
    for: '5m',
    expr: `${condition('SpecValid')} == 0`,
    summary: `${NAMED} has an invalid spec`,
    description: `The condition SpecValid is False. The operator does not update or repair this cluster until you correct the spec. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVReplicasMissing',
    severity: 'warning',
    for: '15m',
    expr: `max by (namespace, name) (paxoskv_operator_cluster_replicas_wanted) - max by (namespace, name) (paxoskv_operator_cluster_replicas_ready) > 0 ${UNLESS_HIBERNATED}`,
    summary: `${NAMED} has fewer ready replicas than its spec requests`,
    description: `Replicas that have not been ready for 15 minutes: {{ $value }}. Run: ${DESCRIBE}`,
  },
  {
    name: 'PaxosKVClusterNotScraped',
    severity: 'warning',
    for: '10m',
    expr: `(max by (namespace, name) (paxoskv_operator_cluster_replicas_ready) > 0 and ${ASKS_FOR_MONITOR} == 1) unless on (namespace, name) ${SCRAPED}`,
    summary: `Prometheus does not scrape the replicas of ${NAMED}`,
    description:
      'The operator reports {{ $value }} ready replicas, and the spec requests a monitor, but Prometheus has received no metrics from these replicas for 10 minutes. Alerts about them either cannot fire or wrongly report them as lost.',
  },
];
