/** Limits how many pods may be evicted at once, for example by `kubectl drain`. */
import type { V1PodDisruptionBudget } from '@kubernetes/client-node';
import { podSelector } from './labels.ts';
import { ownedMetadata, type Owned } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export function podDisruptionBudget(input: DesiredStateInput): Owned<V1PodDisruptionBudget> | undefined {
  const { metadata, spec } = input;
  if (!spec.podDisruptionBudget.enabled) return undefined;
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: ownedMetadata(input, metadata.name),
    spec: {
      maxUnavailable: unavailableMax(spec.replicas, input.voterCount, input.lostVoterCount),
      // An unhealthy pod must not block a drain.
      unhealthyPodEvictionPolicy: 'AlwaysAllow',
      selector: { matchLabels: podSelector(metadata.name) },
    },
  };
}

/**
 * The number of pods that the current voters can lose. The budget uses `maxUnavailable` instead of
 * `minAvailable`, because a learner is a healthy pod but cannot replace a voter.
 *
 * A voter that lost its volume or is cut off cannot be part of the quorum, although its pod is healthy.
 *
 * A single replica may always be evicted, because it would otherwise block every drain.
 */
export function unavailableMax(replicas: number, voterCount: number, lostVoterCount = 0): number {
  if (replicas === 1 && voterCount <= 1) return 1;
  const voters = voterCount === 0 ? replicas : Math.min(replicas, voterCount);
  return Math.max(0, Math.floor((voters - 1) / 2) - lostVoterCount);
}
