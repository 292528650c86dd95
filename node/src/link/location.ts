/**
 * Replicas tell each other their IP addresses, because DNS may return the previous address of a restarted
 * replica for half a minute. A location is only a hint: the handshake decides who has answered. Pure.
 */
import { isIP } from 'node:net';
import { isLoopback } from '../../lib/addresses.ts';
import { type ReplicaId, replicaText } from '../paxos/ballot.ts';

export interface Location {
  readonly replica: ReplicaId;
  readonly ip: string;
}

/** It is sent in a pong. */
export function encodeLocation({ replica, ip }: Location): string {
  return `${replicaText(replica)} at ${ip}`;
}

export function parseLocation(text: string): Location | undefined {
  const [, id, ip = ''] = /^([0-9a-f]{12}) at ([0-9a-f.:]+)$/.exec(text) ?? [];
  return id === undefined || isIP(ip) === 0 ? undefined : { replica: Number.parseInt(id, 16), ip };
}

/**
 * Whether no NAT lies between this replica and a peer that claims an address. The sidecar of a service mesh
 * connects from a loopback address, but leaves the addresses of pods valid.
 */
export function isDirect(claimedIp: string, remoteIp: string): boolean {
  return claimedIp === remoteIp || isLoopback(remoteIp);
}

/**
 * Attempts alternate between a reported address and DNS, because either may be outdated, and a busy peer can
 * fail an attempt at the right address. `attempt` selects among the addresses of the name.
 */
export function nextRoute(
  failures: number,
  reportedIp: string | undefined,
): { readonly ip?: string; readonly attempt: number } {
  if (reportedIp === undefined) return { attempt: failures };
  return failures % 2 === 0 ? { ip: reportedIp, attempt: 0 } : { attempt: (failures - 1) / 2 };
}
