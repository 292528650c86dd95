/** How the shards of one cluster are named and selected. */
import { SHARDS_MAX } from '../../../node/lib/sharding/layout.ts';
import { shardName } from '../resource/spec/shards.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import { COMPONENT_LABEL, SHARD_LABEL, SHARD_OF_LABEL } from './labels.ts';

interface Named {
  readonly metadata: { readonly name: string };
  readonly spec: Pick<PaxosClusterSpec, 'shards' | 'shardOf'>;
}

type Labels = Readonly<Record<string, string>>;

export function isSharded({ spec }: Pick<Named, 'spec'>): boolean {
  return spec.shards !== undefined || spec.shardOf !== undefined;
}

/** The name of the resource that the user has created. It owns the Secrets and the gateways. */
export function rootName({ metadata, spec }: Named): string {
  return spec.shardOf?.name ?? metadata.name;
}

/** The names of all shards that a cluster can have, indexed by their numbers. */
export function possibleShardNames(cluster: string): string[] {
  return Array.from({ length: SHARDS_MAX }, (_, shard) => shardName(cluster, shard));
}

/** An unsharded cluster has none. */
export function shardLabels(cluster: Named): Labels {
  if (!isSharded(cluster)) return {};
  return { [SHARD_OF_LABEL]: rootName(cluster), [SHARD_LABEL]: String(cluster.spec.shardOf?.shard ?? 0) };
}

/** The templates of shard 0 lack the labels, so that `spec.shards` restarts nothing. Its pods are patched. */
export function shardTemplateLabels(cluster: Named): Labels {
  return cluster.spec.shardOf === undefined ? {} : shardLabels(cluster);
}

/** Selects the replicas of all shards. */
export function shardsSelector(cluster: Named): Labels {
  return { [SHARD_OF_LABEL]: rootName(cluster), [COMPONENT_LABEL]: 'replica' };
}
