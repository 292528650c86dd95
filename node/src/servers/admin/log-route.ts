/**
 * `GET /v1/log?from=&limit=` identifies the value in each slot of this replica's log, without returning the
 * values. It is used to compare replicas slot by slot.
 */
import type { Express, Response } from 'express';
import { valueSummary } from '../../codec/value-checksum.ts';
import { sendJson } from '../http/transport/responses.ts';
import { logUnreadable, sendProblem } from '../http/transport/problem.ts';
import { integerParameter, parseQuery, splitTarget } from '../http/transport/query.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import { ballotText, type Slot } from '../../paxos/ballot.ts';
import type { Entry } from '../../paxos/entry.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';

/** The part of `Log` (see `storage/write-ahead-log.ts`) that this port needs. */
export interface ReadableLog {
  /** The lowest slot that the log still holds; 0 when it holds none. */
  readonly firstSlot: Slot;
  whenDurable(done: () => void): void;
  read(
    from: Slot,
    through: Slot,
    bytesMax: number,
    done: (error: Error | undefined, entries: readonly Entry[]) => void,
  ): void;
}

/** Each entry is one line of JSON, so a response stays below 200 KiB. */
const ENTRIES_MAX = 1_000;
/** The number of bytes read from disk for one response, the same as for one catch-up message. */
const READ_BYTES_MAX = 1024 * 1024;
/** The largest value that a query parameter can have, which is far above any real slot. */
export const SLOT_MAX = 10 ** 15 - 1;

export function addLogRoute(routes: Express, log: ReadableLog, replica: Pick<ReplicaApi, 'status'>): void {
  routes
    .route('/v1/log')
    .get((request, response) => {
      const parameters = parseQuery(splitTarget(request.url).query, ['from', 'limit']);
      const from = integerParameter(parameters, 'from', 1, SLOT_MAX, Math.max(1, log.firstSlot));
      const limit = integerParameter(parameters, 'limit', 1, ENTRIES_MAX, 100);
      const { chosen, durable } = replica.status();
      // A chosen slot may not be on this replica's disk yet.
      const end = Math.min(chosen, durable);
      const answer = (entries: readonly Entry[]): void => {
        const next = from + entries.length;
        sendJson(response, 200, {
          chosen,
          firstSlot: log.firstSlot,
          entries: entries.map((entry) => ({
            slot: entry.slot,
            ballot: ballotText(entry.ballot),
            ...valueSummary(entry),
          })),
          next: next <= end ? next : null,
        });
      };
      readEntries(
        log,
        { from, through: Math.min(end, from + limit - 1), bytesMax: READ_BYTES_MAX },
        response,
        answer,
      );
    })
    .all(onlyMethods('GET', 'HEAD'));
}

/** Calls `answer`, or sends the problem. */
export function readEntries(
  log: ReadableLog,
  { from, through, bytesMax }: { readonly from: Slot; readonly through: Slot; readonly bytesMax: number },
  response: Response,
  answer: (entries: readonly Entry[]) => void,
): void {
  if (from > through) return answer([]);
  if (log.firstSlot === 0 || from < log.firstSlot) return sendNotHeld(response, from, log.firstSlot);
  log.read(from, through, bytesMax, (error, entries) => {
    if (error === undefined) answer(entries);
    else if (from < log.firstSlot) sendNotHeld(response, from, log.firstSlot);
    else sendProblem(response, logUnreadable(error));
  });
}

/** Older slots were removed after a snapshot covered them. */
function sendNotHeld(response: Response, from: Slot, firstSlot: Slot): void {
  sendProblem(response, {
    status: 410,
    name: 'not-held',
    title: 'No longer in the log',
    detail: `slot ${from} has been compacted into a snapshot: the log starts at slot ${firstSlot}`,
    more: { firstSlot },
  });
}
