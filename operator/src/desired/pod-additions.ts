/** Merges `spec.podTemplate.spec` into the operator's pod. */
import type { V1Container, V1PodSpec, V1Volume } from '@kubernetes/client-node';
import type { PodAdditions } from '../resource/spec/pod-template.ts';
import type { Manifest } from './manifest.ts';

/** The minimum that the restricted Pod Security Standard requires of a container. */
export const UNPRIVILEGED = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };

export type ReplicaContainer = Manifest<V1Container & Required<Pick<V1Container, 'env' | 'volumeMounts'>>>;

interface ReplicaPod extends Manifest<V1PodSpec> {
  readonly initContainers: readonly Manifest<V1Container>[];
  readonly containers: readonly [ReplicaContainer];
  readonly volumes: readonly Manifest<V1Volume>[];
}

export function withAdditions(additions: PodAdditions, own: ReplicaPod): Manifest<V1PodSpec> {
  const { containers = [], initContainers = [], volumes = [], securityContext } = additions;
  const [replica] = own.containers;
  const added = containers.find(({ name }) => name === replica.name);
  const env = added?.env ?? [];
  return {
    ...own,
    ...additions,
    securityContext: { ...own.securityContext, ...securityContext },
    // During a recovery, the operator's init container connects to other pods, and may need the proxy of a
    // service mesh.
    initContainers: [...initContainers.map(unprivileged), ...own.initContainers],
    containers: [
      {
        ...added,
        ...replica,
        env: [...replica.env.filter(({ name }) => !env.some((each) => each.name === name)), ...env],
        volumeMounts: [...replica.volumeMounts, ...(added?.volumeMounts ?? [])],
      },
      ...containers.filter((container) => container !== added).map(unprivileged),
    ],
    volumes: [...own.volumes, ...volumes],
  };
}

/** Makes a container unprivileged, unless it has its own security context. */
function unprivileged(container: Manifest<V1Container>): Manifest<V1Container> {
  return { securityContext: UNPRIVILEGED, ...container };
}
