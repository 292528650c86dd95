/** The store of a halted replica holds part of a command. Only routes that do not use it stay open. */
import type { RequestHandler, Response } from 'express';
import { haltText } from '../../../lib/admin-api/halt.ts';
import { sendProblem } from '../http/transport/problem.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';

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

export interface Halting {
  status(): Pick<ReturnType<ReplicaApi['status']>, 'halt'>;
}

export function refuseWhileHalted(replica: Halting): RequestHandler {
  return (request, response, next) => {
    if (OPEN_WHILE_HALTED.has(request.path) || !refuseIfHalted(replica, response)) next();
  };
}

/** Answers with status 503 and returns true if the replica has halted. */
export function refuseIfHalted(replica: Halting, response: Response): boolean {
  const { halt } = replica.status();
  if (halt === undefined) return false;
  sendProblem(response, {
    status: 503,
    name: 'halted',
    title: 'Replica halted',
    detail: `this replica has halted because ${haltText(halt)}: use another replica, and see paxosctl status`,
  });
  return true;
}
