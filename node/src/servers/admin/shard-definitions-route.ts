/** `GET /v1/shard/definitions` lets `paxosctl shards join` find what a restored shard has missed. */
import { hash } from 'node:crypto';
import type { Express } from 'express';
import { DEFINITIONS_ROUTE, type ShardDefinition } from '../../../lib/admin-api/shard-definitions.ts';
import { usersOf } from '../../kv/acl/users.ts';
import { LIMIT_PREFIX } from '../../kv/state/definitions.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import { failed, sendProblem } from '../http/transport/problem.ts';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import { catchUp } from '../replica-as-user.ts';

export function addShardDefinitionsRoute(routes: Express, replica: ReplicaApi): void {
  routes
    .route(DEFINITIONS_ROUTE)
    .get((_request, response) => {
      catchUp(replica, 'read', (failure) => {
        if (failure === undefined) sendJson(response, 200, { definitions: definitionsOf(replica) });
        else sendProblem(response, failed(failure));
      });
    })
    .all(onlyMethods('GET', 'HEAD'));
}

function definitionsOf({ definitions }: ReplicaApi): ShardDefinition[] {
  const settings = [...definitions.all('setting')].filter(([name]) => !name.startsWith(LIMIT_PREFIX));
  // The default user exists even if it is not stored.
  const users = usersOf({ definitions });
  return [
    ...users.names.map((name) => digested('user', name, JSON.stringify(users.get(name)?.record))),
    ...Array.from(definitions.all('library'), ([name, text]) => digested('library', name, text)),
    ...settings.map(([name, text]) => digested('setting', name, text)),
  ];
}

function digested(kind: ShardDefinition['kind'], name: string, text: string): ShardDefinition {
  return { kind, name, digest: hash('sha256', text) };
}
