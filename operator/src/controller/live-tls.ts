/** Finds out how the pods of a cluster use TLS now, and how its objects may use it next. */
import {
  ALLOW_PLAINTEXT_OPTION,
  CERTIFICATE_OPTION,
  CLIENT_AUTHORITY_VOLUME,
  TLS_VOLUME,
} from '../desired/mounts.ts';
import {
  managedCertificateName,
  ownAuthSecretName,
  ownUserSecretName,
  podHost,
  podName,
  serviceBindingName,
} from '../desired/names.ts';
import { type ClusterTls, NO_TLS, type TlsSettings, wantedTls } from '../desired/tls-settings.ts';
import { chooseTls, type TlsChoice, type TlsObstacle } from '../desired/tls-transition.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import { authorityId, certificatesIn, isTrusted, whyUnusable } from '../pki/certificates.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import type { TlsStatus } from '../resource/status/tls.ts';
import type { CachedObjects, LooseObject } from './cluster-objects.ts';
import { gatewayTlsObstacle } from './live-gateways.ts';
import type { ManagedCertificate, ManagedCertificates } from './managed-certificates.ts';
import type { NamedSecrets } from './named-secrets.ts';
import { type PodSpec, podSpec, podSpecs, secretVolumes, type Workload } from './pod-specs.ts';
import { statusOf } from './read-objects.ts';
import { dataOf, lackingText, type SecretData } from './secret-data.ts';
import { timeText } from './status-record.ts';
import { podsOfShards } from './sharding/siblings.ts';
import { kubectlCommand } from '../resource/kubectl-command.ts';

const TLS_KEYS = ['tls.crt', 'tls.key', 'ca.crt'];

export interface ObservedTls extends ClusterTls {
  readonly status?: TlsStatus;
  /** Why the pods do not get the settings of the spec. */
  readonly obstacle?: TlsObstacle | undefined;
  /**
   * The authorities with which the operator verifies pods. Unlike `authority`, this becomes undefined when
   * the Secret is deleted, so the operator does not restart pods that could not start again.
   */
  readonly trusted?: string | undefined;
  /** The certificate that new pods get, in PEM. */
  readonly certificate?: string | undefined;
  /** Why replicas cannot connect to each other with the certificate that new pods get. */
  readonly fault?: string | undefined;
  /** What to do if pods with an earlier Secret, which is gone or unusable, do not answer. */
  readonly unverifiable?: string | undefined;
  /** A message for each Secret that is missing, is incomplete or cannot be maintained. */
  readonly missing: readonly string[];
}

interface TlsTools {
  readonly cached: CachedObjects;
  readonly named: NamedSecrets;
  readonly certificates: ManagedCertificates;
}

export class LiveTls {
  readonly #tools: TlsTools;
  readonly #cluster: PaxosCluster;
  readonly #workload: Workload;
  readonly #nowMs: number;
  readonly #wanted: TlsSettings | undefined;
  /** The settings of the template, if there is one, and then those of the pods. */
  readonly #present: readonly (TlsSettings | undefined)[];
  #managed: ManagedCertificate | undefined;

  constructor(tools: TlsTools, cluster: PaxosCluster, workload: Workload, nowMs: number) {
    this.#tools = tools;
    this.#cluster = cluster;
    this.#workload = workload;
    this.#nowMs = nowMs;
    this.#wanted = wantedTls(cluster);
    this.#present = podSpecs(workload).map(settingsOf);
  }

  async observe(): Promise<ObservedTls> {
    const any = this.#wanted ?? this.#present.find((each) => each !== undefined);
    if (any === undefined) return { ...NO_TLS, missing: [] };
    if (this.#isManaged())
      this.#managed = await this.#tools.certificates.maintain(this.#cluster, this.#nowMs);
    const lacking = await this.#lacking();
    const isIdle = this.#isIdle();
    const { settings, obstacle }: TlsChoice = isIdle
      ? { settings: this.#wanted }
      : await this.#choose(lacking);
    const all = isIdle ? [settings] : [settings, ...this.#present];
    const clients = all.includes(undefined) ? undefined : settings;
    const { secretName } = settings ?? any;
    const files = await this.#filesOf(secretName);
    const isComplete = lackingText(secretName, TLS_KEYS, files) === undefined;
    const fault = isComplete ? await this.#faultOf(secretName) : undefined;
    const problem = this.#wanted === undefined ? undefined : this.#managed?.problem;
    return {
      pods: settings,
      clients,
      isRequired: clients !== undefined && all.some((each) => each?.allowPlaintext === false),
      authority: files?.['ca.crt'] ?? this.#publishedAuthority(),
      trusted: files?.['ca.crt'],
      certificate: files?.['tls.crt'],
      fault:
        fault && `in the Secret ${secretName}, ${fault}: correct the Secret or the settings of its issuer`,
      unverifiable: await this.#unverifiable(secretName),
      managedSecrets: this.#managed?.secretNames ?? [],
      status: {
        enabled: clients !== undefined,
        plaintextAllowed: all.some((each) => each?.allowPlaintext !== false),
        secretName,
        ...this.#expiry(secretName, files),
      },
      obstacle,
      missing: problem === undefined ? lacking : [problem, ...lacking],
    };
  }

  /**
   * Remains true after `tls.managed` is removed from the spec, for as long as a pod needs the certificate.
   */
  #isManaged(): boolean {
    const { metadata, spec, status } = this.#cluster;
    const isMounted = this.#present.some(
      (each) => each?.secretName === managedCertificateName(metadata.name),
    );
    return spec.tls?.managed === true || (isMounted && status.tls?.authority !== undefined);
  }

  /** Whether any settings are safe, because the cluster is hibernated or has not started. */
  #isIdle(): boolean {
    const { statefulSet, pods } = this.#workload;
    if (pods.length === 0 && replicasOf(statefulSet) === 0) return true;
    const isNew = this.#cluster.status.clusterId === undefined;
    return isNew && pods.every((pod) => statusOf(pod).phase === 'Pending');
  }

  async #choose(lacking: readonly string[]): Promise<TlsChoice> {
    const { statefulSet, pods } = this.#workload;
    const { observedGeneration = 0 } = (statefulSet?.['status'] ?? {}) as { observedGeneration?: number };
    const isObserved =
      statefulSet !== undefined && observedGeneration >= (statefulSet.metadata.generation ?? 0);
    return chooseTls({
      wanted: this.#wanted,
      template: this.#present[0],
      // Shards connect to each other, so they pass through each phase together.
      pods: [...pods, ...podsOfShards(this.#tools.cached, this.#cluster)].map(tlsOfPod),
      // During a recovery, pods copy data from each other without a fallback to plaintext.
      isComplete:
        isObserved && pods.length >= replicasOf(statefulSet) && this.#cluster.status.recovery?.done !== false,
      certificateObstacle: await this.#certificateObstacle(lacking),
      gatewayObstacle: gatewayTlsObstacle(this.#tools.cached, this.#cluster),
    });
  }

  async #certificateObstacle([lacking]: readonly string[]): Promise<TlsObstacle | undefined> {
    const secretName = this.#wanted?.secretName;
    if (secretName === undefined || secretName === this.#present[0]?.secretName) return undefined;
    if (lacking !== undefined)
      return { message: `the pods keep their TLS settings while ${lacking}`, needsPerson: false };
    const files = (await this.#filesOf(secretName)) ?? {};
    const refused = (why: string): TlsObstacle => ({
      message: `the Secret ${secretName} is not rolled out to the pods, because ${why}`,
      needsPerson: true,
    });
    const fault = await this.#faultOf(secretName);
    if (fault !== undefined) return refused(`${fault}: correct the Secret`);
    for (const other of new Set(this.#present.flatMap((each) => each?.secretName ?? []))) {
      const theirs = (await this.#filesOf(other)) ?? {};
      // The new Secret may be what repairs a cluster whose certificate is gone or has expired.
      if ((await this.#faultOf(other)) !== undefined) continue;
      if (isTrusted(files, theirs) && isTrusted(theirs, files)) continue;
      const isEditable = !this.#isManagedSecret(secretName) && !this.#isManagedSecret(other);
      return refused(
        `it and the Secret ${other} of the running pods do not trust each other: ` +
          (isEditable ? 'add both CAs to ca.crt of both Secrets, or ' : '') +
          'turn TLS off and wait until status.tls is gone before you turn it on again',
      );
    }
    return undefined;
  }

  /**
   * Returns advice for pods that were started with an earlier Secret that is now missing or unusable. Without
   * that Secret, the operator cannot tell whether it trusts their certificate.
   */
  async #unverifiable(secretName: string): Promise<string | undefined> {
    const { pods } = this.#workload;
    const mountedBy = (pod: LooseObject): string => tlsOfPod(pod)?.secretName ?? secretName;
    for (const earlier of new Set(pods.map(mountedBy))) {
      const fault = earlier === secretName ? undefined : await this.#faultOf(earlier);
      if (fault === undefined) continue;
      const names = pods.filter((pod) => mountedBy(pod) === earlier).map(({ metadata }) => metadata.name);
      return (
        `the operator cannot reach the pods that were started with the Secret ${earlier} (${fault}), so it ` +
        `cannot move them to the Secret ${secretName} one by one. Restart them together, which interrupts ` +
        `clients and keeps the data: run "${kubectlCommand(this.#cluster.metadata, 'delete', 'pod', ...names.toSorted())}", or set ` +
        'spec.hibernated and remove it when the pods are gone'
      );
    }
    return undefined;
  }

  /** Says why replicas could not connect to each other with this Secret. */
  async #faultOf(secretName: string): Promise<string | undefined> {
    const { name, namespace } = this.#cluster.metadata;
    const files = await this.#filesOf(secretName);
    const host = podHost(podName(name, 0), name, namespace);
    return lackingText(secretName, TLS_KEYS, files) ?? whyUnusable(files ?? {}, host, this.#nowMs);
  }

  /** The `ca.crt` that clients have. Running pods keep their certificate when its Secret is deleted. */
  #publishedAuthority(): string | undefined {
    const {
      metadata: { name: cluster, namespace },
      spec: { users = [] },
    } = this.#cluster;
    const ofUsers = users.map((user) => ownUserSecretName(cluster, user.name));
    return [serviceBindingName(cluster), ownAuthSecretName(cluster), ...ofUsers]
      .map((name) => dataOf(this.#tools.cached.find(SECRET, { namespace, name }))?.['ca.crt'])
      .find((authority) => authority !== undefined);
  }

  async #lacking(): Promise<string[]> {
    if (this.#wanted === undefined) return [];
    const { secretName, clientAuthoritySecretName: clients } = this.#wanted;
    return [
      lackingText(secretName, TLS_KEYS, await this.#filesOf(secretName)),
      clients === undefined ? undefined : lackingText(clients, ['ca.crt'], await this.#filesOf(clients)),
    ].filter((message) => message !== undefined);
  }

  async #filesOf(secretName: string): Promise<SecretData | undefined> {
    if (this.#isManagedSecret(secretName)) return this.#managed?.files;
    return await this.#tools.named.read(this.#cluster.metadata.namespace, secretName);
  }

  #isManagedSecret(secretName: string): boolean {
    return this.#managed !== undefined && secretName === managedCertificateName(this.#cluster.metadata.name);
  }

  #expiry(secretName: string, files: SecretData | undefined): Partial<TlsStatus> {
    const [leaf] = certificatesIn(files?.['tls.crt']);
    const ofLeaf = leaf === undefined ? {} : { certificateExpiresAt: timeText(leaf.validToDate.getTime()) };
    if (!this.#isManagedSecret(secretName)) return ofLeaf;
    const [authority] = certificatesIn(files?.['ca.crt']);
    if (authority !== undefined) {
      const authorityExpiresAt = timeText(authority.validToDate.getTime());
      return { ...ofLeaf, authority: authorityId(authority.publicKey), authorityExpiresAt };
    }
    // If both Secrets are lost, only the status shows that clients trust an authority.
    const published = this.#cluster.status.tls?.authority;
    return published === undefined ? ofLeaf : { ...ofLeaf, authority: published };
  }
}

/** The authority with which the operator verifies this pod, or undefined if it connects without TLS. */
export function authorityFor(pod: LooseObject, { clients, trusted = '' }: ObservedTls): string | undefined {
  const settings = tlsOfPod(pod);
  return settings === undefined || (settings.allowPlaintext && clients === undefined) ? undefined : trusted;
}

function tlsOfPod(pod: LooseObject): TlsSettings | undefined {
  return settingsOf(podSpec(pod));
}

function settingsOf(spec: PodSpec): TlsSettings | undefined {
  const volumes = secretVolumes(spec);
  const secretName = volumes.get(TLS_VOLUME);
  const args = spec.containers?.find(({ name }) => name === 'node')?.args ?? [];
  // A webhook may inject a volume of the same name for a sidecar.
  const hasCertificate = args.some((arg) => arg.startsWith(`--${CERTIFICATE_OPTION}=`));
  if (secretName === undefined || !hasCertificate) return undefined;
  return {
    secretName,
    clientAuthoritySecretName: volumes.get(CLIENT_AUTHORITY_VOLUME),
    allowPlaintext: args.includes(ALLOW_PLAINTEXT_OPTION),
  };
}

function replicasOf(statefulSet: LooseObject | undefined): number {
  return (statefulSet?.['spec'] as { replicas?: number } | undefined)?.replicas ?? 0;
}
