/** The objects of a cluster's gateways. */
import type { V1NetworkPolicy, V1Secret, V1Service } from '@kubernetes/client-node';
import { withAppProtocols } from '../app-protocols.ts';
import { NOT_BACKED_UP } from '../backup-exclusion.ts';
import { serviceFor } from '../client-service.ts';
import { connectionEntries, gatewayRoute, secretOf } from '../connection-entries.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { GATEWAY_SERVICE, gatewayPodSelector } from '../labels.ts';
import { managedTlsSecret } from '../managed-tls-secrets.ts';
import { meshLabels } from '../mesh.ts';
import { clusterRelabelings, monitorKind, monitorSpec } from '../monitor.ts';
import {
  certManagerSecretName,
  gatewayAuthorityName,
  gatewayBindingName,
  gatewayExternalName,
  gatewayName,
  managedCertificateName,
} from '../names.ts';
import { adminPeers, allow } from '../network-policy.ts';
import type { ObjectHeader, Owned, OwnedObject } from '../owned-object.ts';
import { servicePorts } from '../ports.ts';
import { defaultLogin } from '../service-binding.ts';
import { GATEWAY_PORTS, gatewayDaemonSet } from './daemon-set.ts';
import { gatewayHeader } from './gateway-header.ts';
import { gatewayAuthority, gatewayCertificate } from './gateway-tls.ts';

/** The pods come after the objects that they need and the policy that protects them. */
export function gatewayObjects(input: DesiredStateInput): OwnedObject[] {
  const { gateway, networkPolicy } = input.spec;
  if (gateway === undefined) return [];
  const { rollout, managedSecret } = input.gateways ?? {};
  return [
    // The replicas' account may have a cloud role, or an identity in a service mesh.
    { ...gatewayHeader(input, 'ServiceAccount'), automountServiceAccountToken: false },
    gatewayAuthority(input),
    gatewayCertificate(input),
    managedSecret === undefined ? undefined : managedTlsSecret(input, managedSecret),
    networkPolicy.enabled ? policy(input) : undefined,
    withAppProtocols(service(input), input.tls),
    externalService(input),
    rollout !== undefined && !isStopped(input) ? gatewayDaemonSet(input, gateway, rollout) : undefined,
    binding(input),
    monitor(input),
  ].filter((object) => object !== undefined);
}

function isStopped({ podCount, isRestoringShard, isCopy }: DesiredStateInput): boolean {
  return (podCount === 0 && isRestoringShard !== true) || isCopy === true;
}

/** The objects that are deleted unless `gatewayObjects` returns them. */
export function optionalGatewayObjects(input: DesiredStateInput): ObjectHeader[] {
  const { metadata, spec, gateways } = input;
  const daemonSet = gatewayHeader(input, 'DaemonSet');
  const bySetting = (['NetworkPolicy', 'ServiceMonitor', 'PodMonitor'] as const).map((kind) =>
    gatewayHeader(input, kind),
  );
  bySetting.push(gatewayHeader(input, 'Service', { name: gatewayExternalName(metadata.name) }));
  if (spec.gateway !== undefined) return isStopped(input) ? [daemonSet, ...bySetting] : bySetting;
  // Stopping gateways still accept connections, so their policy stays until they are gone.
  if (gateways?.exist === true) return [daemonSet];
  const own = gatewayName(metadata.name);
  return [
    ...bySetting,
    gatewayHeader(input, 'Service'),
    gatewayHeader(input, 'ServiceAccount'),
    gatewayHeader(input, 'Certificate', { name: certManagerSecretName(own) }),
    ...[
      gatewayBindingName(metadata.name),
      gatewayAuthorityName(metadata.name),
      managedCertificateName(own),
    ].map((name) => gatewayHeader(input, 'Secret', { name })),
  ];
}

function service(input: DesiredStateInput): Owned<V1Service> {
  return {
    ...gatewayHeader(input, 'Service', { labels: { ...meshLabels(input.spec), ...GATEWAY_SERVICE } }),
    spec: {
      type: 'ClusterIP',
      // A gateway on another node could fail while the application lives.
      internalTrafficPolicy: 'Local',
      selector: gatewayPodSelector(input.metadata.name),
      ports: servicePorts(GATEWAY_PORTS),
    },
  };
}

/** Unlike the other Service, it leads to the gateways of all nodes, and not to their admin ports. */
function externalService(input: DesiredStateInput): Owned<V1Service> | undefined {
  const { metadata, spec, tls } = input;
  if (spec.gateway?.externalService === undefined) return undefined;
  const { host: _, ...settings } = spec.gateway.externalService;
  const target = {
    name: gatewayExternalName(metadata.name),
    purpose: 'gateway-external',
    ports: servicePorts(['redis']),
  };
  const exposed = serviceFor(input, target, settings);
  return withAppProtocols(
    { ...exposed, spec: { ...exposed.spec, selector: gatewayPodSelector(metadata.name) } },
    tls,
  );
}

function policy(input: DesiredStateInput): Owned<V1NetworkPolicy> {
  const podSelector = { matchLabels: gatewayPodSelector(input.metadata.name) };
  return {
    ...gatewayHeader(input, 'NetworkPolicy'),
    spec: {
      podSelector,
      policyTypes: ['Ingress'],
      ingress: [
        ...allow(input.spec.networkPolicy.clients, ['redis']),
        ...allow(adminPeers(input), ['admin']),
        // A stopping gateway asks whether its successor is ready.
        ...allow([{ podSelector }], ['admin']),
      ],
    },
  };
}

function binding(input: DesiredStateInput): Owned<V1Secret> | undefined {
  if (input.binding === undefined) return undefined;
  const name = gatewayBindingName(input.metadata.name);
  const { metadata } = gatewayHeader(input, 'Secret', { name, labels: NOT_BACKED_UP });
  return secretOf(metadata, connectionEntries(gatewayRoute(input), defaultLogin(input.binding)));
}

/** A monitor of their own puts the gateways into another job than the replicas, which the alerts rely on. */
function monitor(input: DesiredStateInput): OwnedObject | undefined {
  const kind = monitorKind(input);
  if (kind === undefined) return undefined;
  const { name } = input.metadata;
  const { labels = {}, interval } = input.spec.monitoring;
  const endpoint = { port: 'admin', path: '/metrics', interval, relabelings: clusterRelabelings(name) };
  return {
    ...gatewayHeader(input, kind, { labels }),
    spec: monitorSpec(kind, gatewayPodSelector(name), endpoint),
  };
}
