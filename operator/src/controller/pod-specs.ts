/** Reads what the pods of a cluster were started with, which can differ from the current spec. */
import type { SchedulablePod } from '../desired/node-selection.ts';
import type { Resources } from '../plan/observed.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';

export type Workload = Pick<ClusterObjects, 'statefulSet' | 'pods'>;

export interface PodSpec {
  readonly containers?: readonly {
    readonly name: string;
    readonly image?: string;
    readonly args?: readonly string[];
    readonly env?: readonly { readonly name: string }[];
    readonly resources?: Resources;
  }[];
  readonly initContainers?: PodSpec['containers'];
  readonly volumes?: readonly { readonly name: string; readonly secret?: { readonly secretName?: string } }[];
}

/** The specs of the pods, and that of the template from which further pods are created. */
export function podSpecs({ statefulSet, pods }: Workload): PodSpec[] {
  return [...(statefulSet === undefined ? [] : [templateSpec(statefulSet)]), ...pods.map(podSpec)];
}

export function podSpec(pod: LooseObject): PodSpec {
  return pod['spec'] ?? {};
}

export function templateSpec(workload: LooseObject): PodSpec {
  return (workload['spec'] as { template?: { spec?: PodSpec } } | undefined)?.template?.spec ?? {};
}

/** The pod spec in the template of the existing StatefulSet. */
export function liveTemplate({ statefulSet }: Workload): SchedulablePod | undefined {
  return statefulSet && (templateSpec(statefulSet) as SchedulablePod);
}

/** The names of the mounted Secrets, by the names of their volumes. */
export function secretVolumes({ volumes = [] }: PodSpec): Map<string, string> {
  return new Map(
    volumes.flatMap(({ name, secret }) =>
      secret?.secretName === undefined ? [] : [[name, secret.secretName]],
    ),
  );
}
