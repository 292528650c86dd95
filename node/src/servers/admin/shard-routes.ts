/** `/v1/shards` shows all shards of a cluster. The shards use the routes of `/v1/shard` among themselves. */
import type { Express, Request, RequestHandler, Response } from 'express';
import { parseClusterId } from '../../../lib/admin-api/request-fields.ts';
import { SHARD_UPGRADE_ROUTE, type ShardUpgrade } from '../../../lib/admin-api/upgrade-progress.ts';
import { SHARDS_MAX } from '../../../lib/sharding/layout.ts';
import { catchUp } from '../replica-as-user.ts';
import { busy, notFound, sendProblem } from '../http/transport/problem.ts';
import { booleanParameter, integerParameter, parseQuery, splitTarget } from '../http/transport/query.ts';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import { encodeBatch, parseCursor } from '../../sharding/relayed-messages.ts';
import { HEARTBEAT_MS } from '../../sharding/shard-poller.ts';
import { identityMismatch, routingTag } from '../../sharding/shard-report.ts';
import type { Measure } from '../../sharding/survey/shard-survey.ts';
import { figuresHandler, subscribersHandler } from './survey-handlers.ts';
import { addShardChangeRoutes } from './shard-change-routes.ts';
import { addShardDefinitionsRoute } from './shard-definitions-route.ts';

/** Twice the longest wait that a replica asks for. */
const WAIT_MS_MAX = 30_000;

const IDENTITY_PARAMETERS = ['lineage', 'shard'];
const MESSAGE_PARAMETERS = [...IDENTITY_PARAMETERS, 'cursor', 'events', 'waitMs'];

const UNJOINED = busy('this replica has not joined a cluster');
const UPGRADE_UNKNOWN = busy('this replica is not the leader, or has not checked the other replicas yet');

export interface ShardRouteParts {
  readonly directory: PollingDirectory;
  readonly replica: ReplicaApi;
  /** Undefined if the replica serves no clients. */
  readonly measure: Measure | undefined;
  readonly upgrade: () => ShardUpgrade | undefined;
}

export class ShardRoutes {
  readonly #parts: ShardRouteParts;
  /** The requests that wait for the report to change, with the tags that their senders know. */
  readonly #waiting = new Map<Response, string>();
  /** Each answers a request that waits for messages. */
  readonly #readers = new Set<() => void>();
  /** Requests are no longer held then, because they would delay the shutdown. */
  #isClosed = false;

  constructor(parts: ShardRouteParts) {
    this.#parts = parts;
    parts.directory.onChange(() => this.#releaseUnless(this.#tag()));
  }

  add(routes: Express): void {
    const { directory, replica, measure } = this.#parts;
    addShardDefinitionsRoute(routes, replica);
    const onlyReads = onlyMethods('GET', 'HEAD');
    routes
      .route('/v1/shards')
      .get((_request, response) => {
        directory.review();
        if (directory.own === undefined) sendProblem(response, UNJOINED);
        else sendJson(response, 200, { shards: directory.shards });
      })
      .all(onlyReads);
    routes
      .route('/v1/shard')
      .get((request, response) => this.#poll(request, response))
      .all(onlyReads);
    routes
      .route('/v1/shard/scripts/:sha1')
      .get(this.#requireIdentity(IDENTITY_PARAMETERS))
      .get(({ params }, response) => this.#sendScript(params.sha1, response))
      .all(onlyReads);
    routes
      .route('/v1/shard/messages')
      .get(this.#requireIdentity(MESSAGE_PARAMETERS))
      .get((request, response) => this.#pollMessages(request, response))
      .all(onlyReads);
    const identified = this.#requireIdentity(IDENTITY_PARAMETERS);
    addShardChangeRoutes(routes, this.#parts, identified);
    routes
      .route(SHARD_UPGRADE_ROUTE)
      .get(identified, (_request, response) => {
        const upgrade = this.#parts.upgrade();
        if (upgrade === undefined) sendProblem(response, UPGRADE_UNKNOWN);
        else sendJson(response, 200, upgrade);
      })
      .all(onlyReads);
    if (measure === undefined) return;
    routes.route('/v1/shard/figures').get(identified, figuresHandler(measure)).all(onlyReads);
    routes
      .route('/v1/shard/subscribers')
      .post(identified, subscribersHandler(replica))
      .all(onlyMethods('POST'));
  }

  close(): void {
    this.#isClosed = true;
    this.#releaseUnless(undefined);
  }

  #tag(): string | undefined {
    const { own } = this.#parts.directory;
    return own && routingTag(own);
  }

  #poll(request: Request, response: Response): void {
    const values = parseQuery(splitTarget(request.url).query, ['unless', 'waitMs']);
    const waitMs = integerParameter(values, 'waitMs', 0, WAIT_MS_MAX, 0);
    const known = values.get('unless');
    if (this.#isClosed || known === undefined || known !== this.#tag()) {
      this.#parts.directory.review();
      return this.#sendReport(response);
    }
    this.#waiting.set(response, known);
    const timer = setTimeout(() => this.#release(response), waitMs);
    const heartbeats = setInterval(() => {
      if (!response.headersSent) response.writeProcessing();
    }, HEARTBEAT_MS);
    response.once('close', () => {
      clearInterval(heartbeats);
      clearTimeout(timer);
      this.#waiting.delete(response);
    });
  }

  #releaseUnless(tag: string | undefined): void {
    for (const [response, known] of this.#waiting) if (known !== tag) this.#release(response);
    // The readers may have to continue at another replica, and need a recent cursor for that.
    for (const respond of this.#readers) respond();
  }

  #release(response: Response): void {
    if (this.#waiting.delete(response)) this.#sendReport(response);
  }

  #sendReport(response: Response): void {
    const { own } = this.#parts.directory;
    if (own === undefined) return sendProblem(response, UNJOINED);
    response.setHeader('PaxosKV-Routing-Tag', routingTag(own));
    sendJson(response, 200, own);
  }

  #pollMessages(request: Request, response: Response): void {
    const values = parseQuery(splitTarget(request.url).query, MESSAGE_PARAMETERS);
    const waitMs = integerParameter(values, 'waitMs', 0, WAIT_MS_MAX, 0);
    const wantsEvents = booleanParameter(values, 'events');
    const cursor = parseCursor(values.get('cursor') ?? '');
    const { outgoing } = this.#parts.replica.broker;
    const cluster = this.#parts.directory.own?.replication.cluster ?? '';
    const from = cursor.cluster === '' || cursor.cluster === cluster ? cursor : undefined;
    const send = (batch = outgoing.read(from, wantsEvents)): void =>
      void response.type('application/octet-stream').end(encodeBatch(cluster, batch));
    const ready = outgoing.read(from, wantsEvents);
    if (this.#isClosed || ready.gap !== undefined || ready.messages.length > 0 || cursor.cluster === '')
      return send(ready);
    const respond = (): void => {
      if (this.#readers.delete(respond)) send();
    };
    this.#readers.add(respond);
    const timer = setTimeout(respond, waitMs);
    const stopWaiting = outgoing.wait(wantsEvents, () => void setImmediate(respond));
    response.once('close', () => {
      clearTimeout(timer);
      stopWaiting();
      this.#readers.delete(respond);
    });
  }

  #sendScript(sha1: string, response: Response, isCurrent = false): void {
    const { replica } = this.#parts;
    const source = replica.definitions.get('script', sha1) ?? replica.definitions.get('evaluated', sha1);
    if (source !== undefined) response.type('application/octet-stream').end(source, 'latin1');
    else if (isCurrent) sendProblem(response, notFound('this replica has no script with that digest'));
    // Another replica may have acknowledged the script a moment ago.
    else catchUp(replica, 'read', () => this.#sendScript(sha1, response, true));
  }

  #requireIdentity(parameters: readonly string[]): RequestHandler {
    return (request, response, next) => {
      const values = parseQuery(splitTarget(request.url).query, parameters);
      const lineage = parseClusterId(values.get('lineage'), 'lineage');
      const shard = integerParameter(values, 'shard', 0, SHARDS_MAX - 1, 0);
      const { own } = this.#parts.directory;
      const detail = own === undefined ? UNJOINED.detail : identityMismatch(own, { lineage, shard });
      if (detail === undefined) return next();
      request.resume();
      sendProblem(response, { status: 409, name: 'other-shard', title: 'Not the expected shard', detail });
    };
  }
}
