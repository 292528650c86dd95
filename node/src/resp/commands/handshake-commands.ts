/** The commands that begin and end a connection, and small ones that need nothing else. */
import { authenticate } from '../../auth/passwords.ts';
import { NOT_AUTHENTICATED } from '../../kv/acl/denial.ts';
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import { parseInteger } from '../../redis/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, quotable } from '../../kv/error-replies.ts';
import { wrongArity } from '../../kv/declaration/command.ts';
import { ErrorReply, MapReply, OK, Status } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import { REDIS_VERSION } from '../../release.ts';
import { logDenial } from './acl-log.ts';
import { refuseName } from './client-name.ts';
import type { Caller, ConnectionCommand } from './connection-command.ts';
import { connectionCommand } from './connection-command.ts';

const MICROSECONDS_PER_MS = 1000;

const WRONG_PASSWORD = new ErrorReply('WRONGPASS invalid username-password pair or user is disabled.');
const NO_PASSWORD_SET = new ErrorReply(
  'ERR AUTH <password> called without any password configured for the default user. ' +
    'Are you sure your configuration is correct?',
);

const HELLO_FIRST = new ErrorReply(
  'NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO AUTH <user> <pass> ' +
    'option can be used to authenticate the client and select the RESP protocol version at the same time',
);

export const HANDSHAKE_COMMANDS: readonly ConnectionCommand[] = [
  connectionCommand('PING', -1, 'fast', ping),
  connectionCommand('ECHO', 2, 'fast', (_caller, args) => args[0] as string),
  connectionCommand('HELLO', -1, 'noscript loading stale fast no_auth allow_busy', hello),
  connectionCommand('AUTH', -2, 'noscript loading stale fast no_auth allow_busy', auth),
  connectionCommand('SELECT', 2, 'loading stale fast', select),
  connectionCommand('TIME', 1, 'loading stale fast', time),
  connectionCommand('QUIT', -1, 'noscript loading stale fast no_auth allow_busy', quit),
  connectionCommand('RESET', 1, 'noscript loading stale fast no_auth allow_busy', reset),
];

function ping({ client }: Caller, args: readonly string[]): ClientReply {
  if (args.length > 1) return wrongArity('ping');
  if (client.subscriber?.isRestricted === true) return ['pong', args[0] ?? ''];
  return args[0] ?? new Status('PONG');
}

function hello(caller: Caller, args: readonly string[]): ClientReply {
  const { client } = caller;
  let protocol = client.protocol;
  let name: string | undefined;
  if (args[0] !== undefined) {
    const version = parseInteger(args[0]);
    if (version === undefined) {
      return new ErrorReply('ERR Protocol version is not an integer or out of range');
    }
    if (version !== 2 && version !== 3) return new ErrorReply('NOPROTO unsupported protocol version');
    protocol = version;
  }
  for (let i = 1; i < args.length;) {
    const option = (args[i] as string).toUpperCase();
    const left = args.length - i - 1;
    if (option === 'AUTH' && left >= 2) {
      // As in Redis, the client is authenticated even if a later option is wrong.
      if (!logIn(caller, args[i + 1] as string, args[i + 2] as string)) return WRONG_PASSWORD;
      i += 3;
    } else if (option === 'SETNAME' && left >= 1) {
      name = args[i + 1] as string;
      const refused = refuseName('Client names', name);
      if (refused !== undefined) return refused;
      i += 2;
    } else {
      return new ErrorReply(`ERR Syntax error in HELLO option '${quotable(args[i] as string)}'`);
    }
  }
  if (!client.authenticated) return HELLO_FIRST;
  client.protocol = protocol;
  if (name !== undefined) client.name = name;
  const entries: [string, Reply][] = [
    ['server', 'redis'],
    ['version', REDIS_VERSION],
    ['proto', protocol],
    ['id', client.id],
    ['mode', caller.server.mode === 'cluster' ? 'cluster' : 'standalone'],
    ['role', 'master'],
    ['modules', []],
  ];
  return new MapReply(entries);
}

function auth(caller: Caller, args: readonly string[]): ClientReply {
  if (args.length > 2) return SYNTAX_ERROR;
  const { replica, passwords } = caller.server;
  const needsNone = passwords === undefined && usersOf(replica).get(DEFAULT_USER)?.record.nopass === true;
  if (args.length === 1 && needsNone) return NO_PASSWORD_SET;
  return logIn(caller, ...(credentialsIn('auth', args) as Credentials)) ? OK : WRONG_PASSWORD;
}

type Credentials = [user: string, password: string];

/** What a request of that name would authenticate with. */
export function credentialsIn(name: string, args: readonly string[]): Credentials | undefined {
  if (name === 'auth') return [DEFAULT_USER, ...args].slice(-2) as Credentials;
  let at = 1;
  while (args[at]?.toUpperCase() === 'SETNAME') at += 2;
  return at + 3 <= args.length ? (args.slice(at + 1, at + 3) as Credentials) : undefined;
}

/** A client that fails keeps its rights. */
function logIn(caller: Caller, user: string, password: string): boolean {
  const { replica, passwords, observer } = caller.server;
  const login = authenticate(usersOf(replica), passwords, user, password);
  if (login !== undefined) {
    caller.admit(login);
    return true;
  }
  logDenial(caller, user, NOT_AUTHENTICATED, 'toplevel');
  observer?.({ kind: 'refusedAccess', door: 'redis', from: caller.client.remoteAddress });
  return false;
}

function select(caller: Caller, args: readonly string[]): ClientReply {
  const index = parseInteger(args[0] as string);
  if (index === undefined) return NOT_AN_INTEGER;
  if (index === 0) return OK;
  if (caller.server.mode === 'cluster') return new ErrorReply('ERR SELECT is not allowed in cluster mode');
  return new ErrorReply('ERR DB index is out of range');
}

function time(caller: Caller): ClientReply {
  const nowMs = caller.server.clock();
  const seconds = Math.floor(nowMs / 1000);
  const microseconds = Math.floor((nowMs - seconds * 1000) * MICROSECONDS_PER_MS);
  return [String(seconds), String(microseconds)];
}

function quit(caller: Caller): ClientReply {
  caller.endAfterReplies();
  return OK;
}

function reset(caller: Caller): ClientReply {
  caller.reset();
  return new Status('RESET');
}
