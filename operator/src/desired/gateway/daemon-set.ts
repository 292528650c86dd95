/** The DaemonSet of the gateways. */
import type { V1Container, V1DaemonSet, V1EnvVar, V1PodTemplateSpec } from '@kubernetes/client-node';
import type { GatewaySpec } from '../../resource/spec/gateway.ts';
import { givenOptions } from '../archive/location.ts';
import type { DesiredStateInput, GatewayRollout } from '../desired-state-input.ts';
import { gatewayPodSelector } from '../labels.ts';
import type { Manifest } from '../manifest.ts';
import { meshAnnotations, meshLabels } from '../mesh.ts';
import { gatewayName, peerServiceName, serviceHost } from '../names.ts';
import { GENERATION_ANNOTATION, inheritedMetadata, type Owned } from '../owned-object.ts';
import { DRAIN_SECONDS, ifGiven, podBasics, RESTRICTED, sharedFields } from '../pod-template.ts';
import { PORTS, type PortName } from '../ports.ts';
import { probes } from '../probes.ts';
import { gatewayHeader } from './gateway-header.ts';
import { gatewayTlsMounts, gatewayTlsOptions, knowsSource } from './gateway-tls.ts';
import { lastToLeave } from './last-to-leave.ts';
import { gatewayPlacement } from './placement.ts';

export const GATEWAY_PORTS: readonly PortName[] = ['redis', 'admin'];
/** On each node, the old gateway stops only when the new one is ready. */
const SURGE = { type: 'RollingUpdate', rollingUpdate: { maxSurge: '25%', maxUnavailable: 0 } };
/** Beyond the quorum timeout, a stopping gateway takes up to 10 s. The rest is for slow machines. */
const STOP_SECONDS = 15;

export function gatewayDaemonSet(
  input: DesiredStateInput,
  gateway: GatewaySpec,
  rollout: GatewayRollout,
): Owned<V1DaemonSet> {
  const { generation } = rollout;
  return {
    ...gatewayHeader(input, 'DaemonSet', { annotations: { [GENERATION_ANNOTATION]: String(generation) } }),
    spec: {
      selector: { matchLabels: gatewayPodSelector(input.metadata.name) },
      updateStrategy: SURGE,
      revisionHistoryLimit: 1,
      template: template(input, gateway, rollout),
    },
  };
}

/**
 * The pods lack the labels that select replicas. They also lack `app.kubernetes.io/managed-by`, so that the
 * operator's cache does not grow with the number of nodes.
 */
function template(
  input: DesiredStateInput,
  gateway: GatewaySpec,
  { clusterId, nodeTraits }: GatewayRollout,
): Manifest<V1PodTemplateSpec> {
  const { name } = input.metadata;
  const inherited = inheritedMetadata(input);
  const { lingerSeconds, annotations, tolerations } = lastToLeave(input, gateway);
  const placement = gatewayPlacement(gateway, nodeTraits);
  const { hostUsers, ...shared } = sharedFields(input);
  const isEarlier = input.keepsEarlierPods === true;
  return {
    metadata: {
      labels: {
        ...(!isEarlier && meshLabels(input.spec)),
        ...inherited.labels,
        ...gateway.pod?.labels,
        'app.kubernetes.io/name': 'paxoskv-gateway',
        'app.kubernetes.io/part-of': 'paxoskv',
        ...gatewayPodSelector(name),
      },
      annotations: {
        ...annotations,
        ...meshAnnotations(input.spec),
        ...inherited.annotations,
        ...gateway.pod?.annotations,
      },
    },
    spec: {
      ...podBasics(input),
      ...shared,
      ...(!isEarlier && ifGiven('hostUsers', hostUsers)),
      serviceAccountName: gatewayName(name),
      terminationGracePeriodSeconds:
        lingerSeconds + DRAIN_SECONDS + gateway.quorumTimeoutSeconds + STOP_SECONDS,
      ...placement,
      tolerations: [...tolerations, ...placement.tolerations],
      ...ifGiven('priorityClassName', gateway.priorityClassName),
      containers: [container(input, gateway, clusterId)],
      volumes: gatewayTlsMounts(input).map(({ volume }) => volume),
    },
  };
}

/** It is a variable. Changing it to an option would restart all gateways. */
function preference({ prefer, pod }: GatewaySpec): Manifest<V1EnvVar>[] {
  const name = 'PAXOSKV_PREFER';
  const isOverridden = pod?.env?.some((given) => given.name === name) === true;
  return prefer === undefined || isOverridden ? [] : [{ name, value: prefer.toLowerCase() }];
}

function container(input: DesiredStateInput, gateway: GatewaySpec, clusterId: string): Manifest<V1Container> {
  const { metadata, spec, network } = input;
  const mounts = gatewayTlsMounts(input);
  const source = knowsSource(input) ? spec.standby?.source : undefined;
  // The headless Service has the addresses of all replicas, so scaling restarts no gateway. The other has a
  // fixed address, which works while the caches of DNS know no current replica.
  const services = [peerServiceName(metadata.name), metadata.name];
  return {
    name: 'gateway',
    image: gateway.image ?? spec.image,
    imagePullPolicy: spec.imagePullPolicy,
    command: ['paxoskv-gateway'],
    args: [
      `--endpoints=${services.map((name) => `${serviceHost(name, metadata.namespace)}:${PORTS.redis}`).join()}`,
      // A pod of another cluster can get the address of a replica. Without shards, a recovery changes the id.
      `--cluster-id=${clusterId}`,
      `--listen-host=${network.listenHost}`,
      `--drain-time=${DRAIN_SECONDS}s`,
      `--quorum-timeout=${gateway.quorumTimeoutSeconds}s`,
      ...givenOptions({
        'standby-endpoints': source?.gatewayEndpoints?.join(','),
        'standby-server-name': source?.serverName,
      }),
      ...gatewayTlsOptions(input),
      ...mounts.flatMap(({ options }) => options),
    ],
    env: [...lastToLeave(input, gateway).env, ...preference(gateway), ...(gateway.pod?.env ?? [])],
    ports: GATEWAY_PORTS.map((name) => ({ name, containerPort: PORTS[name], protocol: 'TCP' })),
    resources: gateway.resources,
    ...probes('HTTP'),
    securityContext: RESTRICTED,
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: mounts.map(({ volumeMount }) => volumeMount),
  };
}
