/**
 * The store of a halted replica holds part of a command, so only routes that do not use it stay open. A
 * diverged replica must feed no archive or standby, so it gives its data only to clients that ask for it.
 */
import type { RequestHandler, Response } from 'express';
import { DIVERGED_BACKUP_HEADER, divergenceText } from '../../../lib/admin-api/divergence.ts';
import { haltText } from '../../../lib/admin-api/halt.ts';
import { sendProblem } from '../http/transport/problem.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';

const ALWAYS_OPEN = new Set([
  '/livez',
  '/readyz',
  '/metrics',
  '/v1/status',
  '/v1/digests',
  '/v1/log',
  '/v1/log-level',
]);

export interface Halting {
  status(): Pick<ReturnType<ReplicaApi['status']>, 'halt' | 'divergence'>;
}

export function refuseWhileHalted(replica: Halting): RequestHandler {
  return (request, response, next) => {
    if (ALWAYS_OPEN.has(request.path) || !refuseIfHalted(replica, response)) next();
  };
}

/** Answers with status 503 and returns true if a halt or a divergence has closed the route. */
export function refuseIfHalted(replica: Halting, response: Response): boolean {
  const { halt, divergence } = replica.status();
  const { path, headers } = response.req;
  const advice = 'use another replica, and see paxosctl status';
  if (divergence !== undefined) {
    const isOpen =
      path === '/v1/content-checks' || (path === '/v1/backup' && headers[DIVERGED_BACKUP_HEADER] === 'true');
    if (!isOpen) {
      const detail = `this replica ${divergenceText(divergence)}: ${advice}`;
      sendProblem(response, { status: 503, name: 'diverged', title: 'Replica diverged', detail });
      return true;
    }
  }
  if (halt === undefined || path === '/v1/log/entries') return false;
  const detail = `this replica has halted because ${haltText(halt)}: ${advice}`;
  sendProblem(response, { status: 503, name: 'halted', title: 'Replica halted', detail });
  return true;
}
