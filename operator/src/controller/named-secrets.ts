/** Secrets of users, which the operator does not watch. It reads them again from time to time. */
import { SECRET } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { LooseObject } from './cluster-objects.ts';
import { dataOf, type SecretData } from './secret-data.ts';

/** Short enough for the status to report a deleted Secret within a minute. */
const PRESENT_AGE_MS = 45_000;
const MISSING_AGE_MS = 5_000;

interface Read {
  readonly data: SecretData | undefined;
  readonly readMs: number;
}

export class NamedSecrets {
  readonly #api: KubeApi;
  /** By namespace and name. */
  readonly #reads = new Map<string, Read>();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** Returns undefined if the Secret does not exist. */
  async read(namespace: string, name: string): Promise<SecretData | undefined> {
    const known = this.recent(namespace, name);
    if (known !== undefined) return known.data;
    const data = dataOf(await this.#api.find<LooseObject>(SECRET, { namespace, name }));
    this.remember(namespace, name, data);
    return data;
  }

  recent(namespace: string, name: string): Read | undefined {
    const known = this.#reads.get(`${namespace}/${name}`);
    const ageMs = known === undefined ? Infinity : performance.now() - known.readMs;
    return ageMs < (known?.data === undefined ? MISSING_AGE_MS : PRESENT_AGE_MS) ? known : undefined;
  }

  remember(namespace: string, name: string, data: SecretData | undefined): void {
    const nowMs = performance.now();
    for (const [other, { readMs }] of this.#reads)
      if (nowMs - readMs >= PRESENT_AGE_MS) this.#reads.delete(other);
    this.#reads.set(`${namespace}/${name}`, { data, readMs: nowMs });
  }
}
