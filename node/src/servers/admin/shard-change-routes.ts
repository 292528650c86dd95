/** In a sharded cluster, these handlers precede the routes that change users or settings, and reach all shards. */
import type { Express, RequestHandler } from 'express';
import {
  CHANGES_ROUTE,
  KNOWN_SHARDS_HEADER,
  ONE_SHARD,
  SCOPE_HEADER,
} from '../../../lib/admin-api/shard-changes.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import { Failure, type ReplicaApi } from '../../replica/replica-api.ts';
import { shardsKnownTo } from '../../sharding/change-spreading.ts';
import type { PollingDirectory } from '../../sharding/polling-directory.ts';
import { BodyReader } from '../http/transport/body.ts';
import { failed, type Problem } from '../http/transport/problem.ts';
import { splitTarget } from '../http/transport/query.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import { withBody } from './body-handler.ts';
import { type ChangeRoute, sendAnswer } from './change-route.ts';
import { applyCommand } from './passed-command.ts';
import { SETTING_ROUTES } from './settings-routes.ts';
import { USER_ROUTES } from './users-route.ts';

interface Parts {
  readonly directory: PollingDirectory;
  readonly replica: ReplicaApi;
}

const COMMAND_ROUTE: ChangeRoute = { method: 'post', path: CHANGES_ROUTE, apply: applyCommand };

/** `identified` refuses a request that another shard has meant for another group. */
export function addShardChangeRoutes(routes: Express, parts: Parts, identified: RequestHandler): void {
  const bodies = new BodyReader(undefined);
  routes
    .route(CHANGES_ROUTE)
    .post(identified, handler(bodies, COMMAND_ROUTE, parts))
    .all(onlyMethods('POST'));
  const ifSharded: RequestHandler = (request, response, next) => {
    if (splitTarget(request.url).query !== '' && request.get(SCOPE_HEADER) !== undefined)
      identified(request, response, next);
    else next((parts.directory.own?.replication.ownership ?? null) === null ? 'route' : undefined);
  };
  for (const route of [...USER_ROUTES, ...SETTING_ROUTES])
    routes[route.method](route.path, ifSharded, handler(bodies, route, parts));
}

function handler(bodies: BodyReader, route: ChangeRoute, { directory, replica }: Parts): RequestHandler {
  return withBody(bodies, async (received, response, request) => {
    const scope = request.get(SCOPE_HEADER);
    if (scope !== undefined && scope !== ONE_SHARD[SCOPE_HEADER])
      throw new InvalidInput(`the header ${SCOPE_HEADER}`, scope, `must be ${ONE_SHARD[SCOPE_HEADER]}`);
    const body = Buffer.from(received);
    const own = await route.apply(replica, body);
    if (!('json' in own)) return sendAnswer(response, own);
    if (scope !== undefined) {
      const { replication } = replica.status();
      if (replication !== undefined)
        response.setHeader(KNOWN_SHARDS_HEADER, shardsKnownTo(replication).join());
      return sendAnswer(response, own);
    }
    const { answers, shortfall } = await directory.spread({ method: request.method, path: route.path, body });
    const json = route.merge?.(own.json, answers) ?? own.json;
    sendAnswer(response, shortfall === undefined ? { json } : incomplete(shortfall));
  });
}

function incomplete(detail: string): Problem {
  return { ...failed(new Failure('unknown', detail)), detail };
}
