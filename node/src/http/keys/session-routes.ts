/** `/v1/sessions`: clients open a session, use it in `Idempotency-Key`, and close it when they are done. */
import { randomBytes } from 'node:crypto';
import type { Express, Request, Response } from 'express';
import { InvalidInput } from '../../../lib/errors.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { SESSION_PATTERN } from '../../kv/wrappers/session-command.ts';
import { replyOf, sendJson } from '../transport/responses.ts';
import { loginOf } from '../client-guard.ts';
import type { RequestQueue } from '../request-queue.ts';
import { sendProblem, sessionGone } from '../transport/problem.ts';
import { onlyMethods } from '../transport/routes.ts';

/** 64 random bits: ids are unique and can't be guessed. */
const SESSION_BYTES = 8;

export function addSessionRoutes(routes: Express, calls: RequestQueue): void {
  routes
    .route('/v1/sessions')
    .post((_request, response) => open(calls, response))
    .all(onlyMethods('POST'));
  routes
    .route('/v1/sessions/:session')
    .delete((request, response) => end(calls, request, response))
    .all(onlyMethods('DELETE'));
}

function open(calls: RequestQueue, response: Response): void {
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
