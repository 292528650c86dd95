/**
 * Sends the state of the cluster to all open consoles, once a second, as server-sent events. All consoles
 * share one message and one poll of the other members. Without an open console, nothing runs.
 */
import type { Request, Response } from 'express';
import type { MemberStatus } from '../../../../lib/admin-api/replica-status.ts';
import type { ShardView } from '../../../../lib/admin-api/shards.ts';
import { credentialsOf } from '../../http/transport/authorization.ts';
import { sendProblem } from '../../http/transport/problem.ts';
import { type Asked, memberStatuses, newestMembers, viewOf } from './cluster-view.ts';
import { type FeedMessage, feedMessageOf } from './feed-message.ts';
import type { KeyTerms } from './key-access.ts';
import { OutageTimers } from './outage-timers.ts';
import { FeedClients, STREAMS_MAX } from './feed-clients.ts';
import { PeerStatusPoller, type PeerStatusPollerOptions } from './peer-status-poller.ts';
import { PAGE_NAME_HEADER } from './page-files.ts';
import { ShardMeter } from './shard-meter.ts';
import type { ConsoleStatus } from './console-status.ts';

/** Short enough to feel live, and long enough to put little load on the replicas. */
const INTERVAL_MS = 1_000;
/** A browser that lost the connection tries again after this time. */
const RETRY_MS = 1_000;

export interface StatusFeedOptions extends PeerStatusPollerOptions {
  readonly ownStatus: () => ConsoleStatus;
  readonly shards: () => readonly ShardView[];
  /** Milliseconds since 1970. */
  readonly clockMs: () => number;
  readonly keys: () => KeyTerms;
  /** The version of the page that understands these messages. */
  readonly page: string;
}

export class StatusFeed {
  readonly #options: StatusFeedOptions;
  readonly #poller: PeerStatusPoller;
  readonly #clients: FeedClients;
  #timer: NodeJS.Timeout | undefined;
  #isPolling = false;
  #asked: ReadonlyMap<string, Asked> = new Map();
  #outageTimers = new OutageTimers(0);
  #shardMeter = new ShardMeter();
  #latest = '';

  constructor(options: StatusFeedOptions) {
    this.#options = options;
    this.#poller = new PeerStatusPoller(options);
    this.#clients = new FeedClients({ onEmpty: () => this.#pause(), nowMs: () => performance.now() });
  }

  readonly handle = (request: Request, response: Response): void => {
    response.setHeader(PAGE_NAME_HEADER, this.#options.page);
    if (request.method === 'HEAD') {
      FeedClients.sendHeaders(response);
      return;
    }
    if (!this.#clients.makeRoom()) {
      sendProblem(response, {
        status: 503,
        name: 'too-many-consoles',
        title: 'Too many consoles',
        detail: `this replica already serves ${STREAMS_MAX} open consoles, which is the limit: close one, or use the console of another replica`,
      });
      return;
    }
    const shown = credentialsOf(request);
    this.#clients.add(response, () => this.#options.credentials.accepts(...shown));
    response.write(`retry: ${RETRY_MS}\n\n`);
    if (this.#timer === undefined) this.#begin();
    else response.write(this.#latest);
  };

  close(): void {
    this.#clients.close();
    this.#pause();
  }

  #begin(): void {
    this.#outageTimers = new OutageTimers(performance.now());
    this.#shardMeter = new ShardMeter();
    this.#timer = setInterval(() => void this.#update(), INTERVAL_MS);
    void this.#update();
  }

  #pause(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
    this.#poller.reset();
    this.#asked = new Map();
    this.#latest = '';
  }

  async #update(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    const timer = this.#timer;
    const asked = await this.#poller.ask(this.#others());
    this.#isPolling = false;
    if (this.#timer === undefined) return this.#poller.reset();
    // The last console was closed in the meantime, and another one was opened: that one has its own poll.
    if (this.#timer !== timer) return;
    this.#asked = asked;
    // Wait for the next poll if a member joined in the meantime: it has not been asked yet.
    if (this.#others().some(({ id }) => !asked.has(id))) return;
    this.#latest = `event: frame\ndata: ${JSON.stringify(this.#message())}\n\n`;
    this.#clients.send(this.#latest);
  }

  #others(): readonly MemberStatus[] {
    const here = this.#options.ownStatus();
    return newestMembers(memberStatuses(here, this.#asked)).filter(({ id }) => id !== here.id);
  }

  #message(): FeedMessage {
    const { ownStatus, keys, clockMs } = this.#options;
    const here = ownStatus();
    const view = viewOf(here, this.#asked);
    const statuses = memberStatuses(here, this.#asked);
    const outages = this.#outageTimers.note(statuses, view.leader !== undefined, performance.now());
    const hasJoined = here.replication?.ownership?.needsJoin !== true;
    const shards = this.#shardMeter.note(this.#options.shards(), hasJoined, performance.now());
    return feedMessageOf({ ...view, ...outages, shards }, keys(), clockMs());
  }
}
