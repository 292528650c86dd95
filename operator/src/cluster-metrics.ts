/**
 * Metrics from the status of each cluster, for dashboards and for alerts that must work without the cluster's
 * pods.
 */
import { Gauge, type Registry } from 'prom-client';
import type { ClusterSummary } from './controller/cluster-summary.ts';
import { CONDITION_TYPES } from './resource/status/conditions.ts';

const CLUSTER_LABELS = ['namespace', 'name'] as const;

/** Updated at each scrape, so that deleted clusters disappear. */
export function registerClusterMetrics(registry: Registry, clusters: () => readonly ClusterSummary[]): void {
  const gauge = (
    name: string,
    help: string,
    labels: readonly string[],
    show: (gauge: Gauge, cluster: ClusterSummary) => void,
  ): void => {
    const made: Gauge = new Gauge({
      name: `paxoskv_operator_cluster_${name}`,
      help,
      labelNames: [...CLUSTER_LABELS, ...labels],
      registers: [registry],
      collect() {
        made.reset();
        for (const cluster of clusters()) show(made, cluster);
      },
    });
  };
  gauge(
    'condition',
    "A condition of a cluster's status: 1 true, 0 false, -1 unknown or not requested",
    ['type'],
    (made, { namespace, name, conditions }) => {
      for (const type of CONDITION_TYPES)
        made.set({ namespace, name, type }, conditions[type] === undefined ? -1 : Number(conditions[type]));
    },
  );
  gauge('replicas_wanted', 'Replicas in the spec', [], (made, cluster) => {
    const { namespace, name, replicasWanted } = cluster;
    if (replicasWanted !== undefined) made.set({ namespace, name }, replicasWanted);
  });
  gauge('replicas_ready', 'Ready pods in a cluster', [], (made, cluster) => {
    const { namespace, name, replicasReady } = cluster;
    made.set({ namespace, name }, replicasReady);
  });
  gauge(
    'asks_for_monitor',
    '1 if the spec requests a ServiceMonitor or a PodMonitor for the replicas',
    [],
    (made, cluster) => {
      const { namespace, name, asksForMonitor } = cluster;
      if (asksForMonitor !== undefined) made.set({ namespace, name }, Number(asksForMonitor));
    },
  );
  gauge(
    'archiver_up',
    '1 when the archiver responds to the operator; absent if no archiver should be running',
    [],
    (made, cluster) => {
      const { namespace, name, archiverUp } = cluster;
      if (archiverUp !== undefined) made.set({ namespace, name }, Number(archiverUp));
    },
  );
  gauge(
    'gateway_missing',
    '1 for each of up to 10 nodes that have had no ready gateway for a minute',
    // Prometheus often adds a label named node, which is that of the operator.
    ['gateway_node', 'reason'],
    (made, { namespace, name, missingGateways = [] }) => {
      for (const { node, reason } of missingGateways)
        made.set({ namespace, name, gateway_node: node, reason }, 1);
    },
  );
  gauge('has_leader', '1 when the operator knows which replica is the leader', [], (made, cluster) => {
    const { namespace, name, hasLeader } = cluster;
    made.set({ namespace, name }, Number(hasLeader));
  });
}
