/** An HTTP server on a random port of the loopback interface, for one test. */
import type { TestContext } from 'node:test';
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import { WatchHub } from '../../watch/watch-hub.ts';
import { WATCH_LIMITS, type WatchLimits } from '../../watch/limits.ts';
import type { Listened } from '../transport/listener.ts';
import type { LogPrinter } from '../compat/log-routes.ts';
import { HttpApiServer, type HttpApiServerOptions } from '../server.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';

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
  const port = await listening(server);
  context.after(() => new Promise<void>((resolve) => server.close(resolve)));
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
