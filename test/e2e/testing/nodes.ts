/** The worker nodes of the Kubernetes cluster, and the changes that a story can make to them. */
import { mustKubectl } from '../../testing/api-server.ts';
import type { KubeObject } from './kube.ts';
import { nodeFaults, type NodeVerb } from './node-faults.ts';
import { untilTrue } from './waiting.ts';

const CONTROL_PLANE = 'node-role.kubernetes.io/control-plane';
export const ZONE = 'topology.kubernetes.io/zone';
export const TAINT = 'paxoskv.dev/e2e';
const RECOVERY_MS = 120_000;

/** The fields of a pod's spec that keep the pod away from the workers, and therefore from their faults. */
export const ON_CONTROL_PLANE = {
  nodeSelector: { [CONTROL_PLANE]: '' },
  tolerations: [{ key: CONTROL_PLANE, operator: 'Exists' }],
} as const;

interface Node extends KubeObject {
  readonly spec: { readonly taints?: readonly { readonly key: string }[] };
}

async function listWorkers(): Promise<readonly Node[]> {
  const answer = await mustKubectl(['get', 'nodes', '--selector', `!${CONTROL_PLANE}`, '-o', 'json']);
  return (JSON.parse(answer) as { readonly items: Node[] }).items;
}

/** Kubernetes taints a node that is unreachable, not ready or cordoned. */
const acceptsPods = ({ spec }: Node): boolean =>
  !spec.taints?.some(({ key }) => key.startsWith('node.kubernetes.io/'));

export class Nodes {
  readonly workers: string[];
  readonly #original: readonly Node[];
  readonly #killed = new Set<string>();
  readonly #tainted = new Set<string>();
  readonly #isolated = new Set<string>();

  private constructor(original: readonly Node[]) {
    this.#original = original;
    this.workers = original.map(({ metadata }) => metadata.name);
  }

  /** Returns the reason to skip the story if the cluster cannot provide that many workers. */
  static async find(count: number): Promise<Nodes | { readonly missing: string }> {
    if (count === 0) return new Nodes([]);
    if (nodeFaults() === undefined) return { missing: 'E2E_NODE_COMMAND is not set, so no node can fail' };
    const workers = await listWorkers();
    return workers.length >= count
      ? new Nodes(workers)
      : { missing: `the story needs ${count} worker nodes, but the cluster has ${workers.length}` };
  }

  /** Cuts the power: the node's processes end without closing their connections. */
  async kill(name: string): Promise<void> {
    this.#killed.add(name);
    this.#isolated.delete(name);
    await this.#inject('kill', name);
  }

  /** Boots a killed node with its disk. */
  async start(name: string): Promise<void> {
    await this.#inject('start', name);
    this.#killed.delete(name);
  }

  /** The node keeps running, but reaches neither the other nodes nor the API server. */
  async isolate(name: string): Promise<void> {
    this.#isolated.add(name);
    await this.#inject('isolate', name);
  }

  async rejoin(name: string): Promise<void> {
    await this.#inject('rejoin', name);
    this.#isolated.delete(name);
  }

  async removeZones(): Promise<void> {
    await mustKubectl(['label', 'nodes', ...this.workers, `${ZONE}-`]);
  }

  /** The node keeps its pods, but gets no new ones, not even those of a DaemonSet. */
  async taint(name: string): Promise<void> {
    await mustKubectl(['taint', '--overwrite', 'node', name, `${TAINT}:NoSchedule`]);
    this.#tainted.add(name);
  }

  async untaint(name: string): Promise<void> {
    await mustKubectl(['taint', 'node', name, `${TAINT}-`]);
    this.#tainted.delete(name);
  }

  async cordon(name: string): Promise<void> {
    await mustKubectl(['cordon', name]);
  }

  /** Cordons the node, and evicts its replicas and operators. */
  async drain(name: string): Promise<void> {
    const selector = 'app.kubernetes.io/name in (paxoskv, paxoskv-operator)';
    await mustKubectl(['drain', name, '--delete-emptydir-data', `--pod-selector=${selector}`]);
  }

  async uncordon(name: string): Promise<void> {
    await mustKubectl(['uncordon', name]);
  }

  /** Undoes all changes, including `kubectl drain` and the deletion of the Node of a killed worker. */
  async restore(): Promise<void> {
    if (this.workers.length === 0) return;
    for (const name of this.#killed) await this.start(name);
    for (const name of this.#isolated) await this.rejoin(name);
    await this.#untilAll('are registered', () => true);
    for (const name of this.#tainted) await this.untaint(name);
    await mustKubectl(['uncordon', ...this.workers]);
    for (const { metadata } of this.#original) {
      const zone = metadata.labels?.[ZONE];
      const label = zone === undefined ? `${ZONE}-` : `${ZONE}=${zone}`;
      await mustKubectl(['label', '--overwrite', 'node', metadata.name, label]);
    }
    await this.#untilAll('accept pods', acceptsPods);
  }

  #untilAll(what: string, holds: (node: Node) => boolean): Promise<void> {
    return untilTrue(
      `all workers ${what} again`,
      RECOVERY_MS,
      async () => (await listWorkers()).filter(holds).length >= this.workers.length,
    );
  }

  async #inject(verb: NodeVerb, name: string): Promise<void> {
    const inject = nodeFaults();
    if (inject === undefined || !this.workers.includes(name)) {
      throw new Error(`Cannot ${verb} ${name}: the story's workers are [${this.workers.join(', ')}].`);
    }
    await inject(verb, name);
  }
}
