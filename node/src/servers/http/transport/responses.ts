/** Converts outcomes and JSON values to HTTP responses. */
import type { ServerResponse } from 'node:http';
import { ErrorReply, type Reply } from '../../../../lib/redis/reply.ts';
import { Failure, type Outcome } from '../../../replica/replica-api.ts';
import { failed, refused, sendProblem } from './problem.ts';

/**
 * Returns the reply of a successful outcome. For a failure or an error, sends a problem and returns
 * undefined.
 */
export function replyOf(outcome: Outcome, response: ServerResponse): Reply | undefined {
  if (outcome instanceof Failure) {
    sendProblem(response, failed(outcome));
    return undefined;
  }
  if (outcome instanceof ErrorReply) {
    sendProblem(response, refused(outcome));
    return undefined;
  }
  return outcome;
}

/** Ends the response with JSON and a trailing newline for terminals. */
export function sendJson(response: ServerResponse, status: number, value: unknown): void {
  sendJsonBody(response, status, [Buffer.from(`${JSON.stringify(value)}\n`, 'utf8')]);
}

/** Ends the response with JSON that is already encoded. */
export function sendJsonBody(response: ServerResponse, status: number, pieces: readonly Buffer[]): void {
  response.writeHead(status, {
    'Content-Type': 'application/json',
    'Content-Length': pieces.reduce((sum, { length }) => sum + length, 0),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
  });
  for (const piece of pieces.slice(0, -1)) response.write(piece);
  response.end(pieces.at(-1));
}
