import { isIP } from 'node:net';
import { type Timing, TIMING } from '../../paxos/timing.ts';

/** The DNS of a typical Kubernetes cluster caches answers for 30 s. The rest leaves time to dial again. */
const PEER_WAIT_BEHIND_DNS_MS = 40_000;

/**
 * Returns the timing of a replica that its peers dial at `host`. A restored machine often has a new IP
 * address, which a name server can hide from them for a while. A name without a dot typically comes from the
 * hosts file or from Docker, neither of which caches.
 */
export function timingAt(host: string): Timing {
  const isDomainName = isIP(host) === 0 && host.includes('.');
  return isDomainName ? { ...TIMING, peerWaitMs: PEER_WAIT_BEHIND_DNS_MS } : TIMING;
}
