/** Reads the memory settings of the spec and of the pod template, and holds a lower limit back. */
import type { MemorySettings, Resources } from '../plan/observed.ts';
import { bytesOf } from '../resource/quantity.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import { podSpecs, type Workload } from './pod-specs.ts';
import { isReady, memoryLimitOf, replicaResources, resourcesOf } from './read-objects.ts';

export function readMemorySettings(
  { resources, engine }: PaxosClusterSpec,
  workload: Workload,
): MemorySettings {
  const template = templateResources(workload);
  return {
    request: optionalBytes(resources.requests?.memory),
    limit: optionalBytes(resources.limits?.memory),
    quota: optionalBytes(engine.dataQuota),
    templateLimit: template && memoryLimitOf(template),
    readyLimit: Math.min(...workload.pods.filter(isReady).map((pod) => resourcesOf(pod).limit)),
  };
}

/** The spec with the memory request and limit of the present pod template. */
export function withTemplateMemory(spec: PaxosClusterSpec, workload: Workload): PaxosClusterSpec {
  const kept = templateResources(workload);
  const amounts = (kind: keyof Resources): Resources => {
    const { memory: _, ...others } = spec.resources[kind] ?? {};
    const memory = kept?.[kind]?.memory;
    const all = memory === undefined ? others : { ...others, memory };
    return Object.keys(all).length === 0 ? {} : { [kind]: all };
  };
  return { ...spec, resources: { ...amounts('requests'), ...amounts('limits') } };
}

/** While the StatefulSet is being replaced, one of its pods stands in for the template. */
function templateResources(workload: Workload): Resources | undefined {
  const [first] = podSpecs(workload);
  return first && replicaResources(first);
}

function optionalBytes(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : bytesOf(quantity);
}
