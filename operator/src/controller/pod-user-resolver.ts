/**
 * Chooses the user that a cluster's pods run as. An existing cluster keeps its user, because a change would
 * restart all pods. A new cluster gets a user that the namespace allows.
 */
import { assignedUser, IMAGE_USER, type PodUser } from '../desired/pod-user.ts';
import { NAMESPACE } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import { keyOf, type ObjectName } from '../kube/kube-object.ts';
import type { ClusterObjects, LooseObject } from './cluster-objects.ts';

interface Secured {
  readonly securityContext?: Partial<PodUser>;
}

/**
 * If no pod exists for longer than a restart takes, the operator assumes that the API server rejects pods
 * with the current user.
 */
const REFUSED_MS = 10_000;

export class PodUserResolver {
  readonly #api: KubeApi;
  readonly #nowMs: () => number;
  /** When a cluster lost its last pod, by its key. */
  readonly #emptySince = new Map<string, number>();

  constructor(api: KubeApi, nowMs = (): number => performance.now()) {
    this.#api = api;
    this.#nowMs = nowMs;
  }

  /** To be called when the cluster is gone. */
  forget(cluster: Required<ObjectName>): void {
    this.#emptySince.delete(keyOf(cluster));
  }

  async userOf(
    cluster: Required<ObjectName>,
    { statefulSet, pods }: Pick<ClusterObjects, 'statefulSet' | 'pods'>,
  ): Promise<PodUser> {
    const { template } = (statefulSet?.['spec'] ?? {}) as { template?: { spec?: Secured } };
    const present = userIn(template?.spec);
    const emptyMs = this.#emptyMs(keyOf(cluster), pods.length === 0);
    if (present !== undefined) {
      // An existing pod proves that its user is allowed.
      const isAdmitted = pods.some((pod) => isSame(userIn(pod['spec'] as Secured), present));
      if (isAdmitted || (emptyMs !== undefined && emptyMs < REFUSED_MS)) return present;
    }
    const namespace = await this.#api.find<LooseObject>(NAMESPACE, { name: cluster.namespace });
    return assignedUser(namespace?.metadata.annotations) ?? IMAGE_USER;
  }

  /** How long the cluster has had no pods; undefined if it has some. */
  #emptyMs(key: string, isEmpty: boolean): number | undefined {
    if (!isEmpty) {
      this.#emptySince.delete(key);
      return undefined;
    }
    const sinceMs = this.#emptySince.get(key) ?? this.#nowMs();
    this.#emptySince.set(key, sinceMs);
    return this.#nowMs() - sinceMs;
  }
}

function userIn(spec: Secured | undefined): PodUser | undefined {
  const { runAsUser, runAsGroup, fsGroup } = spec?.securityContext ?? {};
  if (runAsUser === undefined || fsGroup === undefined) return undefined;
  return { runAsUser, ...(runAsGroup === undefined ? {} : { runAsGroup }), fsGroup };
}

function isSame(one: PodUser | undefined, other: PodUser): boolean {
  return (
    one?.runAsUser === other.runAsUser && one.runAsGroup === other.runAsGroup && one.fsGroup === other.fsGroup
  );
}
