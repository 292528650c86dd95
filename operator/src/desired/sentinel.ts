/** The Sentinel port of the replicas. Without `spec.sentinel`, no object mentions it. */
import type { PaxosClusterSpec } from '../resource/spec/spec.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { externalAddress, hostAndPort } from './external-addresses.ts';
import { serviceHost } from './names.ts';
import { PORTS, type PortName } from './ports.ts';

export function sentinelPorts(spec: PaxosClusterSpec): PortName[] {
  return spec.sentinel === undefined ? [] : ['sentinel'];
}

/** The replicas name the Service as the master, so clients never have to switch. */
export function sentinelOptions({ metadata, spec }: DesiredStateInput): string[] {
  if (spec.sentinel === undefined) return [];
  const { host, redisPort } = externalAddress(spec.service) ?? {
    host: serviceHost(metadata.name, metadata.namespace),
    redisPort: PORTS.redis,
  };
  return [
    `--sentinel-port=${PORTS.sentinel}`,
    `--sentinel-master-name=${spec.sentinel.masterName}`,
    `--sentinel-master-address=${hostAndPort(host, redisPort)}`,
  ];
}
