/**
 * Spreads the replicas over nodes and zones, unless the spec has its own constraints.
 *
 * The scheduler ignores a node that lacks the key of any spread constraint, so the only constraint is on the
 * hostname, and zones use anti-affinity. Both are preferences: a requirement would strand pods whose local
 * volumes share a node. Each outweighs the scheduler's preference for empty nodes.
 */
import type { V1PodSpec, V1TopologySpreadConstraint } from '@kubernetes/client-node';
import type { DesiredStateInput } from './desired-state-input.ts';
import { podSelector, SPARE_LABEL } from './labels.ts';
import type { Manifest } from './manifest.ts';
import { shardsSelector } from './shard-labels.ts';

type Pod = Manifest<V1PodSpec>;

export const HOSTNAME = 'kubernetes.io/hostname';
export const ZONE = 'topology.kubernetes.io/zone';

export function withSpreading({ metadata, spec, keepsEarlierPods }: DesiredStateInput, pod: Pod): Pod {
  if (pod.topologySpreadConstraints !== undefined) return pod;
  const labelSelector = {
    matchLabels: podSelector(metadata.name),
    // The spare leaves after a move to new volumes, so its node counts as free.
    ...(keepsEarlierPods !== true && {
      matchExpressions: [{ key: SPARE_LABEL, operator: 'DoesNotExist' }],
    }),
  };
  const given = spec.scheduling.topologySpreadConstraints;
  const topologySpreadConstraints = (given ?? [preference(HOSTNAME)]).map((constraint) => ({
    labelSelector,
    ...constraint,
  }));
  if (given !== undefined) return { ...pod, topologySpreadConstraints };
  const ofShards = {
    labelSelector: { matchLabels: shardsSelector({ metadata, spec }) },
    topologyKey: HOSTNAME,
  };
  const own = pod.affinity?.podAntiAffinity;
  const podAntiAffinity = {
    ...own,
    preferredDuringSchedulingIgnoredDuringExecution: [
      ...(own?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
      { weight: 100, podAffinityTerm: { labelSelector, topologyKey: ZONE } },
      // The scheduler normalizes the weights, so this term counts fully where zones make no difference.
      { weight: 10, podAffinityTerm: { labelSelector, topologyKey: HOSTNAME } },
      // Among the nodes that are equally good for its own shard, a pod prefers those with few other shards.
      ...(spec.shardOf === undefined ? [] : [{ weight: 1, podAffinityTerm: ofShards }]),
    ],
  };
  return { ...pod, topologySpreadConstraints, affinity: { ...pod.affinity, podAntiAffinity } };
}

function preference(topologyKey: string): Manifest<V1TopologySpreadConstraint> {
  return { maxSkew: 1, topologyKey, whenUnsatisfiable: 'ScheduleAnyway' };
}
