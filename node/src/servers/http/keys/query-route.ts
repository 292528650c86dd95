/** `POST /v1/query` is `GET /v1/kv` with its query in the body, for keys that are too long for a URL. */
import type { Express } from 'express';
import { InvalidInput } from '../../../../lib/errors.ts';
import type { BodyReader } from '../transport/body.ts';
import { sendProblem } from '../transport/problem.ts';
import { parseQuery, splitTarget } from '../transport/query.ts';
import { onlyMethods } from '../transport/routes.ts';

/** No read has this many parameters. Millions of empty ones would take much memory to split. */
const PARAMETERS_MAX = 32;

/** It passes the rewritten request on, so it must be added before the routes of `/v1/kv`. */
export function addQueryRoute(routes: Express, bodies: BodyReader): void {
  routes
    .route('/v1/query')
    .post((request, response, next) => {
      parseQuery(splitTarget(request.url).query, []);
      bodies.read(request, (problem, body) => {
        if (problem !== undefined) return sendProblem(response, problem);
        const query = body.toString('latin1');
        if (query.split('&', PARAMETERS_MAX + 1).length > PARAMETERS_MAX)
          return next(
            new InvalidInput(
              'the body',
              query.slice(0, 100),
              `must have at most ${PARAMETERS_MAX} parameters`,
            ),
          );
        if (/[^!-~]|#/.test(query))
          return next(
            new InvalidInput(
              'the body',
              query.slice(0, 100),
              'must be percent-encoded like the query of a URL',
            ),
          );
        request.method = 'GET';
        request.url = `/v1/kv?${query}`;
        return next('route');
      });
    })
    .all(onlyMethods('POST'));
}
