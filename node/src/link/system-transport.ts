/** The real clock, resolver and sockets of the links. */
import { resolveHost } from '../../lib/net/resolve-host.ts';
import type { Tls } from '../../lib/tls/tls.ts';
import { PeerServer } from './peer-server.ts';
import type { LinkClock, Transport } from './transport.ts';
import { dialWebSocket } from './websocket-dialer.ts';

export const SYSTEM_LINK_CLOCK: LinkClock = {
  nowMs: () => performance.now(),
  clockMs: () => Date.now(),
  after: (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return () => clearTimeout(timer);
  },
  defer: (run) => process.nextTick(run),
};

/** `pendingMax` lowers the limit for connections without a hello, for when few files may be open. */
export function systemTransport(tls: Tls | undefined, pendingMax?: number): Transport {
  return {
    clock: SYSTEM_LINK_CLOCK,
    resolve: resolveHost,
    dial: (route, handlers) => dialWebSocket(route, tls, handlers),
    makePort: (owner, timing) => new PeerServer(owner, timing, tls, pendingMax),
  };
}
