/**
 * A connection to a port of a pod. Each connection has its own `kubectl port-forward` process, which exits
 * when the connection closes.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { connect as connectSecurely, type SecureContextOptions } from 'node:tls';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { CommandFailure } from '../../node/lib/cli/failure.ts';
import { podHost } from '../src/desired/names.ts';
import type { PaxosCluster } from '../src/resource/paxos-cluster.ts';
import type { Kubectl, Running } from './kubectl.ts';

/** A frozen pod or a powered-off node never responds. */
export const SILENCE_MS_MAX = 15_000;
const LOOPBACK = '127.0.0.1';

export interface Route {
  readonly kubectl: Kubectl;
  readonly cluster: PaxosCluster;
  readonly tls: SecureContextOptions | undefined;
}

/** The socket times out when it is idle, unless the caller sets its timeout to 0. Throws `CommandFailure`. */
export async function connectToPod(
  { kubectl, cluster, tls }: Route,
  pod: string,
  port: number,
): Promise<Socket> {
  const forward = kubectl.start(['port-forward', `pod/${pod}`, `:${port}`, `--address=${LOOPBACK}`]);
  const address = { host: LOOPBACK, port: await localPortOf(forward) };
  const servername = podHost(pod, cluster.metadata.name, cluster.metadata.namespace);
  try {
    const socket = tls === undefined ? connect(address) : connectSecurely({ ...address, ...tls, servername });
    socket.once('close', forward.stop).setNoDelay(true);
    socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy(new Error('timed out')));
    // The code that reads from the socket handles the error.
    socket.on('error', () => undefined);
    await once(socket, tls === undefined ? 'connect' : 'secureConnect');
    return socket;
  } catch (error) {
    forward.stop();
    throw noAnswer(pod, error);
  }
}

export function noAnswer(pod: string, cause: unknown): CommandFailure {
  return new CommandFailure(
    EXIT.unreachable,
    `${pod} is not responding: ${(cause as Error).message}`,
    undefined,
    { cause },
  );
}

async function localPortOf({ stdout, ended, stop }: Running): Promise<number> {
  const timer = setTimeout(stop, SILENCE_MS_MAX);
  const listening = new Promise<number>((resolve) => {
    createInterface({ input: stdout }).on('line', (line) => {
      const port = /:(\d+) -> /.exec(line)?.[1];
      if (port !== undefined) resolve(Number(port));
    });
  });
  const port = await Promise.race([listening, ended]);
  clearTimeout(timer);
  if (typeof port === 'number') return port;
  throw port ?? new CommandFailure(EXIT.unreachable, 'kubectl port-forward: timed out');
}
