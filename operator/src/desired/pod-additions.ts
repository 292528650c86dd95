/** Merges `spec.podTemplate.spec` into the operator's pod. */
import type { PodAdditions } from '../resource/spec/pod-template.ts';

/** The minimum that the restricted Pod Security Standard requires of a container. */
export const UNPRIVILEGED = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };

export interface ReplicaContainer {
  readonly name: string;
  readonly env: readonly { readonly name: string }[];
  readonly volumeMounts: readonly object[];
  readonly [field: string]: unknown;
}

interface ReplicaPod {
  readonly securityContext: object;
  readonly initContainers: readonly object[];
  readonly containers: readonly [ReplicaContainer];
  readonly volumes: readonly object[];
  readonly [field: string]: unknown;
}

export function withAdditions(additions: PodAdditions, own: ReplicaPod): object {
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
function unprivileged(container: object): object {
  return { securityContext: UNPRIVILEGED, ...container };
}
