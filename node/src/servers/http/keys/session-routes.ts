/** `/v1/sessions`: clients open a session, use it in `Idempotency-Key`, and close it when they are done. */
import { randomBytes } from 'node:crypto';
import type { Express, Request, Response } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import { ALL_SLOTS } from '../../../../lib/sharding/ownership.ts';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { SESSION_PATTERN } from '../../../kv/wrappers/session-command.ts';
import { replyOf, sendJson } from '../transport/responses.ts';
import { loginOf } from '../client-guard.ts';
import type { RequestQueue } from '../request-queue.ts';
import { sendProblem, sessionGone } from '../transport/problem.ts';
import { integerParameter, splitTarget } from '../transport/query.ts';
import { onlyMethods } from '../transport/routes.ts';

/** 64 random bits: ids are unique and can't be guessed. */
const SESSION_BYTES = 8;

export function addSessionRoutes(routes: Express, calls: RequestQueue): void {
  routes
    .route('/v1/sessions')
    .post((request, response) => open(calls, request, response))
    .all(onlyMethods('POST'));
  routes
    .route('/v1/sessions/:session')
    .delete((request, response) => end(calls, request, response))
    .all(onlyMethods('DELETE'));
}

/** A session belongs to one shard. The parameter `slot` opens it at the shard that owns that hash slot. */
function open(calls: RequestQueue, request: Request, response: Response): void {
  // Unlike the others, this route has always ignored unknown parameters.
  const values = new Map(new URLSearchParams(splitTarget(request.url).query));
  const slot = values.has('slot') ? integerParameter(values, 'slot', 0, ALL_SLOTS.last, 0) : undefined;
  const redirection = calls.routing.redirectionOf(slot);
  if (redirection !== undefined) return sendProblem(response, redirection);
  const id = randomBytes(SESSION_BYTES).toString('hex');
  calls.write(loginOf(response.req), INTERNAL.openSession, [id], (outcome) => {
    if (replyOf(outcome, response) === undefined) return;
    response.setHeader('Location', `/v1/sessions/${id}`);
    sendJson(response, 201, { id });
  });
}

function end(calls: RequestQueue, request: Request<{ session: string }>, response: Response): void {
  const { session } = request.params;
  if (!SESSION_PATTERN.test(session)) {
    throw new InvalidInput('the session', session, 'must be 16 lowercase hexadecimal digits');
  }
  calls.write(loginOf(response.req), INTERNAL.endSession, [session], (outcome) => {
    const reply = replyOf(outcome, response);
    if (reply === undefined) return;
    if (reply === 1) response.writeHead(204).end();
    else sendProblem(response, sessionGone(`there is no session ${session}: it was closed or evicted`));
  });
}
