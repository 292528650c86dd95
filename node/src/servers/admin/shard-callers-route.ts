/** `GET /v1/shard/callers` lists the groups that have recently polled this replica. */
import type { Express } from 'express';
import {
  CALL_INTERVAL_MS_MAX,
  CALLER_HEADER,
  CALLERS_ROUTE,
  FENCED_HEADER,
  parseCaller,
  type ShardCaller,
} from '../../../lib/admin-api/shard-callers.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import { SHARDS_MAX } from '../../../lib/sharding/layout.ts';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';

/** This leaves room for the targets of failed splits. The caller that has been silent longest is dropped. */
const CALLERS_MAX = 4 * SHARDS_MAX;

/** It must be added before the route that answers the polls. */
export function addShardCallersRoute(routes: Express): void {
  const startedAtMs = performance.now();
  const calls = new Map<string, { readonly caller: ShardCaller; endMs: number }>();
  routes.get('/v1/shard', (request, response, next) => {
    const header = request.get(CALLER_HEADER);
    if (header === undefined) return next();
    const isFenced = request.get(FENCED_HEADER) === 'true';
    const caller = parseCaller(header, request.socket.remoteAddress ?? '', isFenced);
    if (caller === undefined)
      throw new InvalidInput(CALLER_HEADER, header, 'must be a lineage, a cluster ID and a shard number');
    const call = { caller, endMs: Infinity };
    response.once('close', () => (call.endMs = performance.now()));
    calls.delete(header);
    calls.set(header, call);
    if (calls.size > CALLERS_MAX) calls.delete(calls.keys().next().value as string);
    next();
  });
  routes
    .route(CALLERS_ROUTE)
    .get((_request, response) => {
      const sinceMs = performance.now() - CALL_INTERVAL_MS_MAX;
      const callers = [...calls.values()].filter(({ endMs }) => endMs >= sinceMs).map(({ caller }) => caller);
      sendJson(response, 200, { callers, isComplete: startedAtMs <= sinceMs });
    })
    .all(onlyMethods('GET', 'HEAD'));
}
