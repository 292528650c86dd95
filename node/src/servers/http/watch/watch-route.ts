/**
 * `GET /v1/watch` serves one watch as a stream of server-sent events, or many watches on a WebSocket if the
 * request has `Upgrade: websocket`. Until output has begun, errors are ordinary problem responses.
 */
import type { Express, Request, Response } from 'express';
import { WebSocketServer } from 'ws';
import type { ClientLogin } from '../../../auth/passwords.ts';
import type { SecretFile } from '../../../auth/secret-file.ts';
import { InvalidInput } from '../../../../lib/errors.ts';
import { denialError, NOT_AUTHENTICATED } from '../../../kv/acl/denial.ts';
import { prefixRequests } from '../../../kv/acl/logged-requests.ts';
import { usersOf } from '../../../kv/acl/users.ts';
import { databaseCountOf } from '../../../kv/state/settings.ts';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { Failure, type ReplicaApi, type ReplicationApi } from '../../../replica/replica-api.ts';
import { futureRevision } from '../../../watch/end-reasons.ts';
import type { WatchHub } from '../../../watch/watch-hub.ts';
import { type Subscriber, Watch, type WatchEnd, type WatchRequest } from '../../../watch/watch.ts';
import { loginOf } from '../client-guard.ts';
import type { RequestQueue } from '../request-queue.ts';
import { parseScope, type Scope } from '../sharding/scope.ts';
import { keyProblem } from '../keys/key.ts';
import { isWebSocketUpgrade } from '../transport/listener.ts';
import { failed, type Problem, refused, sendProblem } from '../transport/problem.ts';
import {
  booleanParameter,
  databaseParameter,
  integerParameter,
  parseQuery,
  splitTarget,
} from '../transport/query.ts';
import { onlyMethods } from '../transport/routes.ts';
import { WatchConnections } from './watch-connections.ts';
import { CLIENT_MESSAGE_BYTES_MAX, WATCHED_KEY_BYTES_MAX } from './watch-limits.ts';
import type { WatchContext } from './watch-context.ts';
import { WatchBatching } from './watch-batching.ts';
import { WatchSocket } from './watch-socket.ts';
import { type StreamRefusal, WatchStream } from './watch-stream.ts';
import { WatchJson } from './watch-json.ts';

export const WATCH_PATH = '/v1/watch';
export const WATCH_PARAMETERS = ['key', 'prefix', 'from', 'prev', 'db', 'shard', 'slots'] as const;

/** The largest value that an integer parameter can have, which is far above any revision. */
const REVISION_MAX = 10 ** 15 - 1;

const NO_BYTES = Buffer.alloc(0);

export class WatchRoute {
  readonly #hub: WatchHub;
  readonly #calls: RequestQueue;
  readonly #replica: ReplicaApi;
  readonly #passwords: SecretFile | undefined;
  readonly #context: WatchContext;
  #replication: Pick<ReplicationApi, 'isPrimary'> = { isPrimary: true };
  readonly #webSockets = new WebSocketServer({
    noServer: true,
    // Changes are small and go out in many messages: deflate would cost more CPU than all the rest.
    perMessageDeflate: false,
    maxPayload: CLIENT_MESSAGE_BYTES_MAX,
  });

  /** `passwords` are those that the guard in front of this route accepts. */
  constructor(
    hub: WatchHub,
    calls: RequestQueue,
    replica: ReplicaApi,
    passwords: SecretFile | undefined,
    memoryBytes?: number,
  ) {
    this.#hub = hub;
    this.#calls = calls;
    this.#replica = replica;
    this.#passwords = passwords;
    // Watches are long-lived, so their credentials are checked again when passwords or users change.
    const review = (): void =>
      this.#context.connections.revokeWhere(
        ({ login, watches }) => this.#refusalOf(login, watches) !== undefined,
      );
    passwords?.onChange(review);
    replica.definitions.onChange('user', review);
    calls.routing.onChange(() => hub.endMoved((watch) => calls.routing.refusalOf(watch) !== undefined));
    this.#context = {
      hub,
      connections: new WatchConnections(memoryBytes),
      texts: new WatchJson(),
      batching: new WatchBatching(),
    };
  }

  resize(memoryBytes: number): void {
    this.#context.connections.resize(memoryBytes);
  }

  add(routes: Express): void {
    const onlyGet = onlyMethods('GET');
    routes
      .route(WATCH_PATH)
      .head(onlyGet)
      .get((request, response) => {
        const { query } = splitTarget(request.url);
        if (isWebSocketUpgrade(request)) this.#upgrade(query, request, response);
        else this.#stream(query, request, response);
      })
      .all(onlyGet);
  }

  /** Notifies every watcher that this replica is shutting down, and closes their connections. */
  close(): void {
    this.#hub.close();
    this.#context.connections.closeAll('this replica is shutting down');
  }

  /** See `AvailabilityApi.onCutOff`. The watchers resume on another replica. */
  closeCutOff(beforeMs: number): void {
    this.#context.connections.closeAll('this replica has no quorum', beforeMs);
  }

  /** Any other cluster may stop receiving changes, and its watchers would not notice. */
  serveOnlyAsPrimary(replication: Pick<ReplicationApi, 'isPrimary' | 'onChange'>): void {
    this.#replication = replication;
    replication.onChange(({ from }) => {
      if (from === 'primary') this.#context.connections.closeAll('this cluster is no longer the primary');
    });
  }

  #refusalOf(
    login: ClientLogin,
    watches: readonly Pick<Watch, 'database' | 'key' | 'isPrefix'>[],
  ): ErrorReply | undefined {
    const isRevoked = login.secret !== undefined && this.#passwords?.current.includes(login.secret) !== true;
    const requests = watches.flatMap(({ database, key, isPrefix }) =>
      (isPrefix ? prefixRequests(key) : [{ name: 'get', args: [key] }]).map((request) => ({
        ...request,
        database,
      })),
    );
    const denial = isRevoked ? NOT_AUTHENTICATED : usersOf(this.#replica).denialOf(login, requests);
    return denial === undefined ? undefined : denialError(login.user, denial);
  }

  #stream(query: string, request: Request, response: Response): void {
    const watchRequest = parseWatchQuery(query, request.headers['last-event-id']);
    const problem = keyProblem(watchRequest.key, WATCHED_KEY_BYTES_MAX);
    if (problem !== undefined) {
      sendProblem(response, problem);
      return;
    }
    const isEventSource = wantsOnlyEvents(request.headers.accept);
    const stream = new WatchStream(this.#context, response, loginOf(request), isEventSource);
    this.#begin(loginOf(request), watchRequest, stream, (outcome) => {
      if (!(outcome instanceof Watch)) {
        const refusal = isEventSource ? refusalOf(outcome) : undefined;
        if (refusal === undefined) sendProblem(response, problemOf(outcome));
        else stream.refuse(refusal, watchRequest.from);
      } else if (response.destroyed) this.#hub.cancel(outcome);
      else stream.begin(outcome);
    });
  }

  #upgrade(query: string, request: Request, response: Response): void {
    parseQuery(query, []);
    const { socket } = request;
    response.detachSocket(socket);
    this.#webSockets.handleUpgrade(request, socket, NO_BYTES, (webSocket) => {
      // oxlint-disable-next-line eslint/no-new -- The connection's listeners keep this object alive.
      new WatchSocket(webSocket, socket, {
        ...this.#context,
        login: loginOf(request),
        begin: (watchRequest, subscriber, done) =>
          this.#begin(loginOf(request), watchRequest, subscriber, (outcome) => {
            if (outcome instanceof Watch || 'resumeFrom' in outcome) done(outcome);
            else done({ code: outcome.name, detail: outcome.detail, ...directionsOf(outcome) });
          }),
      });
    });
  }

  /**
   * Starts a watch. A watch from "now" starts with a linearizable read, so that it begins after every change
   * that was acknowledged before the request arrived. A watch from a revision that this replica has applied
   * starts locally. A watch from a later revision also needs the read, because either this replica lags or
   * the cluster has never reached that revision. The same holds for a database that this replica does not
   * know. In a standby cluster, the read fails.
   */
  #begin(
    login: ClientLogin,
    request: WatchRequest & Scope,
    subscriber: Subscriber,
    done: (outcome: Watch | WatchEnd | Problem) => void,
  ): void {
    const hub = this.#hub;
    const { database, from } = request;
    const { routing } = this.#calls;
    const redirection = routing.redirectionOf(routing.slotsOf(request)?.first);
    if (redirection !== undefined) return done(redirection);
    const create = (): void => done(hub.create({ ...request, slots: routing.rangeOf(request) }, subscriber));
    const isServed = this.#replication.isPrimary && routing.refusalOf(request) === undefined;
    const isKnown =
      from !== undefined && from <= hub.revision + 1 && database < databaseCountOf(this.#replica.definitions);
    if (isKnown && isServed && this.#refusalOf(login, [request]) === undefined) return create();
    // The read only waits, so it must not name a key that another shard may own.
    const { code, args } =
      routing.isSharded && database === 0
        ? { code: INTERNAL.nop, args: [] }
        : inDatabase(database, 'read', INTERNAL.watch, ['']);
    this.#calls.read(login, code, args, (read) => {
      const outcome = this.#refusalOf(login, [request]) ?? read;
      const elsewhere = routing.refusalOf(request);
      if (outcome instanceof Failure) done(failed(outcome));
      else if (outcome instanceof ErrorReply) done(refused(outcome));
      else if (elsewhere !== undefined) done(elsewhere);
      // This runs in the same turn as the read, so the hub has seen every change in the store.
      else if (from !== undefined && from > hub.revision + 1) done(futureRevision(from, hub.revision));
      else create();
    });
  }
}

/** Throws `InvalidInput` that names the parameter. */
function parseWatchQuery(query: string, lastEventId: string | string[] | undefined): WatchRequest & Scope {
  const parameters = parseQuery(query, WATCH_PARAMETERS);
  const key = parameters.get('key');
  const prefix = parameters.get('prefix');
  if ((key === undefined) === (prefix === undefined)) {
    throw new InvalidInput('query', query.slice(0, 100), 'must have either key or prefix');
  }
  const from = parameters.has('from') ? integerParameter(parameters, 'from', 1, REVISION_MAX, 0) : undefined;
  return {
    database: databaseParameter(parameters),
    key: key ?? prefix ?? '',
    isPrefix: prefix !== undefined,
    // A browser reconnects with its original URL and this header, so the header is more recent than `from`.
    from: lastEventId === undefined ? from : afterLastEvent(String(lastEventId)),
    previous: booleanParameter(parameters, 'prev'),
    tag: 0,
    ...parseScope(parameters, databaseParameter(parameters), prefix !== undefined),
  };
}

/** A WebSocket cannot be redirected, so its refusal says where the client should watch instead. */
function directionsOf({ name, more }: Problem): Problem['more'] {
  return name === 'moved' || name === 'range-required' ? more : undefined;
}

function afterLastEvent(id: string): number {
  if (!/^\d{1,15}$/.test(id)) {
    throw new InvalidInput('Last-Event-ID', id, 'must be a revision, as sent in the id of an event');
  }
  return Number(id) + 1;
}

/**
 * Detects a browser's `EventSource`, which accepts only events. It treats any status but 200 as final, so
 * temporary errors and errors that say where to resume must be sent as events.
 */
function wantsOnlyEvents(accept: string | undefined): boolean {
  return /^\s*text\/event-stream\s*(?:;[^,]*)?$/i.test(accept ?? '');
}

/** Returns undefined for an error that a retry would only repeat. */
function refusalOf(outcome: WatchEnd | Problem): StreamRefusal | undefined {
  if ('resumeFrom' in outcome) return outcome;
  const { name, detail, status } = outcome;
  return status === 503 || status === 504 ? { code: name, detail } : undefined;
}

function problemOf(outcome: WatchEnd | Problem): Problem {
  if (!('resumeFrom' in outcome)) return outcome;
  const { code, detail, resumeFrom } = outcome;
  if (code === 'compacted') {
    return { status: 410, name: 'compacted', title: 'Compacted', detail, more: { code, resumeFrom } };
  }
  const more = { code, outcome: 'not-done' };
  return { status: 503, name: code, title: 'Not done', detail, more, headers: { 'Retry-After': '1' } };
}
