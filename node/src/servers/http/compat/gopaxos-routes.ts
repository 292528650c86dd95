/**
 * The routes of GoPaxos, for users who migrate from it. They respond in JSON, take keys and values as text,
 * and behave like `/v1/kv` without conditions.
 */
import type { Express, Request, Response } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { replyOf, sendJson } from '../transport/responses.ts';
import type { BodyReader } from '../transport/body.ts';
import { parseJsonBody } from '../transport/json-body.ts';
import { loginOf } from '../client-guard.ts';
import type { RequestQueue } from '../request-queue.ts';
import { type FoundKey, wrongType } from '../keys/found-key.ts';
import { IdempotentWrite } from '../keys/idempotent-write.ts';
import { bytesOf, keyProblem } from '../keys/key.ts';
import { bytesInJson } from '../keys/bytes-in-json.ts';
import { LongValues } from '../keys/long-values.ts';
import { formDecode } from '../transport/percent-encoding.ts';
import { invalidInput, notFound, sendProblem } from '../transport/problem.ts';
import { onlyMethods } from '../transport/routes.ts';

const NO_CONTENT = Buffer.alloc(0);

/** Matches the routes that change state on a GET, which any image on a web page can trigger. */
export const GOPAXOS_ROUTES_CHANGING = /^\/(?:store\/(?:set|nop)|crash)/;

export interface GoPaxosRoutesOptions {
  readonly calls: RequestQueue;
  readonly bodies: BodyReader;
  /** Whether `GET /crash` may terminate this process. */
  readonly crashEnabled: boolean;
}

/** Adds the routes. Those that change state refuse HEAD, which express would treat as GET. */
export function addGoPaxosRoutes(routes: Express, options: GoPaxosRoutesOptions): void {
  const { calls, bodies } = options;
  routes
    .route('/store/set')
    .post((request, response) => {
      const write = new IdempotentWrite(calls, request, response);
      bodies.read(
        request,
        (problem, body) => {
          if (problem !== undefined) sendProblem(response, problem);
          else setFromBody(write, request, body, response);
        },
        isForm(request) ? undefined : 'json',
      );
    })
    .all(onlyMethods('POST'));
  routes
    .route('/store/set/:key/:value')
    .head(onlyMethods('GET'))
    .get((request, response) => {
      const pair = { key: bytesOf(request.params.key), value: bytesOf(request.params.value) };
      set(new IdempotentWrite(calls, request, response), pair, NO_CONTENT, response);
    })
    .all(onlyMethods('GET'));
  routes
    .route('/store/get/:key')
    .get((request, response) => get(calls, bytesOf(request.params.key), response))
    .all(onlyMethods('GET', 'HEAD'));
  const nop = (request: Request, response: Response) => {
    const write = new IdempotentWrite(calls, request, response);
    write.run(NO_CONTENT, INTERNAL.nop, [], (outcome) => {
      if (replyOf(outcome, response) !== undefined) sendJson(response, 200, { done: true });
    });
  };
  routes
    .route('/store/nop')
    .head(onlyMethods('GET', 'POST'))
    .get(nop)
    .post(nop)
    .all(onlyMethods('GET', 'POST'));
  routes
    .route('/crash')
    .head(onlyMethods('GET'))
    .get((_request, response) => crash(options.crashEnabled, response))
    .all(onlyMethods('GET'));
}

function set(write: IdempotentWrite, { key, value }: Pair, body: Buffer, response: Response): void {
  const problem = keyProblem(key);
  if (problem !== undefined) {
    sendProblem(response, problem);
    return;
  }
  write.run(body, INTERNAL.put, [key, value, '', '', ''], (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    const [, revision] = reply as readonly [number, number, number];
    sendPair(response, { key, value }, revision);
  });
}

function get(calls: RequestQueue, key: string, response: Response): void {
  const problem = keyProblem(key);
  if (problem !== undefined) {
    sendProblem(response, problem);
    return;
  }
  calls.read(loginOf(response.req), INTERNAL.get, [key], (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    if (reply === null) {
      sendProblem(response, notFound('there is no such key'));
      return;
    }
    const [value, , revision, , , type] = reply as unknown as FoundKey;
    if (value === null) {
      sendProblem(response, wrongType(type));
      return;
    }
    sendPair(response, { key, value }, revision);
  });
}

function sendPair(response: Response, { key, value }: Pair, revision: number): void {
  const longValues = new LongValues();
  longValues.send(response, { ...bytesInJson({ key, value: longValues.hide(value) }), revision });
}

function setFromBody(write: IdempotentWrite, request: Request, body: Buffer, response: Response): void {
  let pair: Pair;
  try {
    pair = isForm(request) ? pairFromForm(body) : pairFromJson(body);
  } catch (error) {
    if (!(error instanceof InvalidInput)) throw error;
    sendProblem(response, invalidInput(error));
    return;
  }
  set(write, pair, body, response);
}

/** A key and a value as bytes (latin1). */
interface Pair {
  readonly key: string;
  readonly value: string;
}

function isForm(request: Request): boolean {
  return (request.headers['content-type'] ?? '')
    .toLowerCase()
    .startsWith('application/x-www-form-urlencoded');
}

function pairFromForm(body: Buffer): Pair {
  const fields = new Map<string, string>();
  for (const field of body.latin1Slice().split('&')) {
    const equals = field.indexOf('=');
    const name = equals < 0 ? field : field.slice(0, equals);
    if (name !== 'key' && name !== 'value') continue;
    const value = equals < 0 ? '' : formDecode(field.slice(equals + 1));
    if (value === undefined) {
      throw new InvalidInput(name, field.slice(0, 100), 'must have two hexadecimal digits after each %');
    }
    fields.set(name, value);
  }
  const text = (name: string) => {
    const value = fields.get(name);
    if (value === undefined) throw new InvalidInput(name, null, 'must be a field of the form');
    return value;
  };
  return { key: text('key'), value: text('value') };
}

function pairFromJson(body: Buffer): Pair {
  const parsed = parseJsonBody(body, '{"key":"a","value":"b"}');
  const record = typeof parsed === 'object' && parsed !== null ? (parsed as Record<string, unknown>) : {};
  const text = (name: string) => {
    const value = record[name];
    if (typeof value !== 'string') throw new InvalidInput(name, value ?? null, 'must be a string');
    return bytesOf(value);
  };
  return { key: text('key'), value: text('value') };
}

function crash(enabled: boolean, response: Response): void {
  if (!enabled) {
    sendProblem(response, {
      status: 403,
      name: 'crash-disabled',
      title: 'Crashing is not enabled',
      detail:
        'start this replica with --enable-crash-route to let anyone who can reach this port terminate it',
    });
    return;
  }
  // Like kill -9, this leaves no chance to flush, respond or close connections.
  process.kill(process.pid, 'SIGKILL');
}
