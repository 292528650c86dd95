/**
 * The console: a web page at the admin port. The page itself is public. Its data requires the credentials
 * of this port, and access to keys requires the password of clients.
 *
 *     /console/          the page and its files
 *     /console/live      the state of the cluster once a second, as server-sent events
 *     /console/self      the status of this replica, for the consoles of the other members
 *     /console/findings  what shards would refuse, divide or slow down, from all members
 *     /console/keys/…    like /v1/kv of the HTTP port
 */
import express, { type Express, type Request, type Response } from 'express';
import { sendJson } from '../../http/transport/responses.ts';
import type { AdminCredentials } from '../../../auth/admin-credentials.ts';
import { adminGuard } from '../admin-guard.ts';
import { onlyMethods } from '../../http/transport/routes.ts';
import type { LatencyCounts } from '../../../observe/histogram.ts';
import type { ShardDirectory } from '../../../sharding/shard-directory.ts';
import type { ReplicaFindings } from '../../../../lib/admin-api/sharding-findings.ts';
import type { Tls } from '../../../../lib/tls/tls.ts';
import type { ProcessFacts } from '../status.ts';
import type { RecentEvents } from './recent-events.ts';
import { collectFindings } from './group-findings.ts';
import { KeyAccess, type KeyAccessOptions } from './key-access.ts';
import { LatencyMeter } from './latency-meter.ts';
import { StatusFeed } from './status-feed.ts';
import { PageFiles } from './page-files.ts';
import { parseConsoleStatus, type ConsoleStatus, consoleStatusRecord } from './console-status.ts';

/** The parts of the replica that only the console needs. */
export interface ConsoleParts extends Pick<
  KeyAccessOptions,
  'replica' | 'passwords' | 'clientsShowCertificates' | 'writes'
> {
  readonly latencies: () => LatencyCounts;
  /** The elapsed time of the log write in progress, or 0 if there is none. */
  readonly writeUnderWayMs: () => number;
  readonly recentEvents: RecentEvents;
  readonly shardingFindings: () => ReplicaFindings;
  readonly directory?: Pick<ShardDirectory, 'shards'>;
}

export interface ConsoleOptions extends ConsoleParts, ProcessFacts, Pick<KeyAccessOptions, 'observer'> {
  readonly credentials: AdminCredentials;
  readonly tls: Tls | undefined;
}

export class Console {
  readonly #options: ConsoleOptions;
  readonly #files = new PageFiles();
  readonly #meter: LatencyMeter;
  readonly #keys: KeyAccess;
  readonly #live: StatusFeed;

  constructor(options: ConsoleOptions) {
    this.#options = options;
    const { credentials, tls, latencies } = options;
    this.#meter = new LatencyMeter(latencies, () => performance.now());
    this.#keys = new KeyAccess({ ...options, secrets: credentials.requiredSecrets });
    this.#live = new StatusFeed({
      credentials,
      tls,
      keys: () => this.#keys.terms,
      page: this.#files.name,
      clockMs: Date.now,
      shards: () => options.directory?.shards ?? [],
      ownStatus: () => this.#ownStatus(),
    });
  }

  /**
   * Must be called before the admin port installs its check of credentials, because the console has
   * public files and routes that use the client password.
   */
  add(routes: Express): void {
    const { credentials, observer, replica, shardingFindings } = this.#options;
    const own = express.Router({ caseSensitive: true });
    const guarded = adminGuard({ credentials, observer });
    const onlyReads = onlyMethods('GET', 'HEAD');
    own.use('/keys', this.#keys.handle);
    own.route('/live').get(guarded, this.#live.handle).all(onlyReads);
    own
      .route('/self')
      .get(guarded, (_request, response) => sendJson(response, 200, this.#record()))
      .all(onlyReads);
    own
      .route('/findings')
      .get(guarded, (_request, response, next) => {
        collectFindings(replica.status(), shardingFindings(), this.#options).then(
          (findings) => sendJson(response, 200, findings),
          next,
        );
      })
      .all(onlyReads);
    own
      .route(['/', '/:name'])
      .get((request, response) => this.#sendFile(request, response))
      .all(onlyReads);
    routes.use('/console', own);
    // Only browsers are redirected: programs still get a 404 at `/`.
    routes.get('/', (request, response, next) => {
      if (request.accepts(['json', 'html']) === 'html') response.redirect(302, 'console/');
      else next();
    });
  }

  close(): void {
    this.#live.close();
  }

  #sendFile(request: Request, response: Response): void {
    const name = request.params['name'] ?? '';
    // The page refers to its files by relative URLs, so it needs the trailing slash.
    if (name === '' && !request.originalUrl.startsWith('/console/')) response.redirect(302, 'console/');
    else this.#files.send(String(name), request, response);
  }

  #record(): Record<string, unknown> {
    const { replica, release, capacityOf, slowedGateways, recentEvents, writeUnderWayMs } = this.#options;
    return consoleStatusRecord(replica.status(), {
      release,
      capacityOf,
      slowedGateways,
      latencies: this.#meter.latest(),
      upgradeOf: this.#options.upgradeOf,
      writeUnderWayMs: writeUnderWayMs(),
      recentEvents: recentEvents.latest,
    });
  }

  #ownStatus(): ConsoleStatus {
    return parseConsoleStatus(JSON.parse(JSON.stringify(this.#record())));
  }
}
