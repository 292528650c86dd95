/** The Sentinel port of the replicas. Without `spec.sentinel`, no object mentions it. */
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { externalAddress } from './external-addresses.ts';
import { hostAndPort } from '../../../node/lib/addresses.ts';
import { gatewayName, serviceHost } from './names.ts';
import { PORTS, type PortName, type ServicePort, servicePorts } from './ports.ts';

/** Redisson refuses to start unless it reaches Sentinels at two addresses, so the Service has two ports. */
const SECOND_PORT = 26_380;

export function sentinelPorts(spec: PaxosClusterSpec): PortName[] {
  return spec.sentinel === undefined ? [] : ['sentinel'];
}

/** The additional port of the Service for clients, which also leads to the Sentinel port of the pods. */
export function secondSentinelPorts(spec: PaxosClusterSpec): ServicePort[] {
  if (!listsSentinels(spec)) return [];
  return servicePorts(['sentinel']).map((port) => ({ ...port, name: 'sentinel-2', port: SECOND_PORT }));
}

/** Behind node ports or a port map, the operator does not know at which ports clients reach the Service. */
function listsSentinels({ sentinel, service }: PaxosClusterSpec): boolean {
  if (sentinel === undefined) return false;
  const external = externalAddress(service);
  return external === undefined || (service.type === 'LoadBalancer' && external.redisPort === PORTS.redis);
}

/** The replicas name a Service as the master, so clients never have to switch. */
export function sentinelOptions({ metadata, spec, hasGatewaysByDefault }: DesiredStateInput): string[] {
  if (spec.sentinel === undefined) return [];
  const external = externalAddress(spec.service);
  const { host, redisPort } = external ?? {
    host: serviceHost(metadata.name, metadata.namespace),
    redisPort: PORTS.redis,
  };
  const namesGateways =
    external === undefined && spec.gateway?.bind === true && hasGatewaysByDefault === true;
  const master = namesGateways ? serviceHost(gatewayName(metadata.name), metadata.namespace) : host;
  const addresses = [PORTS.sentinel, SECOND_PORT].map((port) => hostAndPort(host, port));
  return [
    `--sentinel-port=${PORTS.sentinel}`,
    `--sentinel-master-name=${spec.sentinel.masterName}`,
    `--sentinel-master-address=${hostAndPort(master, redisPort)}`,
    ...(listsSentinels(spec) ? [`--sentinel-addresses=${addresses.join(',')}`] : []),
  ];
}
