/** `POST /v1/shard/pace?percent=` slows the writes down for a few seconds, if a split is open. */
import type { Express } from 'express';
import {
  PACE_HOLD_MS,
  PACE_PERCENT_MIN,
  PACE_ROUTE,
  UNPACED_PERCENT,
} from '../../../lib/admin-api/split-pace.ts';
import { InvalidInput } from '../../../lib/errors.ts';
import { integerParameter, parseQuery, splitTarget } from '../http/transport/query.ts';
import { sendJson } from '../http/transport/responses.ts';
import { onlyMethods } from '../http/transport/routes.ts';
import type { ReplicationApi } from '../../replica/replica-api.ts';

export interface SplitPacer {
  limitShare(share: number, durationMs: number): void;
}

export function addSplitPaceRoute(
  routes: Express,
  replication: Pick<ReplicationApi, 'status' | 'onOwnershipChange'>,
  pacer: SplitPacer,
): void {
  const isSplitOpen = (): boolean => {
    const { role, handover } = replication.status() ?? {};
    return role === 'primary' && handover?.phase === 'open' && handover.split !== null;
  };
  // After `give`, a pause would delay the redirection of the writes that wait for the log.
  replication.onOwnershipChange(() => {
    if (!isSplitOpen()) pacer.limitShare(1, 0);
  });
  routes
    .route(PACE_ROUTE)
    .post((request, response) => {
      const values = parseQuery(splitTarget(request.url).query, ['percent']);
      if (!values.has('percent')) throw new InvalidInput('percent', undefined, 'must be given');
      const percent = integerParameter(values, 'percent', PACE_PERCENT_MIN, UNPACED_PERCENT, UNPACED_PERCENT);
      const isPaced = isSplitOpen();
      if (isPaced) pacer.limitShare(percent / 100, PACE_HOLD_MS);
      sendJson(response, 200, { isPaced });
    })
    .all(onlyMethods('POST'));
}
