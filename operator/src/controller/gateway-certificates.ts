/** Issues or checks the certificates of the gateways. A fault in them never holds up the replicas. */
import type { DesiredStateInput } from '../desired/desired-state-input.ts';
import { gatewayCertificateName } from '../desired/gateway/gateway-tls.ts';
import { gatewayName, managedCertificateName, peerServiceName, serviceHost } from '../desired/names.ts';
import { whyUnusableForGateway } from '../pki/certificates.ts';
import type { PaxosCluster } from '../resource/paxos-cluster.ts';
import { GATEWAY_RULES } from '../resource/spec/gateway.ts';
import type { ManagedCertificates } from './managed-certificates.ts';
import type { NamedSecrets } from './named-secrets.ts';
import { lackingText, type SecretData } from './secret-data.ts';

export interface GatewayCertificates {
  /** Why the gateways must not get these certificates. */
  readonly fault?: string | undefined;
  /** The name of the Secret with the certificate that the operator has issued. */
  readonly managedSecret?: string | undefined;
  /** The CA of the other cluster of a pair. */
  readonly sourceAuthority?: string | undefined;
}

export async function gatewayCertificates(
  { named, certificates }: { readonly named: NamedSecrets; readonly certificates: ManagedCertificates },
  cluster: PaxosCluster & Pick<DesiredStateInput, 'tls'>,
  nowMs: number,
): Promise<GatewayCertificates> {
  const { metadata, spec, tls } = cluster;
  if (spec.gateway === undefined || tls.pods === undefined) return {};
  const unmet = GATEWAY_RULES.find((rule) => !rule.holds(spec));
  if (unmet !== undefined)
    return {
      fault: `spec.${unmet.field} ${unmet.must}. To do without gateways, set spec.gateway.enabled to false`,
    };
  const { name, namespace } = metadata;
  const peerDomain = serviceHost(peerServiceName(name), namespace);
  const faultOf = (
    secret: string,
    files: SecretData | undefined,
    servedHost?: string,
  ): string | undefined => {
    const why = whyUnusableForGateway(
      { ...files, 'ca.crt': tls.authority ?? '' },
      { peerDomain, servedHost },
      nowMs,
    );
    return lackingText(secret, ['tls.crt', 'tls.key'], files) ?? (why && `in the Secret ${secret}, ${why}`);
  };
  const server = gatewayCertificateName(cluster);
  const client = spec.gateway.clientCertificateSecretName;
  const managed =
    server === managedCertificateName(gatewayName(name))
      ? await certificates.maintainForGateways(cluster, nowMs)
      : undefined;
  const files = managed === undefined ? await named.read(namespace, server) : managed.files;
  const ofSource = spec.standby?.source?.authoritySecretName ?? spec.standby?.source?.secretName;
  return {
    sourceAuthority: ofSource && (await named.read(namespace, ofSource))?.['ca.crt'],
    managedSecret: managed?.secretNames[0],
    fault:
      managed?.problem ??
      faultOf(server, files, serviceHost(gatewayName(name), namespace)) ??
      (client === undefined ? undefined : faultOf(client, await named.read(namespace, client))),
  };
}
