/** Reads are linearizable unless the client has asked for a stale read of this replica's local data. */
import type { ServerResponse } from 'node:http';
import { loginOf } from '../client-guard.ts';
import type { Answered, RequestQueue, TakeSteps } from '../request-queue.ts';

/** Runs a read. The headers of a stale response report how old the data may be. */
export function read(
  calls: RequestQueue,
  stale: boolean,
  response: ServerResponse,
  code: number,
  args: readonly string[],
  answered: Answered,
  takeSteps?: TakeSteps,
): void {
  if (!stale) {
    calls.read(loginOf(response.req), code, args, answered, takeSteps);
    return;
  }
  calls.readStale(
    loginOf(response.req),
    code,
    args,
    (outcome, { slot, ageMs }) => {
      response.setHeader('PaxosKV-Slot', String(slot));
      response.setHeader('PaxosKV-Age-Ms', String(ageMs));
      answered(outcome);
    },
    takeSteps,
  );
}
