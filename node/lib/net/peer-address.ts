/** The address of a peer port. Two addresses may lead to the same replica, which only a probe can detect. */
import { hostAndPort } from '../addresses.ts';
export interface PeerAddress {
  readonly host: string;
  readonly peerPort: number;
}

export function samePeer(one: PeerAddress, other: PeerAddress): boolean {
  return one.peerPort === other.peerPort && normalized(one.host) === normalized(other.host);
}

/** Formats the address in the syntax of `--peers`. */
export function peerText({ host, peerPort }: PeerAddress): string {
  return hostAndPort(host, peerPort);
}

/** Host names are case-insensitive, and may end with a dot. */
function normalized(host: string): string {
  return host.toLowerCase().replace(/\.$/, '');
}
