/** Reads are linearizable unless the client has asked for a stale read of this replica's local data. */
import type { ServerResponse } from 'node:http';
import { inDatabase } from '../../../kv/wrappers/in-database.ts';
import { loginOf } from '../client-guard.ts';
import type { Answered, RequestQueue, TakeSteps } from '../request-queue.ts';
import { databaseParameter, staleParameter } from '../transport/query.ts';

/** Where and how a request reads. */
export interface ReadOptions {
  readonly database: number;
  readonly stale: boolean;
}

/** Parses the parameters `db` and `consistency`. Throws `InvalidInput`. */
export function readOptions(parameters: ReadonlyMap<string, string>): ReadOptions {
  return { database: databaseParameter(parameters), stale: staleParameter(parameters) };
}

/** The part of a query that reads the next page in the same way. */
export function readOptionsSuffix({ database, stale }: ReadOptions): string {
  return `${stale ? '&consistency=stale' : ''}${database === 0 ? '' : `&db=${database}`}`;
}

/** Runs a read. The headers of a stale response report how old the data may be. */
export function read(
  calls: RequestQueue,
  { database, stale }: ReadOptions,
  response: ServerResponse,
  innerCode: number,
  innerArgs: readonly string[],
  answered: Answered,
  takeSteps?: TakeSteps,
): void {
  const { code, args } = inDatabase(database, 'read', innerCode, innerArgs);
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
