/** Checks `Authorization: Bearer <secret>` (RFC 6750) against the secrets of a file. */
import type { IncomingMessage } from 'node:http';
import type { NextFunction, Request, Response } from 'express';
import type { Secret } from '../../../auth/secret.ts';
import type { SecretFile } from '../../../auth/secret-file.ts';
import type { Observer } from '../../../events/replica-events.ts';
import { sendProblem } from './problem.ts';
import { remoteHostOf } from '../../../../lib/addresses.ts';

const BEARER = /^bearer +(.+)$/i;
const BASIC = /^basic +([a-z0-9+/]+=*)$/i;

function bearerOf(request: IncomingMessage): string | undefined {
  return BEARER.exec(request.headers.authorization ?? '')?.[1];
}

/** Only `Basic` credentials name a user (RFC 7617). */
export function credentialsOf(
  request: IncomingMessage,
): [user: string | undefined, secret: string | undefined] {
  const encoded = BASIC.exec(request.headers.authorization ?? '')?.[1];
  if (encoded === undefined) return [undefined, bearerOf(request)];
  const [user = '', ...rest] = Buffer.from(encoded, 'base64').toString('latin1').split(':');
  return [user, rest.join(':')];
}

/** Whether the request presents one of the secrets. If `secrets` is undefined, none is required. */
function isAuthorized(request: IncomingMessage, secrets: SecretFile | undefined): boolean {
  return secrets === undefined || secretOf(request, secrets) !== undefined;
}

/** Returns the secret that the request presents. It stays valid for as long as it is in `secrets.current`. */
export function secretOf(request: IncomingMessage, secrets: SecretFile | undefined): Secret | undefined {
  const given = bearerOf(request);
  return given === undefined ? undefined : secrets?.match(given);
}

export interface GuardOptions {
  /** If undefined, every request is allowed. */
  readonly secrets: SecretFile | undefined;
  readonly server: 'http' | 'admin';
  /** The request targets that need no secret, spelled as in the request line. */
  readonly open: ReadonlySet<string>;
  readonly observer: Observer | undefined;
}

/** Builds the middleware that runs first. An unauthorized request gets 401, whatever its path. */
export function guard({ secrets, server, open, observer }: GuardOptions) {
  return (request: Request, response: Response, next: NextFunction): void => {
    if (open.has(request.originalUrl) || isAuthorized(request, secrets)) next();
    else refuseUnauthorized(request, response, { server, observer });
  };
}

export function refuseUnauthorized(
  request: Request,
  response: Response,
  { server, observer }: Pick<GuardOptions, 'server' | 'observer'>,
  /** Set if the port takes the password of a user that may do everything, instead of a secret. */
  wantsPassword = false,
): void {
  observer?.({
    kind: 'refusedAccess',
    door: server,
    from: remoteHostOf(request.socket),
  });
  // Drain the body, so that the client can read the response.
  request.resume();
  const tried = request.headers.authorization !== undefined;
  const [value, rule] = wantsPassword
    ? [
        'Bearer PASSWORD',
        'the password of a user that may run ACL SETUSER, because no cluster secret is required',
      ]
    : ['Bearer SECRET', 'a valid secret'];
  sendProblem(response, {
    status: 401,
    name: 'unauthorized',
    title: 'Unauthorized',
    detail: tried
      ? `the Authorization header must be "${value}" with ${rule}`
      : `this request needs the header "Authorization: ${value}" with ${rule}`,
    headers: {
      'WWW-Authenticate': `Bearer realm="paxoskv"${tried ? ', error="invalid_token"' : ''}`,
      ...(wantsPassword && { 'PaxosKV-Credential': 'password' }),
    },
  });
}
