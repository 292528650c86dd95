/** Error responses in the format `application/problem+json` (RFC 9457). */
import type { ServerResponse } from 'node:http';
import type { Request } from 'express';
import type { InvalidInput } from '../../../../lib/errors.ts';
import { NO_SUCH_DATABASE } from '../../../kv/error-replies.ts';
import { CROSS_SLOT } from '../../../kv/sharding/refusals.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { type Failure, failureText, NotPrimary } from '../../../replica/replica-api.ts';

const TYPE_BASE = 'https://paxoskv.dev/problems/';

/** When a client may retry after `not-done`. An election takes about this long. */
const RETRY_AFTER_SECONDS = 1;

export interface Problem {
  readonly status: number;
  /** The last part of `type`, for machines: lower-case words joined by hyphens. */
  readonly name: string;
  readonly title: string;
  /** What went wrong with this request, and how to correct it. */
  readonly detail: string;
  /** Extension members, beyond those that RFC 9457 defines. */
  readonly more?: Readonly<Record<string, unknown>>;
  readonly headers?: Readonly<Record<string, string>>;
  /** The `HOST:PORT` at which the client should repeat its request. */
  readonly redirectTo?: string;
}

/** An outcome for which the server has already chosen the response. */
export class ProblemReply extends ErrorReply {
  readonly problem: Problem;
  constructor(problem: Problem) {
    super(`ERR ${problem.detail}`);
    this.problem = problem;
  }
}

/** Ends the response with the problem. If the response has already begun, destroys the connection instead. */
export function sendProblem(response: ServerResponse, problem: Problem): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  const body = problemBody(problem);
  if (problem.redirectTo !== undefined) {
    const { protocol, originalUrl } = response.req as Request;
    response.setHeader('Location', `${protocol}://${problem.redirectTo}${originalUrl}`);
  }
  response.writeHead(problem.status, {
    'Content-Type': 'application/problem+json',
    'Content-Length': Buffer.byteLength(body),
    'Cache-Control': 'no-store',
    ...problem.headers,
  });
  response.end(body);
}

/** Returns the JSON text of a problem, with a trailing newline for terminals. */
export function problemBody(problem: Problem): string {
  const { name, title, status, detail, more } = problem;
  return `${JSON.stringify({ type: TYPE_BASE + name, title, status, detail, ...more })}\n`;
}

export function invalidInput(error: InvalidInput): Problem {
  return { status: 400, name: 'invalid-input', title: 'Invalid input', detail: error.message };
}

export function notFound(detail: string): Problem {
  return { status: 404, name: 'not-found', title: 'Not found', detail };
}

export function logUnreadable(error: Error): Problem {
  const detail = `cannot read the log: ${error.message}`;
  return { status: 500, name: 'log-unreadable', title: 'Log unreadable', detail };
}

export function methodNotAllowed(method: string, allowed: readonly string[]): Problem {
  const allow = allowed.join(', ');
  return {
    status: 405,
    name: 'method-not-allowed',
    title: 'Method not allowed',
    detail: `${method} is not allowed here: use ${allow}`,
    headers: { Allow: allow },
  };
}

export function tooLarge(what: string, bytesMax: number): Problem {
  return {
    status: 413,
    name: 'too-large',
    title: 'Content too large',
    detail: `${what} must be at most ${bytesMax} bytes`,
    more: { bytesMax },
  };
}

export function preconditionFailed(header: string, revision: number): Problem {
  return {
    status: 412,
    name: 'precondition-failed',
    title: 'Precondition failed',
    detail: `the ${header} condition failed: the key ${revision === 0 ? 'does not exist' : `is at revision ${revision}`}`,
    more: { currentRevision: revision === 0 ? null : revision },
    ...(revision === 0 ? {} : { headers: { ETag: `"${revision}"` } }),
  };
}

/** The problem for a request that exceeds a limit of this server and never reached the replica. */
export function busy(detail: string): Problem {
  return notDone(detail);
}

/** Converts a failure of the replica. `outcome` describes this request only, not any earlier attempt. */
export function failed(failure: Failure): Problem {
  if (failure instanceof NotPrimary) return notPrimary(failure);
  if (failure.kind === 'notDone') return notDone(failureText(failure));
  return {
    status: 504,
    name: 'outcome-unknown',
    title: 'Outcome unknown',
    detail: failureText(failure),
    more: { outcome: 'unknown' },
  };
}

/** Converts a Redis-style error reply of the store. This attempt was definitely not executed. */
export function refused(reply: ErrorReply): Problem {
  if (reply instanceof ProblemReply) return reply.problem;
  if (reply.message === CROSS_SLOT.message) return SEVERAL_SLOTS;
  if (reply.message === NO_SUCH_DATABASE.message) return DATABASE_OUT_OF_RANGE;
  const word = reply.message.slice(0, reply.message.indexOf(' '));
  if (word === 'CLUSTERDOWN') return notDone(reply.message);
  const refusal = REFUSALS.get(word) ?? { status: 400, name: 'refused', title: 'Refused by the store' };
  const { outcome = 'not-done', ...problem } = refusal;
  return { ...problem, detail: reply.message, more: { outcome } };
}

interface Refusal extends Pick<Problem, 'status' | 'name' | 'title'> {
  /**
   * Whether the write has taken effect. An earlier request with the same idempotency key may have executed
   * it.
   */
  readonly outcome?: 'unknown' | 'done';
}

const DATABASE_OUT_OF_RANGE: Problem = {
  status: 400,
  name: 'no-such-database',
  title: 'No such database',
  detail: 'db must be less than the number of databases (see CONFIG GET databases)',
  more: { outcome: 'not-done' },
};

const SEVERAL_SLOTS: Problem = {
  status: 400,
  name: 'cross-slot',
  title: 'Keys in different hash slots',
  detail:
    'in a sharded cluster, all keys of a transaction must be in one hash slot: give them the same hash tag, as in {order:7} and {order:7}:items. The name of a lock needs a hash tag too',
  more: { outcome: 'not-done' },
};

const SESSION_GONE = { status: 410, name: 'session-gone', title: 'No such session' } as const;

const REFUSALS: ReadonlyMap<string, Refusal> = new Map<string, Refusal>([
  ['WRONGTYPE', { status: 409, name: 'wrong-type', title: 'The key holds another type' }],
  ['NOAUTH', { status: 401, name: 'unauthorized', title: 'Unauthorized' }],
  ['NOPERM', { status: 403, name: 'no-permission', title: 'Permission denied' }],
  ['READONLY', { status: 409, name: 'unfinished-migration', title: 'A live migration is unfinished' }],
  ['OOM', { status: 507, name: 'out-of-space', title: 'Data quota exceeded' }],
  ['MISCONF', { status: 507, name: 'disk-full', title: 'The disk is full' }],
  ['REPLYTOOLARGE', { status: 413, name: 'reply-too-large', title: 'The reply would be too large' }],
  ['NOSESSION', { ...SESSION_GONE, outcome: 'unknown' }],
  ['OLDSEQUENCE', { status: 409, name: 'old-sequence', title: 'Stale sequence number', outcome: 'unknown' }],
  [
    'OTHERREQUEST',
    { status: 422, name: 'other-request', title: 'Idempotency key reused for a different request' },
  ],
  ['REPLYNOTKEPT', { status: 409, name: 'reply-not-kept', title: 'Done before', outcome: 'done' }],
]);

/** The problem for a request to end a session that does not exist. */
export function sessionGone(detail: string): Problem {
  return { ...SESSION_GONE, detail };
}

/** The status is that of `not-done`, so that clients of all releases move on to their next endpoint. */
function notPrimary(failure: NotPrimary): Problem {
  const problem = notDone(`${failureText(failure)}. This cluster serves only stale reads`);
  return {
    ...problem,
    name: 'not-primary',
    title: 'Not the primary cluster',
    more: { ...problem.more, role: failure.role },
  };
}

function notDone(detail: string): Problem {
  return {
    status: 503,
    name: 'not-done',
    title: 'Not done',
    detail,
    more: { outcome: 'not-done' },
    headers: { 'Retry-After': String(RETRY_AFTER_SECONDS) },
  };
}
