/** An HTTP server on a random port of the loopback interface, for one test. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import type { TestContext } from 'node:test';
import type { Observer } from '../../../events/replica-events.ts';
import type { ReplicaApi } from '../../../replica/replica-api.ts';
import { WatchHub } from '../../../watch/watch-hub.ts';
import { WATCH_LIMITS, type WatchLimits } from '../../../watch/limits.ts';
import type { Listened } from '../transport/listener.ts';
import type { LogPrinter } from '../compat/log-routes.ts';
import { HttpApiServer, type HttpApiServerOptions } from '../server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

export interface RunningHttpServer {
  readonly replica: StoreReplica;
  readonly hub: WatchHub;
  readonly server: HttpApiServer;
  readonly port: number;
  /** `http://127.0.0.1:port` and the path. */
  readonly url: (path: string) => string;
}

/** Two files, one of which can be printed. */
const PRINTER: LogPrinter = {
  names: (done) => setImmediate(done, undefined, ['log-2', 'log-1']),
  print: (name, write, done) => {
    if (name === 'log-2') {
      setImmediate(done, new Error('a torn file'));
      return;
    }
    for (let slot = 1; write(`slot ${slot}`) && slot < 3; slot += 1);
    setImmediate(done, undefined);
  },
};

export async function runHttpServer(
  context: TestContext,
  observer?: Observer,
  limits: Partial<WatchLimits> = {},
): Promise<RunningHttpServer> {
  const replica = new StoreReplica('later');
  const hub = new WatchHub({ defer: setImmediate, limits: { ...WATCH_LIMITS, ...limits } });
  hub.attach(replica.store);
  const server = httpServerFor(replica, observer === undefined ? { hub } : { hub, observer });
  const port = await listeningDuring(context, server);
  return { replica, hub, server, port, url: (path) => `http://127.0.0.1:${port}${path}` };
}

/** A server in front of `replica`, which does not listen yet. */
export function httpServerFor(replica: ReplicaApi, changes: Partial<HttpApiServerOptions>): HttpApiServer {
  return new HttpApiServer({
    replica,
    hub: new WatchHub({ defer: setImmediate, limits: WATCH_LIMITS }),
    listenHost: '127.0.0.1',
    listenPort: 0,
    crashEnabled: false,
    printLog: PRINTER,
    passwords: undefined,
    tls: undefined,
    ...changes,
  });
}

/** The port, once it listens. */
export function listening(server: { listen(done: Listened): void }): Promise<number> {
  return new Promise((resolve, reject) => {
    server.listen((error, port) => (error === undefined ? resolve(port) : reject(error)));
  });
}

/**
 * Listens until the test ends, and returns the port. The remaining connections are then closed at once: a
 * closing server would wait a second or more for those that `fetch` keeps alive.
 */
export async function listeningDuring(
  context: TestContext,
  server: { listen(done: Listened): void; close(done: () => void): void },
): Promise<number> {
  const port = await listening(server);
  const sockets = new Set<Socket>();
  let isClosed = false;
  const onAccepted = (message: unknown): void => {
    const { socket } = message as { readonly socket: Socket };
    if (socket.localPort !== port) return;
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
    if (isClosed) socket.destroy();
  };
  subscribe('net.server.socket', onAccepted);
  context.after(async () => {
    isClosed = true;
    await new Promise<void>((resolve) => {
      server.close(resolve);
      for (const socket of sockets) socket.destroy();
    });
    unsubscribe('net.server.socket', onAccepted);
  });
  return port;
}
