/**
 * Authenticates HTTP clients. `Basic` credentials name a user (RFC 7617). A `Bearer` password, or no header
 * at all, selects the user `default`.
 */
import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import type { NextFunction, Request, Response } from 'express';
import { authenticate, type ClientLogin } from '../../auth/passwords.ts';
import { catchUp } from '../replica-as-user.ts';
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import { ErrorReply } from '../../../lib/redis/reply.ts';
import type { ReplicaApi } from '../../replica/replica-api.ts';
import { credentialsOf, type GuardOptions, refuseUnauthorized } from './transport/authorization.ts';
import { failed, type Problem, refused, sendProblem } from './transport/problem.ts';

const LOGINS = new WeakMap<IncomingMessage, ClientLogin>();

/** Returns the login of a request that has passed the guard. */
export function loginOf(request: IncomingMessage): ClientLogin {
  const login = LOGINS.get(request);
  assert(login !== undefined, 'requests-have-a-user: a request for data has passed the guard');
  return login;
}

/**
 * Builds the middleware that authenticates every data request. `options.secrets` are passwords of `default`.
 */
export function clientGuard(replica: ReplicaApi, options: Omit<GuardOptions, 'open'>) {
  return (request: Request, response: Response, next: NextFunction): void => {
    const [user = DEFAULT_USER, password] = credentialsOf(request);
    const admit = (name: string): boolean => {
      const login = authenticate(usersOf(replica), options.secrets, name, password);
      if (login === undefined) return false;
      LOGINS.set(request, login);
      next();
      return true;
    };
    if (admit(user)) return;
    if (user === DEFAULT_USER && (password === undefined || usersOf(replica).isDefaultOpen)) {
      return refuseUnauthorized(request, response, options);
    }
    // The user or its password may be newer than what this replica has applied.
    catchUp(replica, 'read', (failure) => {
      setImmediate(() => {
        if (response.destroyed || admit(user)) return;
        // A proxy in front of a cluster without passwords may pass on a header that was meant for itself.
        if (options.secrets === undefined && usersOf(replica).names.length === 1 && admit(DEFAULT_USER))
          return;
        if (failure === undefined) refuseUnauthorized(request, response, options);
        else sendProblem(response, failed(failure));
      });
    });
  };
}

/** Guards routes that no ACL rule covers. Returns a problem unless the user has all permissions. */
export function refuseRestricted(replica: ReplicaApi, request: IncomingMessage): Problem | undefined {
  if (usersOf(replica).of(loginOf(request))?.mayDoAll === true) return undefined;
  return refused(new ErrorReply('NOPERM this route requires a user with the ACL rules ~* &* +@all'));
}
