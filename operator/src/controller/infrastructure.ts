/**
 * Reads Nodes, and reads and changes PersistentVolumes, for the replacement of members. These objects have no
 * namespace, so the operator may lack access to them. They are read on demand instead of being watched, since
 * a large Kubernetes cluster has thousands of them and a healthy PaxosCluster rarely needs them.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { NetworkedNode } from '../desired/gateway/placement.ts';
import { mayRunOn, type SchedulablePod, type SelectableNode } from '../desired/node-selection.ts';
import { ZONE } from '../desired/spreading.ts';
import { NODE, PERSISTENT_VOLUME } from '../kube/builtin-kinds.ts';
import { Forbidden } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import type {
  ObservedInfrastructure,
  ObservedNode,
  ReclaimableVolume,
  RecordedStatus,
} from '../plan/observed.ts';
import { isUnrequested } from '../resource/status/conditions.ts';

/** The reclaim policy that a volume had before the operator retained it. */
const ORIGINAL_POLICY_ANNOTATION = 'paxoskv.dev/original-reclaim-policy';
/** All clusters share a list of nodes, or the failure to get one, for this time. */
const REFRESH_MS = { urgent: 20_000, healthy: 300_000 };
/** A slower list continues in the background, and a later reconcile uses it. */
const READ_MS_MAX = 500;

interface NodeObject extends KubeObject {
  readonly spec?: { readonly taints?: SelectableNode['taints'] };
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly reason?: string;
      readonly lastTransitionTime: string;
    }[];
  };
}

interface VolumeObject extends KubeObject {
  readonly spec: { readonly persistentVolumeReclaimPolicy: string };
}

export interface KnownNode extends NetworkedNode {
  readonly readySinceMs: number | undefined;
}

export class Infrastructure {
  readonly #api: KubeApi;
  readonly #clockMs: () => number;
  #listed: { readonly atMs: number; readonly nodes: Promise<readonly KnownNode[]> } | undefined;
  #forbiddenAtMs = Number.NEGATIVE_INFINITY;

  constructor(api: KubeApi, clockMs: () => number) {
    this.#api = api;
    this.#clockMs = clockMs;
  }

  /**
   * `request` is the id of a member to replace. A slow or failed read yields undefined, because it must not
   * hold up the rest of the reconcile, which takes dead replicas out of the Services.
   */
  async observe(
    { replacement, members, conditions }: RecordedStatus,
    request: string | undefined,
    template: SchedulablePod | undefined,
    onFailure: (message: string) => void,
  ): Promise<ObservedInfrastructure | undefined> {
    const volume = replacement?.phase === 'Running' ? replacement.volume : undefined;
    if (volume === undefined && members.length === 0) return undefined;
    const isUrgent =
      volume !== undefined ||
      members.some(
        ({ id, ready, unreachableSinceMs }) => id === request || !ready || unreachableSinceMs !== undefined,
      ) ||
      conditions.some(
        (each) => each.type === 'MembersSpread' && each.status === 'False' && !isUnrequested(each),
      );
    const oldestMs = this.#clockMs() - (isUrgent ? REFRESH_MS.urgent : REFRESH_MS.healthy);
    if (this.#forbiddenAtMs > oldestMs) return { forbidden: true };
    try {
      const read = Promise.all([
        this.#nodes(oldestMs),
        volume === undefined ? undefined : this.#volume(volume),
      ]);
      const found = await Promise.race([read, pause(READ_MS_MAX, undefined, { ref: false })]);
      return (
        found && {
          forbidden: false,
          nodes: found[0].map((node) => observedNode(node, template)),
          volume: found[1],
        }
      );
    } catch (error) {
      if (error instanceof Forbidden) {
        this.#forbiddenAtMs = this.#clockMs();
        return { forbidden: true };
      }
      onFailure(`cannot read the Nodes or a PersistentVolume, so no member is replaced: ${String(error)}`);
      return undefined;
    }
  }

  /** Returns undefined if the read is slow or fails. `observe` shares the read, and reports its failure. */
  async recentNodes(need: keyof typeof REFRESH_MS = 'urgent'): Promise<readonly KnownNode[] | undefined> {
    const read = this.#nodes(this.#clockMs() - REFRESH_MS[need]).catch(() => undefined);
    return await Promise.race([read, pause(READ_MS_MAX, undefined, { ref: false })]);
  }

  /** Whether `observe` has been denied, and does not try again yet. */
  get isForbidden(): boolean {
    return this.#forbiddenAtMs > this.#clockMs() - REFRESH_MS.healthy;
  }

  /** Writes both policies at once. After a denial, the next observations report the missing permission. */
  async setReclaimPolicy({ name, uid, policy, originalPolicy }: ReclaimableVolume): Promise<void> {
    const metadata = { uid, annotations: { [ORIGINAL_POLICY_ANNOTATION]: originalPolicy ?? null } };
    try {
      await this.#api.patch(
        PERSISTENT_VOLUME,
        { name },
        { metadata, spec: { persistentVolumeReclaimPolicy: policy } },
      );
    } catch (error) {
      if (error instanceof Forbidden) this.#forbiddenAtMs = this.#clockMs();
      throw error;
    }
  }

  async #volume(name: string): Promise<ReclaimableVolume | undefined> {
    const volume = await this.#api.find<VolumeObject>(PERSISTENT_VOLUME, { name });
    return (
      volume && {
        name,
        uid: volume.metadata.uid,
        policy: volume.spec.persistentVolumeReclaimPolicy,
        originalPolicy: volume.metadata.annotations?.[ORIGINAL_POLICY_ANNOTATION],
      }
    );
  }

  #nodes(oldestMs: number): Promise<readonly KnownNode[]> {
    if (this.#listed === undefined || this.#listed.atMs <= oldestMs)
      this.#listed = { atMs: this.#clockMs(), nodes: listNodes(this.#api) };
    return this.#listed.nodes;
  }
}

function observedNode(node: KnownNode, template: SchedulablePod | undefined): ObservedNode {
  const spreads = template !== undefined && (template.topologySpreadConstraints ?? []).length > 0;
  return {
    name: node.name,
    zone: node.labels[ZONE],
    readySinceMs: node.readySinceMs,
    eligible: spreads && mayRunOn(template, node),
  };
}

/** Node objects are large, so only one page of them is in memory at a time. */
async function listNodes(api: KubeApi): Promise<KnownNode[]> {
  const nodes: KnownNode[] = [];
  for await (const { items } of api.pages<NodeObject>(NODE)) {
    for (const { metadata, spec, status } of items) {
      const ready = status?.conditions?.find((each) => each.type === 'Ready' && each.status === 'True');
      nodes.push({
        name: metadata.name,
        labels: metadata.labels ?? {},
        taints: spec?.taints ?? [],
        hasCilium: status?.conditions?.some(({ reason }) => reason === 'CiliumIsUp') === true,
        readySinceMs: ready && Date.parse(ready.lastTransitionTime),
      });
    }
  }
  return nodes;
}
