/** Explains why a cluster must be upgraded before it can use a feature. */

/** The first cluster version with gateways, standby clusters and shards. */
const CLUSTER_VERSION_MIN = 5;

/** Returns undefined if the version is high enough. */
export function whyVersionTooLow(
  feature: 'gateways' | 'shards' | 'switchovers',
  version: number,
): string | undefined {
  if (version >= CLUSTER_VERSION_MIN) return undefined;
  return `${feature} need cluster version ${CLUSTER_VERSION_MIN}, but the cluster has version ${version}: upgrade spec.image to release 0.4.0 or later, and remove spec.engine.maxClusterVersion`;
}
