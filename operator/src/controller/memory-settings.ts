/** Reads the memory settings of the spec and of the pod template, and holds a lower limit back. */
import type { MemorySettings } from '../plan/observed.ts';
import { wholeUnits } from '../resource/quantity.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';
import { CONTAINER, isReady } from './read-objects.ts';
import { templateSpec } from './pod-specs.ts';

type Resources = PaxosClusterSpec['resources'];

interface PodFields {
  readonly containers?: readonly { readonly name: string; readonly resources?: Resources }[];
}

export function readMemorySettings(
  { resources, engine }: PaxosClusterSpec,
  { statefulSet, pods }: Pick<ClusterObjects, 'statefulSet' | 'pods'>,
): MemorySettings {
  return {
    request: bytesOf(resources.requests?.memory),
    limit: bytesOf(resources.limits?.memory),
    quota: bytesOf(engine.dataQuota),
    templateLimit: statefulSet && limitOf(templateSpec(statefulSet)),
    readyLimit: Math.min(...pods.filter(isReady).map((pod) => limitOf(pod['spec']))),
  };
}

/** The spec with the memory request and limit of the present pod template. */
export function withTemplateMemory(
  spec: PaxosClusterSpec,
  statefulSet: LooseObject | undefined,
): PaxosClusterSpec {
  const kept = replicaResources(statefulSet && templateSpec(statefulSet));
  const amounts = (kind: keyof Resources): Resources => {
    const { memory: _, ...others } = spec.resources[kind] ?? {};
    const memory = kept[kind]?.memory;
    const all = memory === undefined ? others : { ...others, memory };
    return Object.keys(all).length === 0 ? {} : { [kind]: all };
  };
  return { ...spec, resources: { ...amounts('requests'), ...amounts('limits') } };
}

function replicaResources(podSpec: unknown): Resources {
  const { containers = [] } = (podSpec ?? {}) as PodFields;
  return containers.find(({ name }) => name === CONTAINER)?.resources ?? {};
}

function limitOf(podSpec: unknown): number {
  return bytesOf(replicaResources(podSpec).limits?.memory) ?? Infinity;
}

function bytesOf(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : Number(wholeUnits(quantity));
}
