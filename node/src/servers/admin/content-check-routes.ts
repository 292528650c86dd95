/**
 * `POST /v1/content-checks` starts a content check on all replicas. `GET` lists the checks of this replica.
 */
import type { Express } from 'express';
import { failed, sendProblem } from '../http/transport/problem.ts';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { ContentChecks } from '../../replica/apply/content-checks.ts';
import { Failure } from '../../replica/replica-api.ts';

export type ContentChecking = Pick<ContentChecks, 'request' | 'status'>;

export function addContentCheckRoutes(routes: Express, checks: ContentChecking): void {
  routes
    .route('/v1/content-checks')
    .get((_request, response) => sendJson(response, 200, checks.status()))
    .post((request, response) => {
      request.resume();
      checks.request((outcome) => {
        if (outcome instanceof Failure) sendProblem(response, failed(outcome));
        else sendJson(response, 202, { slot: outcome });
      });
    })
    .all(onlyMethods('GET', 'HEAD', 'POST'));
}
