/** Reads the memory settings of the spec and of the pod template, and holds a lower limit back. */
import type { MemorySettings } from '../plan/observed.ts';
import { wholeUnits } from '../resource/quantity.ts';
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { LooseObject } from './cluster-objects.ts';
import { CONTAINER } from './read-objects.ts';

type Resources = PaxosClusterSpec['resources'];

interface TemplateFields {
  readonly template?: {
    readonly spec?: {
      readonly containers?: readonly { readonly name: string; readonly resources?: Resources }[];
    };
  };
}

export function readMemorySettings(
  { resources, engine }: PaxosClusterSpec,
  statefulSet: LooseObject | undefined,
): MemorySettings {
  return {
    request: bytesOf(resources.requests?.memory),
    limit: bytesOf(resources.limits?.memory),
    quota: bytesOf(engine.dataQuota),
    templateLimit: statefulSet && (bytesOf(templateResources(statefulSet).limits?.memory) ?? Infinity),
  };
}

/** The spec with the memory request and limit of the present pod template. */
export function withTemplateMemory(
  spec: PaxosClusterSpec,
  statefulSet: LooseObject | undefined,
): PaxosClusterSpec {
  const kept = templateResources(statefulSet);
  const amounts = (kind: keyof Resources): Resources => {
    const { memory: _, ...others } = spec.resources[kind] ?? {};
    const memory = kept[kind]?.memory;
    const all = memory === undefined ? others : { ...others, memory };
    return Object.keys(all).length === 0 ? {} : { [kind]: all };
  };
  return { ...spec, resources: { ...amounts('requests'), ...amounts('limits') } };
}

function templateResources(statefulSet: LooseObject | undefined): Resources {
  const { template } = (statefulSet?.['spec'] ?? {}) as TemplateFields;
  return template?.spec?.containers?.find(({ name }) => name === CONTAINER)?.resources ?? {};
}

function bytesOf(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : Number(wholeUnits(quantity));
}
