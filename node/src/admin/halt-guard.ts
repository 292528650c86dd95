/** The store of a halted replica holds part of a command. Only routes that do not use it stay open. */
import type { RequestHandler } from 'express';
import { haltText } from '../admin-api/halt.ts';
import { sendProblem } from '../http/problem.ts';
import type { ReplicaApi } from '../replica/replica-api.ts';

const OPEN_WHILE_HALTED = new Set([
  '/livez',
  '/readyz',
  '/metrics',
  '/v1/status',
  '/v1/digests',
  '/v1/log',
  '/v1/log/entries',
  '/v1/log-level',
]);

export function refuseWhileHalted(replica: Pick<ReplicaApi, 'status'>): RequestHandler {
  return (request, response, next) => {
    const halt = OPEN_WHILE_HALTED.has(request.path) ? undefined : replica.status().halt;
    if (halt === undefined) return next();
    sendProblem(response, {
      status: 503,
      name: 'halted',
      title: 'Replica halted',
      detail: `this replica has halted because ${haltText(halt)}: ask another replica, and see paxosctl status`,
    });
  };
}
