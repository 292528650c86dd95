/** The secret of `--standby-secret-file` opens only the routes that a standby cluster needs to read. */
import type { RequestHandler } from 'express';
import type { SecretFile } from '../../auth/secret-file.ts';
import { guard, type GuardOptions, secretOf } from '../http/transport/authorization.ts';
import { sendProblem } from '../http/transport/problem.ts';

const READABLE = new Set([
  '/v1/status',
  '/v1/replication',
  '/v1/log/entries',
  '/v1/backup',
  '/v1/digests',
  '/v1/content-checks',
]);

/** Like `guard`, but it also accepts `standbySecrets` for reading. */
export function guardWithStandbys(
  options: GuardOptions,
  standbySecrets: SecretFile | undefined,
): RequestHandler {
  const requireClusterSecret = guard(options);
  return (request, response, next) => {
    if (secretOf(request, standbySecrets) === undefined) return requireClusterSecret(request, response, next);
    if (request.method === 'GET' && READABLE.has(request.path)) return next();
    if (options.open.has(request.originalUrl) || secretOf(request, options.secrets) !== undefined)
      return next();
    request.resume();
    sendProblem(response, {
      status: 403,
      name: 'forbidden',
      title: 'Forbidden',
      detail: `the standby secret only allows GET requests for ${[...READABLE].join(', ')}: use the cluster secret`,
    });
  };
}
