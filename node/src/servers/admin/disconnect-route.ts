/**
 * `POST /v1/clients/disconnect` closes the Redis connections as a shutdown does, but the replica keeps
 * running. It precedes the removal of a member, because a removed member cannot learn the outcome of its
 * requests.
 */
import type { Express } from 'express';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';

/** Resolves with the number of connections, once they are closed. */
export type Disconnecting = () => Promise<number>;

export function addDisconnectRoute(routes: Express, disconnect: Disconnecting): void {
  routes
    .route('/v1/clients/disconnect')
    .post((request, response, next) => {
      request.resume();
      disconnect().then((closed) => sendJson(response, 200, { closed }), next);
    })
    .all(onlyMethods('POST'));
}
