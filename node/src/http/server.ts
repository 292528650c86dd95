/** The HTTP server for clients: keys as resources, listings, and the routes that GoPaxos had. */
import type { Request } from 'express';
import type { SecretFile } from '../auth/secret-file.ts';
import type { ConnectionLimiter } from '../net/connection-limits.ts';
import type { Observer } from '../events/replica-events.ts';
import type { ReplicaApi } from '../replica/replica-api.ts';
import type { WatchHub } from '../watch/watch-hub.ts';
import type { Tls } from '../tls/tls.ts';
import { clientGuard, refuseRestricted } from './client-guard.ts';
import { BodyReader } from './transport/body.ts';
import { RequestQueue } from './request-queue.ts';
import { addGoPaxosRoutes, GOPAXOS_ROUTES_CHANGING } from './compat/gopaxos-routes.ts';
import { foreignPage, refuseWhere } from './transport/cross-origin.ts';
import { keyMissing } from './keys/key.ts';
import { KvRoutes } from './keys/kv-routes.ts';
import { HttpListener, type Listened } from './transport/listener.ts';
import { addLogRoutes, type LogPrinter } from './compat/log-routes.ts';
import type { Problem } from './transport/problem.ts';
import { TraceContexts, TracedBodyReader } from './trace-context.ts';
import { application } from './transport/routes.ts';
import { WATCH_PATH, WatchRoute } from './watch/watch-route.ts';
import { addSessionRoutes } from './keys/session-routes.ts';
import { addStatusRoute } from './status-route.ts';
import { addTxnRoute } from './keys/txn-route.ts';

export interface HttpApiServerOptions {
  readonly replica: ReplicaApi;
  /** Hears of what that replica's store changes. */
  readonly hub: WatchHub;
  readonly listenHost: string;
  /** 0: the system picks one, and `listen` says which. */
  readonly listenPort: number;
  /** Whether `GET /crash` may end this process, as by kill -9. */
  readonly crashEnabled: boolean;
  readonly printLog: LogPrinter;
  /** Hears of each command that was answered. */
  readonly observer?: Observer;
  /** Undefined: no password is required. */
  readonly passwords: SecretFile | undefined;
  /** Undefined: the port speaks no TLS. */
  readonly tls: Tls | undefined;
  /** Shared with the other ports for clients; without bounds of its own if it is not given. */
  readonly limiter?: ConnectionLimiter;
  /** The server asks its sinks where requests come from. */
  readonly traced?: boolean;
}

/** What is left of a path whose key was `.` or `..`: nothing is there, and 404 would say that the key is absent. */
const SHORTENED = new Set(['/v1/', '/store/', '/store/get/', '/store/set/']);

export class HttpApiServer {
  readonly #options: HttpApiServerOptions;
  readonly #listener: HttpListener;
  readonly #watch: WatchRoute;

  constructor(options: HttpApiServerOptions) {
    this.#options = options;
    const { passwords, tls, observer } = options;
    const calls = new RequestQueue(options.replica, options.observer);
    const origins = options.traced === true ? new TraceContexts(calls) : undefined;
    const bodies = origins === undefined ? new BodyReader(observer) : new TracedBodyReader(observer, origins);
    const kv = new KvRoutes(calls, bodies);
    this.#watch = new WatchRoute(options.hub, calls, options.replica, passwords);
    this.#listener = new HttpListener(
      application((routes) => {
        // Who must show a password does that in a header, which no page adds to a request that its browser sends without asking.
        if (passwords === undefined) routes.use(refuseWhere(refusedPage));
        routes.use(clientGuard(options.replica, { secrets: passwords, server: 'http', observer }));
        if (origins !== undefined) routes.use(origins.handle);
        routes.use('/v1/kv', kv.handle);
        routes.use(refuseWhere(({ path }) => (SHORTENED.has(path) ? keyMissing() : undefined)));
        this.#watch.add(routes);
        addTxnRoute(routes, calls, bodies);
        addStatusRoute(routes, options.replica);
        addSessionRoutes(routes, calls);
        routes.use(
          ['/log', '/crash'],
          refuseWhere((request) => refuseRestricted(options.replica, request)),
        );
        addGoPaxosRoutes(routes, { calls, bodies, crashEnabled: options.crashEnabled });
        addLogRoutes(routes, options.printLog);
      }),
      {
        secure: tls === undefined ? undefined : { tls, callers: 'clients' },
        limiter: options.limiter,
        upgradePath: WATCH_PATH,
        server: 'http',
        observer,
      },
    );
  }

  /** Completes with the port that it listens on, or with the system's error. */
  listen(done: Listened): void {
    this.#listener.listen(this.#options.listenHost, this.#options.listenPort, done);
  }

  /** Stops listening and tells watchers so; requests under way get some seconds to finish. */
  close(done: () => void): void {
    this.#watch.close();
    this.#listener.close(done);
  }
}

/** What a browser sends for any page without asking first, and that may change something: PUT and DELETE it asks about, and gets no leave. */
function refusedPage({ method, originalUrl, headers }: Request): Problem | undefined {
  const mayChange = method === 'POST' || GOPAXOS_ROUTES_CHANGING.test(originalUrl);
  return mayChange ? foreignPage(headers) : undefined;
}
