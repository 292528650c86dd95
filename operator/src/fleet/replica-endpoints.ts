/** Finds the admin ports of a cluster's replicas, and the credentials for them. */
import { decodeText } from '../../../node/lib/config-files/decode-text.ts';
import type { CachedObjects, LooseObject } from '../controller/cluster-objects.ts';
import { isReady, podAddress } from '../controller/read-objects.ts';
import { CLUSTER_SECRET_KEY, firstSecret } from '../desired/cluster-secret.ts';
import { LEADER_ROLE, ROLE_LABEL } from '../desired/labels.ts';
import { clusterSecretName, podHost } from '../desired/names.ts';
import { PORTS } from '../desired/ports.ts';
import { trustedSecretName } from '../desired/tls-settings.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import { parsePaxosCluster } from '../resource/paxos-cluster.ts';
import { rootName } from '../desired/shard-labels.ts';

/**
 * The operator does not watch these Secrets, and a page retries every second or two while it gets no answer.
 */
const AUTHORITY_AGE_MS = 30_000;

export interface ReplicaApi {
  readonly address: string;
  readonly port: number;
  /** The name in its certificate. */
  readonly host: string;
  readonly secret: string | undefined;
  /** The authority of its certificate, in PEM; undefined without TLS. */
  readonly authority: string | undefined;
}

export interface ClusterName {
  readonly namespace: string;
  readonly name: string;
}

export interface ReplicaEndpointsOptions {
  readonly api: Pick<KubeApi, 'find'>;
  readonly cached: CachedObjects;
  /** By default, the replicas' admin port. */
  readonly adminPort?: number;
}

export class ReplicaEndpoints {
  readonly #options: ReplicaEndpointsOptions;
  readonly #authorities = new Map<string, { readonly text: string; readonly readMs: number }>();

  constructor(options: ReplicaEndpointsOptions) {
    this.#options = options;
  }

  /**
   * Returns the replicas that have an address, with the most likely to respond first, or an error message if
   * there are none.
   */
  async find(name: ClusterName): Promise<readonly ReplicaApi[] | string> {
    const { cached, adminPort = PORTS.admin } = this.#options;
    const objects = await cached.objects(name);
    if (objects === undefined) return 'the cluster does not exist';
    const parsed = parsePaxosCluster(objects.resource);
    if (parsed.kind === 'faulty') return 'its spec is invalid';
    const pods = objects.pods.filter((pod) => podAddress(pod) !== undefined);
    if (pods.length === 0) return 'none of its pods has an IP address';
    const trusted = trustedSecretName(parsed.cluster);
    const authority = trusted === undefined ? undefined : await this.#authority(name.namespace, trusted);
    const secret = this.#secret({ ...name, name: rootName(parsed.cluster) });
    return pods
      .toSorted((a, b) => rankOf(a) - rankOf(b))
      .map((pod) => ({
        address: podAddress(pod) ?? '',
        port: adminPort,
        host: podHost(pod.metadata.name, name.name, name.namespace),
        secret,
        authority,
      }));
  }

  #secret({ namespace, name }: ClusterName): string | undefined {
    const found = this.#options.cached.find(SECRET, { namespace, name: clusterSecretName(name) });
    const value = (found?.['data'] as Record<string, string> | undefined)?.[CLUSTER_SECRET_KEY];
    return value === undefined ? undefined : firstSecret(decoded(value));
  }

  async #authority(namespace: string, name: string): Promise<string> {
    const key = `${namespace}/${name}`;
    const known = this.#authorities.get(key);
    if (known !== undefined && performance.now() - known.readMs < AUTHORITY_AGE_MS) return known.text;
    const secret = await this.#options.api.find(SECRET, { namespace, name });
    const data = (secret as unknown as { data?: Record<string, string> } | undefined)?.data;
    const text = decoded(data?.['ca.crt'] ?? '');
    this.#authorities.set(key, { text, readMs: performance.now() });
    return text;
  }
}

/** An unavailable pod keeps its address, and the leader label until there is another leader. */
function rankOf(pod: LooseObject): number {
  if (!isReady(pod)) return 2;
  return pod.metadata.labels?.[ROLE_LABEL] === LEADER_ROLE ? 0 : 1;
}

function decoded(base64: string): string {
  return decodeText(Buffer.from(base64, 'base64'));
}
