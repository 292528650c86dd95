/** Checks whether a port accepts connections, without sending anything. */
import { connect } from 'node:net';
import { resolveHost } from './resolve-host.ts';

/** The timeout is long enough for an intercontinental connection. */
const CONNECT_TIMEOUT_MS = 2_000;

export function acceptsConnections(host: string, port: number, done: (isAccepted: boolean) => void): void {
  resolveHost(host, (_error, [address]) => {
    if (address === undefined) return done(false);
    const socket = connect({ host: address, port });
    const end = (isAccepted: boolean): void => {
      socket.destroy();
      clearTimeout(timer);
      done(isAccepted);
    };
    const timer = setTimeout(() => end(false), CONNECT_TIMEOUT_MS);
    socket.once('connect', () => end(true)).once('error', () => end(false));
  });
}
