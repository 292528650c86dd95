/** Creates the TCP or TLS server of a port that speaks the Redis protocol. */
import { createServer, type Server, type Socket } from 'node:net';
import { createServer as createSecureServer } from 'node:tls';
import { hostAndPort, unmappedAddress } from '../../../lib/addresses.ts';
import type { PortName } from '../../../lib/tls/plaintext-connections.ts';
import type { Tls } from '../../../lib/tls/tls.ts';

/** Redis's default of `tcp-keepalive`: finds connections whose client has vanished. */
export const KEEP_ALIVE_DELAY_MS = 300_000;

/** The error for a client that does not use TLS on a port that does. */
const TLS_REQUIRED = '-ERR this port speaks TLS: enable it in your client (redis-cli --tls)\r\n';

/** A socket reports that it has drained only after it has buffered `highWaterMark` bytes. */
export function createSocketServer(
  port: PortName,
  tls: Tls | undefined,
  highWaterMark: number,
  accept: (socket: Socket) => void,
): Server {
  const sockets = {
    // A client may half-close the connection after its last request and still wait for the replies.
    allowHalfOpen: true,
    noDelay: true,
    highWaterMark,
    keepAlive: true,
    keepAliveInitialDelay: KEEP_ALIVE_DELAY_MS,
  };
  if (tls === undefined) return createServer(sockets, accept);
  const server = createSecureServer({ ...sockets, ...tls.serverOptions(port) });
  tls.guard(server, port, TLS_REQUIRED);
  server.on('secureConnection', accept);
  return server;
}

/** Formats one end of a socket as CLIENT LIST does. A socket that has closed has no address. */
export function addressText(host: string | undefined, port: number | undefined): string {
  if (host === undefined || port === undefined) return '?:0';
  return hostAndPort(unmappedAddress(host), port);
}
