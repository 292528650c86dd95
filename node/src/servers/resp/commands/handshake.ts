/** The parts of `HELLO` and `AUTH` that the Redis ports and the Sentinel port have in common. */
import { ArgumentReader } from '../../../kv/declaration/argument-reader.ts';
import { quotable } from '../../../kv/error-replies.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, mapOf, type Reply } from '../../../../lib/redis/reply.ts';
import { REDIS_VERSION } from '../../../../lib/release.ts';
import type { Protocol } from '../wire/client-reply.ts';
import { refuseName } from './client-name.ts';

export const WRONG_PASSWORD = new ErrorReply('WRONGPASS invalid username-password pair or user is disabled.');
export const NO_PASSWORD_SET = new ErrorReply(
  'ERR AUTH <password> called without any password configured for the default user. ' +
    'Are you sure your configuration is correct?',
);

export const HELLO_FIRST = new ErrorReply(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> ' +
    'option can be used to authenticate the client and select the RESP protocol version at the same time',
);

/** An undefined field leaves the connection's setting unchanged. */
export interface HelloRequest {
  readonly protocol: Protocol | undefined;
  readonly name: string | undefined;
}

/** Parses the arguments of `HELLO`, and calls `logIn` with the credentials in them. */
export function readHello(
  args: readonly string[],
  logIn: (user: string, password: string) => boolean,
): HelloRequest | ErrorReply {
  let protocol: Protocol | undefined;
  let name: string | undefined;
  if (args[0] !== undefined) {
    const version = parseInteger(args[0]);
    if (version === undefined) {
      return new ErrorReply('ERR Protocol version is not an integer or out of range');
    }
    if (version !== 2 && version !== 3) return new ErrorReply('NOPROTO unsupported protocol version');
    protocol = version;
  }
  for (const reader = new ArgumentReader(args, 1); reader.remaining > 0;) {
    if (reader.remaining > 2 && reader.accept('AUTH')) {
      // As in Redis, the client is authenticated even if a later option is wrong.
      if (!logIn(reader.next(), reader.next())) return WRONG_PASSWORD;
    } else if (reader.remaining > 1 && reader.accept('SETNAME')) {
      name = reader.next();
      const refused = refuseName('Client names', name);
      if (refused !== undefined) return refused;
    } else {
      return new ErrorReply(`ERR Syntax error in HELLO option '${quotable(reader.next())}'`);
    }
  }
  return { protocol, name };
}

export function helloReply(
  proto: Protocol,
  id: number,
  mode: 'standalone' | 'cluster' | 'sentinel',
  role?: 'master' | 'replica',
  modules: readonly Reply[] = [],
): Reply {
  return mapOf({ server: 'redis', version: REDIS_VERSION, proto, id, mode, role, modules });
}
