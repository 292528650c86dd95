/**
 * Selectors for the series that the dashboard's variables choose. They use the labels that the operator's
 * monitors add to every series of a replica.
 */

/** The cluster's name. Not `cluster`: many Prometheus servers use that label for the Kubernetes cluster. */
export const CLUSTER_LABEL = 'paxoskv_dev_cluster';
/** The labels that identify a cluster. */
export const PER_CLUSTER = `namespace, ${CLUSTER_LABEL}`;
export const PER_POD = 'namespace, pod';

/** Needed for `up`, which Prometheus also records for a cluster's archiver and gateways. */
export const ONLY_REPLICAS = 'container!~"archiver|gateway"';

const CLUSTER = `namespace=~"$namespace", ${CLUSTER_LABEL}=~"$cluster"`;

/** Returns the selector of a metric, with an optional further matcher such as `role="voter"`. */
export type Select = (metric: string, matcher?: string) => string;

/**
 * All replicas of the selected clusters, whatever pods are selected: for metrics that only the leader counts,
 * and for a whole cluster.
 */
export const ofClusters: Select = (metric, matcher) => selector(metric, CLUSTER, matcher);

/** The operator names further shards after their cluster, which is shard 0. */
export const SHARD_SUFFIX = '-s[0-9]+';

/** The replicas of all shards of the selected clusters. */
export const ofShards: Select = (metric, matcher) =>
  selector(metric, `namespace=~"$namespace", ${CLUSTER_LABEL}=~"($cluster)(${SHARD_SUFFIX})?"`, matcher);

/** The selected pods. */
export const ofPods: Select = (metric, matcher) => selector(metric, `${CLUSTER}, pod=~"$pod"`, matcher);

/** The selected pods of the operator. */
export const ofOperator: Select = (metric, matcher) =>
  selector(metric, 'namespace=~"$namespace", pod=~"$pod"', matcher);

/** The operator's metrics of the selected clusters; their label for the cluster's name is `name`. */
export const ofStatuses: Select = (metric, matcher) =>
  selector(`paxoskv_operator_cluster_${metric}`, 'namespace=~"$namespace", name=~"$cluster"', matcher);

function selector(metric: string, chosen: string, matcher: string | undefined): string {
  return `${metric}{${matcher === undefined ? chosen : `${chosen}, ${matcher}`}}`;
}
