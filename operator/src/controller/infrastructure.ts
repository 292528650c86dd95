/**
 * Reads Nodes, and reads and changes PersistentVolumes, for the replacement of members. These objects have no
 * namespace, so the operator may lack access to them. They are read on demand instead of being watched, since
 * a large Kubernetes cluster has thousands of them and a healthy PaxosCluster needs none.
 */
import { mayRunOn, type SchedulablePod, type SelectableNode } from '../desired/node-selection.ts';
import { NODE, PERSISTENT_VOLUME } from '../kube/builtin-kinds.ts';
import { Forbidden } from '../kube/errors.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { KubeObject } from '../kube/kube-object.ts';
import type { ObservedInfrastructure, ReclaimableVolume, RecordedStatus } from '../plan/observed.ts';

/** The reclaim policy that a volume had before the operator retained it. */
const ORIGINAL_POLICY_ANNOTATION = 'paxoskv.dev/original-reclaim-policy';
/** All clusters share a list of nodes, or a denial of access, for this time. */
const REFRESH_MS = 20_000;

interface NodeObject extends KubeObject {
  readonly spec?: { readonly taints?: SelectableNode['taints'] };
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly lastTransitionTime: string;
    }[];
  };
}

interface VolumeObject extends KubeObject {
  readonly spec: { readonly persistentVolumeReclaimPolicy: string };
}

interface KnownNode extends SelectableNode {
  readonly readySinceMs: number | undefined;
}

export class Infrastructure {
  readonly #api: KubeApi;
  readonly #clockMs: () => number;
  #listed: { readonly untilMs: number; readonly nodes: Promise<readonly KnownNode[]> } | undefined;
  #forbiddenUntilMs = 0;

  constructor(api: KubeApi, clockMs: () => number) {
    this.#api = api;
    this.#clockMs = clockMs;
  }

  /** Returns undefined if no member can need a replacement. `request` is the id of a member to replace. */
  async observe(
    { replacement, members, conditions }: RecordedStatus,
    request: string | undefined,
    template: SchedulablePod | undefined,
  ): Promise<ObservedInfrastructure | undefined> {
    const isRunning = replacement?.phase === 'Running';
    const isNeeded =
      isRunning ||
      members.some(
        ({ id, ready, unreachableSinceMs }) => id === request || !ready || unreachableSinceMs !== undefined,
      ) ||
      conditions.some(({ type, status }) => type === 'MembersSpread' && status === 'False');
    if (!isNeeded) return undefined;
    if (this.#clockMs() < this.#forbiddenUntilMs) return { forbidden: true };
    const spreads = template !== undefined && (template.topologySpreadConstraints ?? []).length > 0;
    try {
      const nodes = (await this.#nodes()).map((node) => ({
        name: node.name,
        readySinceMs: node.readySinceMs,
        eligible: spreads && mayRunOn(template, node),
      }));
      return {
        forbidden: false,
        nodes,
        volume: isRunning ? await this.#volume(replacement.volume) : undefined,
      };
    } catch (error) {
      this.#listed = undefined;
      if (!(error instanceof Forbidden)) throw error;
      this.#forbiddenUntilMs = this.#clockMs() + REFRESH_MS;
      return { forbidden: true };
    }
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
      if (error instanceof Forbidden) this.#forbiddenUntilMs = this.#clockMs() + REFRESH_MS;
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

  #nodes(): Promise<readonly KnownNode[]> {
    if (this.#listed === undefined || this.#clockMs() >= this.#listed.untilMs)
      this.#listed = { untilMs: this.#clockMs() + REFRESH_MS, nodes: listNodes(this.#api) };
    return this.#listed.nodes;
  }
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
        readySinceMs: ready && Date.parse(ready.lastTransitionTime),
      });
    }
  }
  return nodes;
}
