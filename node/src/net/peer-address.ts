/** The address of a peer port. Two different addresses may lead to the same replica; only a probe tells. */
export interface PeerAddress {
  readonly host: string;
  readonly peerPort: number;
}

export function samePeer(one: PeerAddress, other: PeerAddress): boolean {
  return one.peerPort === other.peerPort && plain(one.host) === plain(other.host);
}

/** As in `--peers`. */
export function peerText({ host, peerPort }: PeerAddress): string {
  return host.includes(':') ? `[${host}]:${peerPort}` : `${host}:${peerPort}`;
}

/** Host names are case-insensitive, and may end with a dot. */
function plain(host: string): string {
  return host.toLowerCase().replace(/\.$/, '');
}
