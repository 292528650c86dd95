/** Checks the credentials of each request to the admin port. */
import type { RequestHandler, Response } from 'express';
import type { AdminCredentials } from '../../auth/admin-credentials.ts';
import type { SecretFile } from '../../auth/secret-file.ts';
import type { Observer } from '../../events/replica-events.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import { credentialsOf, refuseUnauthorized, secretOf } from '../http/transport/authorization.ts';
import { sendProblem } from '../http/transport/problem.ts';

export interface AdminGuardOptions {
  readonly credentials: AdminCredentials;
  readonly standbySecrets?: SecretFile | undefined;
  /** The request targets that need no credentials, spelled as in the request line. */
  readonly open?: ReadonlySet<string>;
  readonly observer: Observer | undefined;
}

/** The secret of `--standby-secret-file` opens only the routes that a standby cluster needs to read. */
const READABLE = new Set([
  '/v1/status',
  '/v1/replication',
  '/v1/log/entries',
  '/v1/backup',
  '/v1/digests',
  '/v1/content-checks',
]);

/** An unauthorized request gets 401, whatever its path. */
export function adminGuard({
  credentials,
  standbySecrets,
  open,
  observer,
}: AdminGuardOptions): RequestHandler {
  return (request, response, next) => {
    if (open?.has(request.originalUrl) || credentials.accepts(...credentialsOf(request))) return next();
    if (secretOf(request, standbySecrets) === undefined) {
      const wantsPassword = credentials.requiredSecrets === undefined;
      return refuseUnauthorized(request, response, { server: 'admin', observer }, wantsPassword);
    }
    if (request.method === 'GET' && READABLE.has(request.path)) return next();
    request.resume();
    sendProblem(response, {
      status: 403,
      name: 'forbidden',
      title: 'Forbidden',
      detail: `the standby secret only allows GET requests for ${[...READABLE].join(', ')}: use the cluster secret`,
    });
  };
}

/**
 * A request for data may wait, and would then get what was written after a password had closed the port, also
 * on a replica that is behind. This middleware ends such requests as soon as the users change.
 */
export function endWhenRevoked(
  credentials: AdminCredentials,
  { definitions }: Pick<ReplicaApi, 'definitions'>,
): RequestHandler {
  const admitted = new Set<Response>();
  definitions.onChange('user', () => {
    for (const response of admitted)
      if (!credentials.accepts(...credentialsOf(response.req))) response.destroy();
  });
  return (_request, response, next) => {
    admitted.add(response);
    response.once('close', () => admitted.delete(response));
    next();
  };
}
