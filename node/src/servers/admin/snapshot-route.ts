/**
 * `POST /v1/snapshot` takes a snapshot immediately, so that the log entries that it covers can be removed.
 */
import type { Express } from 'express';
import { sendJson } from '../http/transport/responses.ts';
import { busy, sendProblem } from '../http/transport/problem.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { Slot } from '../../paxos/ballot.ts';

export type SnapshotTaking = (done: (error: Error | undefined, slot: Slot) => void) => void;

export function addSnapshotRoute(routes: Express, take: SnapshotTaking): void {
  routes
    .route('/v1/snapshot')
    .post((request, response) => {
      request.resume();
      take((error, slot) => {
        if (error === undefined) sendJson(response, 200, { slot });
        else sendProblem(response, busy(`no snapshot was taken: ${error.message}`));
      });
    })
    .all(onlyMethods('POST'));
}
