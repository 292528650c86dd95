/** The ports of a pod, grouped by purpose. */
import type { V1NetworkPolicyPort } from '@kubernetes/client-node';
import { PORTS as DEFAULT_PORTS, SENTINEL_PORT } from '../resource/ports.ts';

export const PORTS = { ...DEFAULT_PORTS, sentinel: SENTINEL_PORT } as const;

export type PortName = keyof typeof PORTS;

export const CLIENT_PORTS: readonly PortName[] = ['redis', 'http', 'cluster'];
/** `paxosctl` finds the leader of each shard at the admin ports, and sends commands on keys to it. */
export const PAXOSCTL_PORTS: readonly PortName[] = ['admin', ...CLIENT_PORTS];
/** Without the optional Sentinel port. */
export const ALL_PORTS: readonly PortName[] = ['redis', 'peer', 'http', 'admin', 'cluster'];

export interface ServicePort {
  readonly name: string;
  readonly port: number;
  readonly targetPort: PortName;
  readonly protocol: string;
}

/** For a Service. */
export function servicePorts(names: readonly PortName[]): ServicePort[] {
  return names.map((name) => ({ name, port: PORTS[name], targetPort: name, protocol: 'TCP' }));
}

/** For a NetworkPolicy: by number, since some networks do not support names. */
export function policyPorts(names: readonly PortName[]): V1NetworkPolicyPort[] {
  return names.map((name) => ({ port: PORTS[name], protocol: 'TCP' }));
}
