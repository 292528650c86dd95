/** What the reconcile of one shard needs to know about the others. */
import { SHARD_LABEL, SHARD_OF_LABEL } from '../../desired/labels.ts';
import { isSharded, rootName, shardLabels, shardsSelector } from '../../desired/shard-labels.ts';
import { POD } from '../../kube/builtin-kinds.ts';
import { SERVED_VERSION, type UpgradeEvidence } from '../../plan/upgrade-hold.ts';
import type { PaxosCluster } from '../../resource/paxos-cluster.ts';
import { shardName } from '../../resource/spec/shards.ts';
import type { ShardsStatus } from '../../resource/status/shards.ts';
import type { PaxosClusterStatus } from '../../resource/status/status.ts';
import { type CachedObjects, type LooseObject, PAXOS_CLUSTER } from '../cluster-objects.ts';

interface Sibling {
  readonly name: string;
  readonly generation: number | undefined;
  readonly isHibernated: boolean;
  readonly status: PaxosClusterStatus;
}

/** The `status.shards` of the cluster to which the shard belongs. */
export function shardsStatusFor(cached: CachedObjects, cluster: PaxosCluster): ShardsStatus | undefined {
  const root = cached.find(PAXOS_CLUSTER, { namespace: cluster.metadata.namespace, name: rootName(cluster) });
  return ((root?.['status'] ?? {}) as PaxosClusterStatus).shards;
}

/** The size of the volumes of the shard from which this one is being split. */
export function sourceVolumeSize(cached: CachedObjects, cluster: PaxosCluster): string | undefined {
  const { split } = cluster.spec.shardOf ?? {};
  if (split === undefined) return undefined;
  const name = shardName(rootName(cluster), split.source);
  const source = cached.find(PAXOS_CLUSTER, { namespace: cluster.metadata.namespace, name });
  return ((source?.['status'] ?? {}) as PaxosClusterStatus).storage?.size;
}

/** Whether the shard must leave its serving pods alone, because another one updates or a split runs. */
export function awaitsTurn(cached: CachedObjects, cluster: PaxosCluster): boolean {
  if (!isSharded(cluster)) return false;
  const shards = shardsStatusFor(cached, cluster);
  return shards !== undefined && shards.updating !== (cluster.spec.shardOf?.shard ?? 0);
}

/** The name of another shard that cannot rise to `spec.clusterVersion` yet, if there is one. */
export function shardBlockingUpgrade(cached: CachedObjects, cluster: PaxosCluster): string | undefined {
  const { clusterVersion } = cluster.spec;
  if (clusterVersion === undefined || !isSharded(cluster)) return undefined;
  return otherShards(cached, cluster).find(({ status, generation }) => {
    if ((status.clusterVersion ?? 0) >= clusterVersion) return false;
    const condition = status.conditions?.find(({ type }) => type === 'UpgradeFinished');
    const isCurrent = condition?.observedGeneration === generation;
    return !isCurrent || condition?.reason !== 'FinishingUpgrade';
  })?.name;
}

/** Only shard 0 asks, because it passes the image on to the others. */
export function lowShardOf(cached: CachedObjects, cluster: PaxosCluster): UpgradeEvidence['lowShard'] {
  if (!isSharded(cluster) || cluster.spec.shardOf !== undefined) return undefined;
  const low = otherShards(cached, cluster).find(
    ({ isHibernated, status: { readyReplicas = 0, clusterVersion = 0 } }) =>
      !isHibernated && readyReplicas > 0 && clusterVersion < SERVED_VERSION,
  );
  return low && { name: low.name, version: low.status.clusterVersion };
}

/** The other shards that own hash slots. */
function otherShards(cached: CachedObjects, cluster: PaxosCluster): Sibling[] {
  const { namespace, name: own } = cluster.metadata;
  const count = shardsStatusFor(cached, cluster)?.count ?? 0;
  return Array.from({ length: count }, (_, shard) => shardName(rootName(cluster), shard))
    .filter((name) => name !== own)
    .map((name) => {
      const resource = cached.find(PAXOS_CLUSTER, { namespace, name });
      const { hibernated = false } = (resource?.['spec'] ?? {}) as { hibernated?: boolean };
      return {
        name,
        isHibernated: hibernated,
        generation: resource?.metadata.generation,
        status: resource?.['status'] ?? {},
      };
    });
}

/** The replica pods of all shards, or none for an unsharded cluster. */
export function podsOfShards(cached: CachedObjects, cluster: PaxosCluster): LooseObject[] {
  if (!isSharded(cluster)) return [];
  return cached.select(POD, { namespace: cluster.metadata.namespace, labels: shardsSelector(cluster) });
}

/** A merge patch of a pod's metadata, or undefined if its labels are up to date. */
export function shardLabelPatch(
  cluster: Parameters<typeof shardLabels>[0],
  { metadata }: LooseObject,
): object | undefined {
  const wanted = shardLabels(cluster);
  const keys = [SHARD_OF_LABEL, SHARD_LABEL];
  if (keys.every((key) => metadata.labels?.[key] === wanted[key])) return undefined;
  return { labels: Object.fromEntries(keys.map((key) => [key, wanted[key] ?? null])) };
}
