/** The operator of a story, installed with Helm. By default, it manages only the story's namespace. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { OPERATOR_IMAGE } from '../../../scripts/kubernetes/images.ts';
import { isReady, type KubeObject, type Namespace, type Pod } from './kube.ts';
import { startForwarding } from './kubectl-listening.ts';
import { until } from './waiting.ts';

const NAME = 'paxoskv-operator';
const READY_MS = 120_000;
const HELM_TIMEOUT_MS = 120_000;
const HEALTH_PORT = 8081;

/** A chart and its image. */
export interface Release {
  readonly chart: string;
  readonly image: string;
}

export const PRESENT: Release = {
  chart: path.join(import.meta.dirname, '..', '..', '..', 'charts', 'paxoskv-operator'),
  image: OPERATOR_IMAGE,
};

interface Lease extends KubeObject {
  readonly spec: { readonly holderIdentity?: string };
}

export class Operator {
  readonly #namespace: Namespace;
  readonly #replicas: number;

  constructor(namespace: Namespace, replicas: number) {
    this.#namespace = namespace;
    this.#replicas = replicas;
  }

  /** Installs or upgrades the chart with additional `values`, and waits until all pods are ready. */
  async install({ chart, image }: Release = PRESENT, values: object = {}): Promise<void> {
    const [repository = '', tag = ''] = image.split(/:(?=[^/]*$)/);
    const all = {
      image: { repository, tag },
      replicas: this.#replicas,
      watchNamespaces: [this.#namespace.name],
      // All stories share the CRD, and none needs cluster-wide roles.
      crds: { create: false },
      rbac: { aggregateClusterRoles: false },
      resources: { requests: { cpu: '20m' } },
      ...values,
    };
    // Adopts a CRD that another release or kubectl installed.
    const owned = ['--take-ownership', ...(helmAppliesAsServer() ? ['--force-conflicts'] : [])];
    this.#helm(
      ['upgrade', '--install', '--create-namespace', ...owned, NAME, chart, '--values', '-'],
      JSON.stringify(all),
    );
    await this.ready(this.#replicas);
  }

  /** Returns to the previous release. */
  async rollBack(): Promise<void> {
    this.#helm(['rollback', NAME]);
    await this.ready(this.#replicas);
  }

  uninstall(): void {
    this.#helm(['uninstall', NAME, '--wait']);
  }

  pods(): Promise<Pod[]> {
    return this.#namespace.list('pods', `app.kubernetes.io/name=${NAME}`);
  }

  async ready(count: number): Promise<Pod[]> {
    return await until(`${count} pods of the operator are ready`, READY_MS, async () => {
      const pods = await this.pods();
      return pods.length === count && pods.every(isReady)
        ? { done: pods }
        : { yet: pods.map((pod) => `${pod.metadata.name} ${pod.status.phase}`).join(', ') };
    });
  }

  /** The holder of the Lease: the pod's name, `_` and an id of the process. Empty if there is none. */
  async holder(): Promise<string> {
    return (await this.#namespace.find<Lease>('lease', NAME))?.spec.holderIdentity ?? '';
  }

  /** Waits until all pods have this image and one of them is active. Returns its name. */
  async leads(image: string): Promise<string> {
    return await until(`an operator of ${image} leads`, READY_MS, async () => {
      const pods = await this.pods();
      const holder = await this.holder();
      const leader = pods.find(({ metadata }) => holder.startsWith(`${metadata.name}_`));
      return leader !== undefined && pods.every(({ spec }) => spec.containers[0]?.image === image)
        ? { done: leader.metadata.name }
        : { yet: `the holder is '${holder}'` };
    });
  }

  /** The operator's resident memory in bytes, or undefined while it does not respond. */
  async residentBytes(): Promise<number | undefined> {
    const text = await this.#metrics().catch(() => '');
    const [, bytes] = /^process_resident_memory_bytes (\S+)$/m.exec(text) ?? [];
    return bytes === undefined ? undefined : Number(bytes);
  }

  /** Requests to the API server so far, by method. */
  async requests(): Promise<Record<string, number>> {
    const text = await this.#metrics();
    const counts: Record<string, number> = {};
    for (const line of text.split('\n')) {
      const [, method, count] = /^rest_client_requests_total\{.*method="(\w+)".*\} (\d+)$/.exec(line) ?? [];
      if (method !== undefined) counts[method] = (counts[method] ?? 0) + Number(count);
    }
    return counts;
  }

  async scale(replicas: number): Promise<void> {
    await this.#namespace.must('scale', 'deployment', NAME, `--replicas=${replicas}`);
    await this.ready(replicas);
  }

  async #metrics(): Promise<string> {
    const [pod] = await this.pods();
    await using listener = await startForwarding(
      this.#namespace.name,
      `pod/${pod?.metadata.name}`,
      HEALTH_PORT,
    );
    const answer = await fetch(`http://127.0.0.1:${listener.port}/metrics`);
    return await answer.text();
  }

  #helm(args: readonly string[], input = ''): void {
    const all = [...args, '--namespace', this.#namespace.name];
    const { status, stderr, error } = spawnSync('helm', all, {
      input,
      encoding: 'utf8',
      timeout: HELM_TIMEOUT_MS,
    });
    assert.equal(status, 0, `helm ${all.join(' ')}: ${error?.message ?? stderr}`);
  }
}

/** Since Helm 4, fields of other managers are conflicts and must be forced. */
function helmAppliesAsServer(): boolean {
  return spawnSync('helm', ['upgrade', '--help'], { encoding: 'utf8' }).stdout.includes('--force-conflicts');
}
