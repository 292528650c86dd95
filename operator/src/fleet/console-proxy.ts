/**
 * Forwards requests from a cluster's console to its replicas, trying each in turn, and returns the response.
 * Only read requests are forwarded. The proxy adds the cluster secret to status requests. To read keys, the
 * user must enter the client password.
 *
 * The consoles of all clusters share one origin here, but a user who chooses the image of one cluster may not
 * be allowed to see the others. The proxy therefore sets the content type itself, so that a browser never
 * runs a replica's response as a script.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { bearerHeader, type HttpRequest } from '../../../node/lib/admin-api/http-client.ts';
import { requestReplica } from './replica-request.ts';
import type { ReplicaApi } from './replica-endpoints.ts';

export const LIVE = 'live';
const KEYS = 'keys/';
/** The live channel answers at once. A linearizable read may wait for the leader. */
const LIVE_ANSWER_MS_MAX = 1_000;
const KEYS_ANSWER_MS_MAX = 5_000;
/** Some keys do not fit into a path and are requested as `keys/?key=..`. */
const KEY_LIST = /^keys\/(?:\?(?!key=)|$)/;

/** The only headers that are returned. Their values must be numbers. */
const HEADERS_BACK: readonly string[] = ['paxoskv-revision', 'paxoskv-expires-at'];
const NUMBER = /^\d{1,20}$/;

const DATA_HEADERS = {
  'Content-Security-Policy': "default-src 'none'; sandbox",
  'Cross-Origin-Resource-Policy': 'same-origin',
  'X-Content-Type-Options': 'nosniff',
  'Cache-Control': 'no-store',
} as const;

/** Whether the path after `/console/` requests data of a replica. */
export function isData(rest: string): boolean {
  return rest === LIVE || rest.startsWith(KEYS);
}

/** `rest`: the path after `/console/`, with its query. Never rejects. */
export async function forward(
  endpoints: readonly ReplicaApi[],
  rest: string,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once('close', () => gone.abort());
  const failures: string[] = [];
  for (const endpoint of endpoints) {
    // The browser may have disconnected, or received a part of an answer.
    if (response.destroyed || response.headersSent) break;
    try {
      const forwarded = requestTo(endpoint, rest, request);
      await passOn(await requestReplica(endpoint, { ...forwarded, signal: gone.signal }), rest, response);
      return;
    } catch (error) {
      failures.push(`${endpoint.host}: ${error instanceof Error ? error.message : String(error)}`);
    }
  }
  fail(response, `no replica is responding: ${failures.join('; ')}`);
}

async function passOn(answer: IncomingMessage, rest: string, response: ServerResponse): Promise<void> {
  const { statusCode: status = 0 } = answer;
  response.writeHead(status, {
    ...DATA_HEADERS,
    ...numbersOf(answer),
    'Content-Type': typeOf(rest, status),
  });
  response.flushHeaders();
  await pipeline(answer, response);
}

function fail(response: ServerResponse, detail: string): void {
  if (response.headersSent || response.destroyed) return void response.destroy();
  response.writeHead(502, { ...DATA_HEADERS, 'Content-Type': 'application/problem+json' });
  response.end(JSON.stringify({ status: 502, detail }));
}

/** The content type is derived from the request, never from the response. */
function typeOf(rest: string, status: number): string {
  if (status >= 300) return 'application/problem+json';
  if (rest === LIVE) return 'text/event-stream';
  return KEY_LIST.test(rest) ? 'application/json' : 'application/octet-stream';
}

/** Forwards no other headers, in particular no cookies of other pages on localhost. */
function requestTo(
  { secret }: ReplicaApi,
  rest: string,
  { method = 'GET', headers }: IncomingMessage,
): HttpRequest {
  const { accept, authorization: typed } = headers;
  const user = typed === undefined ? {} : { Authorization: typed };
  return {
    method,
    path: `/console/${rest}`,
    headers: {
      ...(accept === undefined ? {} : { Accept: accept }),
      ...(rest === LIVE ? bearerHeader(secret) : user),
    },
    timeoutMs: rest === LIVE ? LIVE_ANSWER_MS_MAX : KEYS_ANSWER_MS_MAX,
  };
}

function numbersOf({ headers }: IncomingMessage): Record<string, string> {
  return Object.fromEntries(
    HEADERS_BACK.flatMap((name) => {
      const value = headers[name];
      return typeof value === 'string' && NUMBER.test(value) ? [[name, value]] : [];
    }),
  );
}
