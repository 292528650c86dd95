/** Finds the revisions of a StatefulSet whose pods become current by a resize, without a restart. */
import { isDeepStrictEqual } from 'node:util';
import { CONTROLLER_REVISION } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { ObservedPod, ObservedStatefulSet, Resources } from '../plan/observed.ts';
import type { LooseObject } from './cluster-objects.ts';
import type { PodSpec } from './pod-specs.ts';
import { CONTAINER, INIT_CONTAINER, memoryLimitOf, replicaResources } from './read-objects.ts';

/** The init container has ended, so it needs no resize. */
const RESIZED_CONTAINERS = new Set([CONTAINER, INIT_CONTAINER]);

export interface PodTemplate {
  readonly spec: PodSpec;
}

/** Reads the revisions only of the outdated pods that have received a higher limit than they started with. */
export async function resizableRevisions(
  api: KubeApi,
  namespace: string,
  { current, updateRevision, resources = {} }: ObservedStatefulSet,
  pods: readonly ObservedPod[],
): Promise<string[]> {
  const limit = memoryLimitOf(resources);
  const resized = pods.filter(
    ({ revision, resources: own }) =>
      revision !== updateRevision && own?.limit === limit && own.initialLimit < limit,
  );
  if (!current || resized.length === 0) return [];
  const templateOf = async (name: string): Promise<PodTemplate | undefined> => {
    const revision = await api.find<LooseObject>(CONTROLLER_REVISION, { namespace, name });
    return (revision?.['data'] as { spec: { template: PodTemplate } } | undefined)?.spec.template;
  };
  const names = [...new Set(resized.map(({ revision }) => revision))];
  const [wanted, ...earlier] = await Promise.all([updateRevision, ...names].map(templateOf));
  return names.filter((_, index) => wanted && earlier[index] && isRaisedOnly(earlier[index], wanted));
}

/**
 * Whether the templates differ only in resources, with a higher memory limit. A resize can neither remove an
 * amount nor change the QoS class.
 */
export function isRaisedOnly(earlier: PodTemplate, wanted: PodTemplate): boolean {
  const [before, after] = [replicaResources(earlier.spec), replicaResources(wanted.spec)];
  const keeps = (kind: keyof Resources): boolean =>
    Object.keys(before[kind] ?? {}).every((name) => name in (after[kind] ?? {}));
  return (
    memoryLimitOf(before) < memoryLimitOf(after) &&
    keeps('requests') &&
    keeps('limits') &&
    isGuaranteed(before) === isGuaranteed(after) &&
    isDeepStrictEqual(withoutResources(earlier), withoutResources(wanted))
  );
}

function isGuaranteed({ requests = {}, limits = {} }: Resources): boolean {
  return (['cpu', 'memory'] as const).every(
    (name) => limits[name] !== undefined && (requests[name] ?? limits[name]) === limits[name],
  );
}

function withoutResources({ spec, ...template }: PodTemplate): object {
  const [initContainers, containers] = [spec.initContainers, spec.containers].map((all) =>
    all?.map((each) => (RESIZED_CONTAINERS.has(each.name) ? { ...each, resources: {} } : each)),
  );
  return { ...template, spec: { ...spec, initContainers, containers } };
}
