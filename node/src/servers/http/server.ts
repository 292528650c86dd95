/** The HTTP server for clients: keys as resources, listings, and the routes that GoPaxos had. */
import type { Request } from 'express';
import { admitsAnonymous } from '../../auth/passwords.ts';
import { usersOf } from '../../kv/acl/users.ts';
import { refusedBrowser } from '../../../lib/net/browser-guard.ts';
import type { SecretFile } from '../../auth/secret-file.ts';
import { remoteHostOf } from '../../../lib/addresses.ts';
import type { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import type { StartTimer } from '../../../lib/net/pausable-timer.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { AvailabilityApi, ReplicaApi, ReplicationApi } from '../../replica/replica-api.ts';
import type { WatchHub } from '../../watch/watch-hub.ts';
import type { Tls } from '../../../lib/tls/tls.ts';
import { clientGuard, loginOf, refuseRestricted } from './client-guard.ts';
import { requestLimitsOf } from '../../replica/request-limits.ts';
import { type BodyKind, BodyReader } from './transport/body.ts';
import { RequestQueue } from './request-queue.ts';
import { addGoPaxosRoutes, GOPAXOS_ROUTES_CHANGING } from './compat/gopaxos-routes.ts';
import { refuseWhere } from './transport/refuse-where.ts';
import { keyMissing } from './keys/key.ts';
import { KvRoutes } from './keys/kv-routes.ts';
import { addQueryRoute } from './keys/query-route.ts';
import { HttpListener, type Listened } from './transport/listener.ts';
import { addLogRoutes, type LogPrinter } from './compat/log-routes.ts';
import type { Problem } from './transport/problem.ts';
import { TraceContexts, TracedBodyReader } from './trace-context.ts';
import { application } from './transport/routes.ts';
import { WATCH_PATH, WatchRoute } from './watch/watch-route.ts';
import { addSessionRoutes } from './keys/session-routes.ts';
import { type HttpSharding, ShardRouting } from './sharding/shard-routing.ts';
import { addStatusRoute } from './status-route.ts';
import { addTxnRoute } from './keys/txn-route.ts';
import { ClientMemory } from '../../flow/memory/client-memory.ts';
import { ResponseMemory } from './transport/response-memory.ts';
import { CLIENTS_BYTES_DEFAULT } from '../../flow/memory/limits.ts';
import { REAL_LOOP } from '../../flow/event-loop.ts';

export interface HttpApiServerOptions {
  readonly replica: ReplicaApi;
  /** By default the replica is always available. */
  readonly availability?: AvailabilityApi;
  /** By default the cluster is always a primary. */
  readonly replication?: Pick<ReplicationApi, 'isPrimary' | 'onChange'>;
  /** By default the cluster is never sharded. */
  readonly sharding?: HttpSharding;
  /** Called for each transaction with keys in several hash slots. */
  readonly onCrossSlot?: (user: string, host: string) => void;
  /** Receives the changes of the replica's store. */
  readonly hub: WatchHub;
  /** The names under which clients know this replica. Addresses and private names need not be listed. */
  readonly ownHosts?: readonly string[];
  readonly listenHost: string;
  /** With 0 the system picks a port, and `listen` reports it. */
  readonly listenPort: number;
  /** Whether `GET /crash` may terminate this process, like `kill -9`. */
  readonly crashEnabled: boolean;
  readonly printLog: LogPrinter;
  /** Receives an event for each answered command. */
  readonly observer?: Observer;
  /** Undefined if no password is required. */
  readonly passwords: SecretFile | undefined;
  /** Undefined if the port does not use TLS. */
  readonly tls: Tls | undefined;
  /** Shared with the other client ports. Without it, only this port's own limit applies. */
  readonly limiter?: ConnectionLimiter;
  /** Shared with the Redis ports. By default this port has its own. */
  readonly memory?: ClientMemory;
  /** Whether the origin of each request is recorded for tracing. */
  readonly traced?: boolean;
}

/**
 * The paths that remain after a client has normalized away the key `.` or `..`. A 404 would wrongly claim
 * that the key is absent.
 */
const SHORTENED = new Set(['/v1/', '/store/', '/store/get/', '/store/set/']);

export class HttpApiServer {
  readonly #options: HttpApiServerOptions;
  readonly #listener: HttpListener;
  readonly #watch: WatchRoute;
  readonly #calls: RequestQueue;

  constructor(options: HttpApiServerOptions) {
    this.#options = options;
    const { passwords, tls, observer, memory = new ClientMemory(CLIENTS_BYTES_DEFAULT, REAL_LOOP) } = options;
    const responses = new ResponseMemory(observer, memory);
    const calls = new RequestQueue(options.replica, observer, responses, new ShardRouting(options.sharding));
    this.#calls = calls;
    const origins = options.traced === true ? new TraceContexts(calls) : undefined;
    const bytesMax = (kind: BodyKind): number =>
      requestLimitsOf(options.replica)[kind === 'json' ? 'jsonBytes' : 'argumentBytes'].max;
    const limits = { bytesMax, memory };
    const bodies =
      origins === undefined
        ? new BodyReader(observer, limits)
        : new TracedBodyReader(observer, limits, origins);
    const kv = new KvRoutes(calls, responses, bodies);
    this.#watch = new WatchRoute(options.hub, calls, options.replica, passwords, memory.limitBytes);
    options.availability?.onCutOff((beforeMs) => this.#watch.closeCutOff(beforeMs));
    if (options.replication !== undefined) this.#watch.serveOnlyAsPrimary(options.replication);
    this.#listener = new HttpListener(
      application((routes) => {
        routes.use(refuseWhere((request) => refusedPage(request, options)));
        routes.use(clientGuard(options.replica, { secrets: passwords, server: 'http', observer }));
        if (origins !== undefined) routes.use(origins.handle);
        addQueryRoute(routes, bodies);
        routes.use('/v1/kv', kv.handle);
        routes.use(refuseWhere(({ path }) => (SHORTENED.has(path) ? keyMissing() : undefined)));
        this.#watch.add(routes);
        addTxnRoute(routes, calls, bodies, (request) =>
          options.onCrossSlot?.(loginOf(request).user, remoteHostOf(request.socket)),
        );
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
        tls,
        limiter: options.limiter,
        upgradePath: WATCH_PATH,
        gate: calls,
        responses,
        server: 'http',
        observer,
      },
    );
  }

  /** Adapts the watches to a new size of client memory. */
  resize(memoryBytes: number): void {
    this.#watch.resize(memoryBytes);
  }

  /** Calls `done` with the bound port, or with the system's error. */
  listen(done: Listened): void {
    this.#listener.listen(this.#options.listenHost, this.#options.listenPort, done);
  }

  /** Refuses new requests and notifies the watchers. Requests in flight get a few seconds to finish. */
  close(done: () => void, startTimer?: StartTimer): void {
    this.#calls.close();
    this.#watch.close();
    this.#listener.close(done, startTimer);
  }
}

function refusedPage(
  request: Request,
  { replica, passwords, ownHosts = [] }: HttpApiServerOptions,
): Problem | undefined {
  const isOpen = admitsAnonymous(usersOf(replica), passwords);
  // A page can add a password only after a CORS preflight, which a proxy may grant. WebSockets have none.
  if (!isOpen && request.headers.upgrade === undefined) return undefined;
  return refusedBrowser(request, { ownHosts, isOpen, changingReads: GOPAXOS_ROUTES_CHANGING });
}
