/** Keeps the Secrets of `tls.managed` up to date. `pki/renewal.ts` decides what changes and when. */
import { managedCertificateHosts, withClusterDomain } from '../desired/certificate.ts';
import { gatewayHosts } from '../desired/gateway/gateway-tls.ts';
import { CLUSTER_LABEL } from '../desired/labels.ts';
import { managedTlsSecret } from '../desired/managed-tls-secrets.ts';
import { gatewayName, managedAuthorityName, managedCertificateName } from '../desired/names.ts';
import { SECRET } from '../kube/builtin-kinds.ts';
import { isRefusal } from '../kube/errors.ts';
import type { ObjectName } from '../kube/kube-object.ts';
import { authorityKeyIn, nextStep, type PkiChange, type PkiState } from '../pki/renewal.ts';
import type { PlannedEvent } from '../plan/decision.ts';
import { REPLACE_AUTHORITY_ANNOTATION } from '../resource/annotations.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { ClusterMemory } from './cluster-memory.ts';
import type { LooseObject } from './cluster-objects.ts';
import type { SecretTools } from './generated-secrets.ts';
import { dataOf, type SecretData, storeValues } from './secret-data.ts';
import type { Reason } from '../resource/status/reasons.ts';
import { kubectlCommand } from '../resource/kubectl-command.ts';

/** The longest sequence restores the authority, replaces it and publishes it. */
const CHANGES_MAX = 4;

type Secrets = Readonly<Record<'authority' | 'server', LooseObject | undefined>>;

export interface ManagedCertificate {
  /** The data of the certificate's Secret. */
  readonly files: SecretData | undefined;
  /** The names of those of its Secrets that exist and belong to the cluster. */
  readonly secretNames: readonly string[];
  /** Why the certificate cannot be issued or renewed. */
  readonly problem: string | undefined;
}

export class ManagedCertificates {
  readonly #tools: SecretTools;
  readonly #clusterDomain: string;
  /** The last intact data of the authority, by the name of its Secret. */
  readonly #memory = new ClusterMemory<SecretData>();

  constructor(tools: SecretTools, clusterDomain: string) {
    this.#clusterDomain = clusterDomain;
    this.#tools = tools;
  }

  forget(cluster: ObjectName): void {
    this.#memory.forget(cluster);
  }

  /** Changes nothing if the cluster is paused or being deleted. */
  async maintain(cluster: PaxosCluster, nowMs: number): Promise<ManagedCertificate> {
    const { api, cached, recordEvent } = this.#tools;
    const { namespace, name, deletionTimestamp } = cluster.metadata;
    const names = { authority: managedAuthorityName(name), server: managedCertificateName(name) };
    let secrets: Secrets = {
      authority: cached.find(SECRET, { namespace, name: names.authority }),
      server: cached.find(SECRET, { namespace, name: names.server }),
    };
    const result = (problem?: string): ManagedCertificate => ({
      files: isForeign(secrets.server, name) ? undefined : dataOf(secrets.server),
      secretNames: Object.values(secrets).flatMap((secret) =>
        secret === undefined || isForeign(secret, name) ? [] : [secret.metadata.name],
      ),
      problem,
    });
    if (
      takenName(secrets, name) === undefined &&
      nextStep(this.#stateOf(cluster, secrets, nowMs)).kind === 'none'
    )
      return result();
    // The cache may be stale, and does not have the Secrets of users.
    secrets = {
      authority: await api.find<LooseObject>(SECRET, { namespace, name: names.authority }),
      server: await api.find<LooseObject>(SECRET, { namespace, name: names.server }),
    };
    const taken = takenName(secrets, name);
    if (taken !== undefined) return result(taken);
    for (let changes = 0; changes < CHANGES_MAX; changes += 1) {
      const state = this.#stateOf(cluster, secrets, nowMs);
      const step = nextStep(state);
      if (step.kind === 'lost') return result(lostText(cluster.metadata, step.id));
      if (step.kind === 'none' || cluster.spec.paused || deletionTimestamp !== undefined) break;
      const { carryOut } = await import('../pki/issuer.ts');
      const { secret, files } = await carryOut(step, state);
      try {
        const stored = await storeValues(
          api,
          managedTlsSecret(cluster, names[secret]),
          files,
          secrets[secret],
        );
        secrets = { ...secrets, [secret]: stored };
      } catch (error) {
        // For example a quota or an admission policy. Everything else continues.
        if (!isRefusal(error)) throw error;
        return result(`the Secret ${names[secret]} cannot be written: ${error.message}`);
      }
      recordEvent(cluster, eventOf(step, names[secret]));
    }
    return result();
  }

  /**
   * To be called after `maintain`, whose authority it uses. The gateways' certificate is renewed, and moves
   * to a new authority, by the same rules as that of the replicas.
   */
  async maintainForGateways(cluster: PaxosCluster, nowMs: number): Promise<ManagedCertificate> {
    const { api, cached, recordEvent } = this.#tools;
    const { namespace, name, deletionTimestamp } = cluster.metadata;
    const secret = { namespace, name: managedCertificateName(gatewayName(name)) };
    const hosts = withClusterDomain(gatewayHosts(cluster), this.#clusterDomain);
    let server = cached.find(SECRET, secret);
    const nextChange = (): PkiChange | undefined => {
      const state = this.#stateOf(cluster, { authority: undefined, server }, nowMs);
      const step = nextStep({ ...state, authority: state.authorityCopy, hosts });
      return step.kind === 'issue' || step.kind === 'publish' ? step : undefined;
    };
    let change = cluster.spec.paused || deletionTimestamp !== undefined ? undefined : nextChange();
    if (change !== undefined) {
      server = await api.find<LooseObject>(SECRET, secret);
      change = nextChange();
    }
    let problem = takenName({ authority: undefined, server }, name);
    if (problem !== undefined) return { files: undefined, secretNames: [], problem };
    if (change !== undefined) {
      const { carryOut } = await import('../pki/issuer.ts');
      const { files } = await carryOut(change, { hosts, nowMs }, 'gateway');
      try {
        server = await storeValues(api, managedTlsSecret(cluster, secret.name), files, server);
        recordEvent(cluster, eventOf(change, secret.name));
      } catch (error) {
        if (!isRefusal(error)) throw error;
        problem = `the Secret ${secret.name} cannot be written: ${error.message}`;
      }
    }
    return { files: dataOf(server), secretNames: server === undefined ? [] : [secret.name], problem };
  }

  /** Also remembers the authority, if it is intact. */
  #stateOf(cluster: PaxosCluster, secrets: Secrets, nowMs: number): PkiState {
    const { metadata, status } = cluster;
    const memory = this.#memory.of(metadata);
    const name = managedAuthorityName(metadata.name);
    const authority = dataOf(secrets.authority);
    if (authority !== undefined && authorityKeyIn(authority) !== undefined) memory.set(name, authority);
    return {
      authority,
      server: dataOf(secrets.server),
      authorityCopy: memory.get(name),
      publishedId: status.tls?.authority,
      replacedId: metadata.annotations[REPLACE_AUTHORITY_ANNOTATION],
      hosts: managedCertificateHosts(cluster, this.#clusterDomain),
      nowMs,
    };
  }
}

function isForeign(secret: LooseObject | undefined, cluster: string): boolean {
  return secret !== undefined && secret.metadata.labels?.[CLUSTER_LABEL] !== cluster;
}

function takenName(secrets: Secrets, cluster: string): string | undefined {
  const foreign = Object.values(secrets).find((secret) => isForeign(secret, cluster));
  return (
    foreign &&
    `the Secret ${foreign.metadata.name} does not belong to this cluster, and tls.managed needs its name: ` +
      `delete it, or give it the label ${CLUSTER_LABEL}=${cluster} if it is a backup`
  );
}

function lostText(cluster: PaxosCluster['metadata'], id: string): string {
  return (
    `the Secret ${managedAuthorityName(cluster.name)} is missing or damaged, so the certificate cannot be renewed: ` +
    'restore it from a backup, or request a new certificate authority, which clients must then trust, with ' +
    `"${kubectlCommand(cluster, 'annotate', '--overwrite', 'paxoscluster', cluster.name, `${REPLACE_AUTHORITY_ANNOTATION}=${id}`)}"`
  );
}

function eventOf(change: PkiChange, secretName: string): PlannedEvent {
  const event = (type: PlannedEvent['type'], reason: Reason, text: string): PlannedEvent => ({
    type,
    reason,
    message: `Secret ${secretName}: ${text}`,
  });
  switch (change.kind) {
    case 'createAuthority':
      return event('Normal', 'AuthorityCreated', 'created a certificate authority');
    case 'replaceAuthority':
      return event(
        'Warning',
        'AuthorityReplaced',
        `replaced the certificate authority, because ${change.why}. Clients must reload ca.crt within an hour`,
      );
    case 'restoreAuthority':
      return event(
        'Warning',
        'SecretRestored',
        "restored the same certificate authority from the operator's memory",
      );
    case 'renewAuthority':
      return event('Normal', 'AuthorityRenewed', 'renewed the CA certificate with the same key');
    case 'issue':
      return event('Normal', 'CertificateIssued', `issued a certificate, because ${change.why}`);
    case 'publish':
      return event('Normal', 'TrustUpdated', 'updated the CA certificates in ca.crt');
  }
}
