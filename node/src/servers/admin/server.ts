/** The admin port: for the kubelet, Prometheus, the operator and `paxosctl`; not for clients. */
import type { Express, Response } from 'express';
import { AdminCredentials } from '../../auth/admin-credentials.ts';
import { admitsAnonymous } from '../../auth/passwords.ts';
import { usersOf } from '../../kv/acl/users.ts';
import { refusedBrowser } from '../../../lib/net/browser-guard.ts';
import type { SecretFile } from '../../auth/secret-file.ts';
import { FINDINGS_ROUTE } from '../../../lib/admin-api/sharding-findings.ts';
import type { ConnectionLimiter } from '../../../lib/net/connection-limits.ts';
import { sendJson } from '../http/transport/responses.ts';
import { refuseWhere } from '../http/transport/refuse-where.ts';
import { HttpListener, type Listened } from '../http/transport/listener.ts';
import { sendProblem } from '../http/transport/problem.ts';
import { parseQuery, splitTarget } from '../http/transport/query.ts';
import { application, onlyMethods } from '../http/transport/routes.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { LivenessThread } from '../../link/liveness/liveness-thread.ts';
import type { BackupSource } from '../../storage/snapshot/backup.ts';
import type { ReplicaAdmin } from '../../replica/admin-api.ts';
import type { ReplicaApi, ReplicationApi } from '../../replica/replica-api.ts';
import type { Tls } from '../../../lib/tls/tls.ts';
import { addBackupRoute } from './backup-route.ts';
import { adminGuard, endWhenRevoked } from './admin-guard.ts';
import { BusyProbes } from './busy-probes.ts';
import { Console, type ConsoleParts } from './console/console.ts';
import { addContentCheckRoutes, type ContentChecking } from './content-check-routes.ts';
import { addDisconnectRoute, type Disconnecting } from './disconnect-route.ts';
import { refuseWhileHalted } from './halt-guard.ts';
import { type Exposition, MetricsPage } from './metrics-page.ts';
import { type AdjustableLog, addLogLevelRoute } from './log-level-route.ts';
import { addLogEntriesRoute, type LogEntriesParts } from './log-entries-route.ts';
import { LogReaders } from './log-readers.ts';
import { addLogRoute } from './log-route.ts';
import { addPasswordCheckRoute } from './password-check-route.ts';
import { addReplicationRoutes } from './replication-routes.ts';
import { addSettingsRoutes } from './settings-routes.ts';
import { addShardCallersRoute } from './shard-callers-route.ts';
import type { ShardRoutes } from './shard-routes.ts';
import { addSnapshotRoute, type SnapshotTaking } from './snapshot-route.ts';
import { addMemberIps } from './member-ips-header.ts';
import { addMemberRoutes } from './member-routes.ts';
import { addSplitPaceRoute, type SplitPacer } from './split-pace-route.ts';
import { livenessAnswer, type ProcessFacts, readinessAnswer, statusRecord } from './status.ts';
import { addUsersRoute } from './users-route.ts';

export interface AdminServerOptions extends ProcessFacts, LogEntriesParts {
  readonly replica: Pick<ReplicaApi, 'status'>;
  readonly admin: ReplicaAdmin;
  readonly replication: ReplicationApi;
  readonly shardRoutes?: ShardRoutes;
  readonly readers?: LogReaders;
  readonly pacer?: SplitPacer;
  readonly metrics: Exposition;
  readonly logger: AdjustableLog;
  readonly backups: BackupSource;
  readonly contentChecks: ContentChecking;
  /** Takes a snapshot and reports its slot. See `SnapshotTaker.request`. */
  readonly takeSnapshot: SnapshotTaking;
  readonly disconnectClients: Disconnecting;
  /** The names under which this replica is known. */
  readonly ownHosts: readonly string[];
  readonly listenHost: string;
  /** With 0, the system chooses a port, which `listen` reports. */
  readonly listenPort: number;
  /** Undefined if the cluster has no secret. */
  readonly secrets: SecretFile | undefined;
  /** The value of `--cluster-secret-optional`. */
  readonly isSecretOptional?: boolean | undefined;
  /** The secrets that only allow what a standby cluster needs to read. */
  readonly standbySecrets?: SecretFile | undefined;
  /** The passwords of the user `default`. */
  readonly passwords?: SecretFile | undefined;
  /** Undefined if TLS is disabled. */
  readonly tls: Tls | undefined;
  readonly observer: Observer | undefined;
  /**
   * The connection limit. It is separate from that of the client ports, so that clients cannot lock out
   * operators. By default there is no limit.
   */
  readonly limiter?: ConnectionLimiter;
  readonly console: ConsoleParts;
  /** Answers probes while the main thread is busy. Without it, they wait like any other request. */
  readonly liveness?: Pick<LivenessThread, 'sharePort' | 'unsharePort' | 'setProbeAnswers'>;
}

/** Public, since a kubelet and Prometheus have no secret. They reveal neither data nor members. */
const OPEN = new Set(['/livez', '/readyz', '/metrics']);

/**
 * Answered before other requests, since a kubelet kills the process when a probe takes more than a second.
 */
const PROBES = new Set(['/livez', '/readyz']);

/** The connections that the liveness thread may hold for requests that wait for the main thread. */
const RELAYED_MAX = 256;

export class AdminServer {
  readonly #options: AdminServerOptions;
  readonly #listener: HttpListener;
  readonly #console: Console;
  #busyProbes: BusyProbes | undefined;

  constructor(options: AdminServerOptions) {
    this.#options = options;
    const { tls, observer, release, capacityOf, slowedGateways, ownHosts } = options;
    const { readers = new LogReaders() } = options;
    const credentials = new AdminCredentials(options.console.replica, options);
    const hasSecret = credentials.requiredSecrets !== undefined;
    const isOpen = (): boolean =>
      !hasSecret && admitsAnonymous(usersOf(options.console.replica), options.passwords);
    this.#console = new Console({
      ...options.console,
      upgradeOf: options.upgradeOf,
      release,
      capacityOf,
      slowedGateways,
      credentials,
      tls,
      observer,
    });
    this.#listener = new HttpListener(
      application((routes) => {
        routes.use(
          refuseWhere((request) => refusedBrowser(request, { ownHosts, isOpen: isOpen(), nameless: OPEN })),
        );
        this.#console.add(routes);
        routes.use(adminGuard({ credentials, standbySecrets: options.standbySecrets, open: OPEN, observer }));
        if (!hasSecret)
          routes.use(['/v1/backup', '/v1/log'], endWhenRevoked(credentials, options.console.replica));
        routes.use('/v1', addMemberIps(options.replica));
        routes.use(refuseWhileHalted(options.replica));
        addRoutes(routes, { ...options, logReaders: () => readers.recent() });
        addLogEntriesRoute(routes, options, options.console.replica, readers);
        addReplicationRoutes(routes, options.console.replica, options.replication, observer);
        addShardCallersRoute(routes);
        options.shardRoutes?.add(routes);
        if (options.pacer !== undefined) addSplitPaceRoute(routes, options.replication, options.pacer);
        addUsersRoute(routes, options.console.replica, observer);
        // Without a secret, anybody could use this route to guess passwords.
        if (hasSecret) addPasswordCheckRoute(routes, options.console.replica, options.passwords, observer);
        addSettingsRoutes(routes, options.console.replica, observer);
      }),
      {
        tls,
        limiter: options.limiter,
        first: PROBES,
        server: 'admin',
        observer,
      },
    );
  }

  /** Completes with the port that it listens on, or with the system's error. */
  listen(done: Listened): void {
    this.#listener.listen(this.#options.listenHost, this.#options.listenPort, (error, port) => {
      if (error === undefined) this.#sharePort();
      done(error, port);
    });
  }

  #sharePort(): void {
    const { liveness, limiter, replica, tls } = this.#options;
    const { descriptors } = this.#listener;
    if (liveness === undefined || descriptors.length === 0) return;
    const connectionsMax = Math.min(RELAYED_MAX, limiter?.max ?? RELAYED_MAX);
    liveness.sharePort(descriptors, connectionsMax, (connection) => this.#listener.adopt(connection));
    this.#busyProbes = new BusyProbes(liveness, replica, tls);
  }

  /** Stops listening; requests in flight get some seconds to finish. */
  close(done: () => void): void {
    this.#console.close();
    this.#options.shardRoutes?.close();
    this.#busyProbes?.close();
    this.#options.liveness?.unsharePort();
    this.#listener.close(done);
  }
}

function addRoutes(routes: Express, options: AdminServerOptions): void {
  const { replica, admin, metrics, log, logger, digests, backups, contentChecks, takeSnapshot, observer } =
    options;
  addMemberRoutes(routes, admin, observer);
  const onlyReads = onlyMethods('GET', 'HEAD');
  routes
    .route('/livez')
    .get((_request, response) => {
      const { code, body } = livenessAnswer(replica.status());
      sendJson(response, code, body);
    })
    .all(onlyReads);
  routes
    .route('/readyz')
    .get((request, response) => {
      const verbose = parseQuery(splitTarget(request.url).query, ['verbose']).has('verbose');
      answerReadiness(replica, options, verbose, response);
    })
    .all(onlyReads);
  routes
    .route('/v1/status')
    .get((_request, response) => sendJson(response, 200, statusRecord(replica.status(), options)))
    .all(onlyReads);
  routes
    .route('/v1/digests')
    .get((_request, response) => sendJson(response, 200, { digests: digests.all() }))
    .all(onlyReads);
  routes
    .route(FINDINGS_ROUTE)
    .get((_request, response) => sendJson(response, 200, options.console.shardingFindings()))
    .all(onlyReads);
  addLogRoute(routes, log, replica);
  addLogLevelRoute(routes, logger, observer);
  addBackupRoute(routes, replica, backups, contentChecks, options.retention);
  addContentCheckRoutes(routes, contentChecks);
  addSnapshotRoute(routes, takeSnapshot);
  addDisconnectRoute(routes, options.disconnectClients);
  const page = new MetricsPage(metrics);
  routes
    .route('/metrics')
    .get((_request, response) => answerMetrics(page, response))
    .all(onlyReads);
}

function answerReadiness(
  replica: Pick<ReplicaApi, 'status'>,
  facts: ProcessFacts,
  verbose: boolean,
  response: Response,
): void {
  const status = replica.status();
  const { code, body } = readinessAnswer(status);
  sendJson(response, code, verbose ? { ...body, status: statusRecord(status, facts) } : body);
}

function answerMetrics(page: MetricsPage, response: Response): void {
  page.bytes().then(
    (bytes) => {
      if (response.destroyed) return;
      response.writeHead(200, { 'Content-Type': page.contentType, 'Content-Length': bytes.length });
      response.end(bytes);
    },
    (error: unknown) => {
      const detail = `cannot read a metric: ${error instanceof Error ? error.message : String(error)}`;
      sendProblem(response, { status: 500, name: 'metrics-unreadable', title: 'Metrics unreadable', detail });
    },
  );
}
