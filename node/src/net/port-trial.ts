/** Checks whether a port accepts connections, without sending anything. */
import { connect } from 'node:net';
import { resolveHost } from './resolve-host.ts';

/** Longer than a connection to another continent takes. */
const TRIAL_MS_MAX = 2_000;

export function isAnswered(host: string, port: number, done: (isSo: boolean) => void): void {
  resolveHost(host, (_error, [address]) => {
    if (address === undefined) return done(false);
    const socket = connect({ host: address, port });
    const end = (isSo: boolean): void => {
      socket.destroy();
      clearTimeout(timer);
      done(isSo);
    };
    const timer = setTimeout(() => end(false), TRIAL_MS_MAX);
    socket.once('connect', () => end(true)).once('error', () => end(false));
  });
}
