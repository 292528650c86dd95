/**
 * `/v1/kv/{key}` exposes one key as a resource. Values are stored and returned byte for byte. The key is the
 * rest of the path, percent-decoded to bytes, or the parameter `key`. The entity tag is the key's
 * modification revision.
 */
import type { Request, Response } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import type { Condition } from '../../../kv/wrappers/condition.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { replyOf } from '../transport/responses.ts';
import type { BodyRead, BodyReader } from '../transport/body.ts';
import type { RequestQueue } from '../request-queue.ts';
import { answerElements } from './collection-page.ts';
import { read, readOptions } from './consistency.ts';
import { conditionalPutUntil, expiryParameter, putUntil, replyOfPutUntil } from './dated-put.ts';
import { type FoundKey, noSuchKey, wrongType } from './found-key.ts';
import { IdempotentWrite } from './idempotent-write.ts';
import { keyMissing, keyProblem } from './key.ts';
import { answerListing, isListing } from './listing.ts';
import { percentDecode } from '../transport/percent-encoding.ts';
import {
  conditionOf,
  entityTag,
  failedPrecondition,
  parsePreconditions,
  type Preconditions,
} from './preconditions.ts';
import { methodNotAllowed, preconditionFailed, sendProblem } from '../transport/problem.ts';
import {
  booleanParameter,
  databaseParameter,
  parseQuery,
  splitKey,
  splitTarget,
  ttlParameter,
} from '../transport/query.ts';
import type { PausedRead } from '../../../kv/execution/paused-command.ts';
import type { Outcome } from '../../../replica/replica-api.ts';
import type { ResponseMemory } from '../transport/response-memory.ts';
import { openStreamed, type StreamedValue } from './streamed-value.ts';

/** A write of one key: a command that takes a condition, and how to respond when it succeeds. */
interface Change {
  readonly write: IdempotentWrite;
  readonly preconditions: Preconditions;
  readonly response: Response;
  readonly code: number;
  readonly needsKey: boolean;
  args(condition: Condition): readonly string[];
  /** `fresh` is true if this write created or deleted the key. */
  done(revision: number, fresh: boolean): void;
}

export const GET_PARAMETERS = ['consistency', 'elements', 'limit', 'cursor', 'db'] as const;
export const PUT_PARAMETERS = ['ttl', 'expiresAtMs', 'db'] as const;
export const DELETE_PARAMETERS = ['db'] as const;
const READS = ['GET', 'HEAD'];

/** The body of a DELETE has no meaning and is not read. */
const NO_CONTENT = Buffer.alloc(0);

export class KvRoutes {
  readonly #calls: RequestQueue;
  readonly #responses: ResponseMemory;
  readonly #bodies: BodyReader;

  constructor(calls: RequestQueue, responses: ResponseMemory, bodies: BodyReader) {
    this.#calls = calls;
    this.#responses = responses;
    this.#bodies = bodies;
  }

  /** Handles any request under `/v1/kv`. express has stripped that prefix from the URL. */
  readonly handle = (request: Request, response: Response): void => {
    const target = splitTarget(request.url);
    const { key, query } = target.path === '/' ? splitKey(target.query) : keyInPath(target);
    if (key === undefined) {
      this.#answerWithoutKey(query, request, response);
      return;
    }
    const problem = keyProblem(key);
    if (problem !== undefined) {
      sendProblem(response, problem);
      return;
    }
    switch (request.method) {
      case 'GET':
      case 'HEAD':
        this.#get(key, query, request, response);
        return;
      case 'PUT':
        this.#put(key, query, request, response);
        return;
      case 'DELETE':
        this.#delete(key, query, request, response);
        return;
      default:
        sendProblem(response, methodNotAllowed(request.method, ['GET', 'HEAD', 'PUT', 'DELETE']));
    }
  };

  #answerWithoutKey(query: string, request: Request, response: Response): void {
    const isKeyLost = splitTarget(request.originalUrl).path === '/v1/kv/' && !isListing(query);
    if (!READS.includes(request.method)) {
      const problem = methodNotAllowed(request.method, READS);
      sendProblem(response, isKeyLost ? { ...problem, detail: keyMissing().detail } : problem);
    } else if (isKeyLost) sendProblem(response, keyMissing());
    else answerListing(this.#calls, query, response);
  }

  #get(key: string, query: string, request: Request, response: Response): void {
    const parameters = parseQuery(query, GET_PARAMETERS);
    if (booleanParameter(parameters, 'elements')) {
      answerElements(this.#calls, key, parameters, response);
      return;
    }
    for (const name of ['limit', 'cursor']) {
      if (parameters.has(name)) throw new InvalidInput(name, parameters.get(name), 'requires elements=true');
    }
    const options = readOptions(parameters);
    const preconditions = preconditionsOf(request);
    let paused: PausedRead | undefined;
    const answered = (outcome: Outcome): void => {
      const found = paused !== undefined && Array.isArray(outcome) ? openStreamed(paused) : outcome;
      const reply = replyOf(found as Outcome, response);
      if (reply === undefined) return;
      if (reply === null) sendProblem(response, noSuchKey());
      else
        answerFound(
          reply as unknown as FoundKey<string | StreamedValue>,
          preconditions,
          response,
          this.#responses,
        );
    };
    read(this.#calls, options, response, INTERNAL.get, [key], answered, (steps) => {
      paused = steps;
      if (response.destroyed) steps.close();
      else response.once('close', () => steps.close());
    });
  }

  #put(key: string, query: string, request: Request, response: Response): void {
    const parameters = parseQuery(query, PUT_PARAMETERS);
    const ttlMs = ttlParameter(parameters);
    const expiresAtMs = expiryParameter(parameters);
    const preconditions = preconditionsOf(request);
    const range = request.headers['content-range'];
    if (range !== undefined)
      throw new InvalidInput('Content-Range', range, 'must be absent, because PUT replaces the whole value');
    const write = new IdempotentWrite(this.#calls, request, response, databaseParameter(parameters));
    const store: BodyRead = (problem, body) => {
      if (problem !== undefined) {
        sendProblem(response, problem);
        return;
      }
      const value = body.latin1Slice();
      const lifetime = ttlMs === undefined ? '' : String(ttlMs);
      const change: Change = {
        write,
        preconditions,
        response,
        code: INTERNAL.put,
        needsKey: false,
        args: ({ kind, expected }) => [key, value, kind, expected, lifetime],
        done: (revision, created) => answerChanged(response, created ? 201 : 204, revision),
      };
      if (expiresAtMs === undefined) applyChange(change, body);
      else {
        const put = putUntil(key, value, expiresAtMs);
        const args = (condition: Condition): readonly string[] => conditionalPutUntil(put, condition);
        applyChange({ ...change, code: INTERNAL.txn, args }, body);
      }
    };
    this.#bodies.read(request, store, 'value');
  }

  #delete(key: string, query: string, request: Request, response: Response): void {
    const database = databaseParameter(parseQuery(query, DELETE_PARAMETERS));
    const change: Change = {
      write: new IdempotentWrite(this.#calls, request, response, database),
      preconditions: preconditionsOf(request),
      response,
      code: INTERNAL.delete,
      needsKey: true,
      args: ({ kind, expected }) => [key, kind, expected],
      done: (revision, deleted) => {
        if (deleted) answerChanged(response, 204, revision);
        else sendProblem(response, noSuchKey());
      },
    };
    applyChange(change, NO_CONTENT);
  }
}

function keyInPath({ path, query }: ReturnType<typeof splitTarget>): { key: string; query: string } {
  const key = percentDecode(path.slice(1));
  if (key !== undefined) return { key, query };
  throw new InvalidInput('the key', path.slice(1, 100), 'must have two hexadecimal digits after each %');
}

function applyChange(change: Change, body: Buffer): void {
  const { write, code, preconditions, response } = change;
  write.run(body, code, change.args(conditionOf(preconditions)), (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    const [done, revision, fresh] = (code === INTERNAL.txn ? replyOfPutUntil(reply) : reply) as readonly [
      number,
      number,
      number,
    ];
    if (done === 1) change.done(revision, fresh === 1);
    else answerRejected(change, revision);
  });
}

function preconditionsOf(request: Request): Preconditions {
  return parsePreconditions(request.headers['if-match'], request.headers['if-none-match']);
}

function answerFound(
  found: FoundKey<string | StreamedValue>,
  preconditions: Preconditions,
  response: Response,
  responses: ResponseMemory,
): void {
  const [value, , revision, , expiresAtMs, type] = found;
  if (value === null) {
    sendProblem(response, wrongType(type));
    return;
  }
  const failing = failedPrecondition(preconditions, revision);
  if (failing === 'If-Match') {
    sendProblem(response, preconditionFailed(failing, revision));
    return;
  }
  setRevision(response, revision);
  // Caches may store the response but must revalidate it each time, because reads are linearizable.
  response.setHeader('Cache-Control', 'no-cache');
  if (expiresAtMs !== 0) response.setHeader('PaxosKV-Expires-At', String(expiresAtMs));
  if (failing === 'If-None-Match') {
    response.writeHead(304).end();
    return;
  }
  response.writeHead(200, {
    'Content-Type': 'application/octet-stream',
    'Content-Length': value.length,
    'X-Content-Type-Options': 'nosniff',
  });
  if (typeof value === 'string') response.end(value, 'latin1');
  else if (response.req.method === 'HEAD') response.end();
  else responses.stream(response, value.next);
}

function answerChanged(response: Response, status: number, revision: number): void {
  setRevision(response, revision);
  if (status === 201) response.setHeader('Content-Length', 0);
  response.writeHead(status).end();
}

/** Responds to a change that the store rejected because the key was at `revision` (0 if it is absent). */
function answerRejected(change: Change, revision: number): void {
  if (revision === 0 && change.needsKey) {
    sendProblem(change.response, noSuchKey());
    return;
  }
  const header = change.preconditions.ifMatch === undefined ? 'If-None-Match' : 'If-Match';
  const failing = failedPrecondition(change.preconditions, revision) ?? header;
  sendProblem(change.response, preconditionFailed(failing, revision));
}

function setRevision(response: Response, revision: number): void {
  response.setHeader('ETag', entityTag(revision));
  response.setHeader('PaxosKV-Revision', String(revision));
}
