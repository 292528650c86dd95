/** The commands that set up and close a connection, and simple commands without dependencies. */
import { authenticate } from '../../auth/passwords.ts';
import { NOT_AUTHENTICATED } from '../../kv/acl/denial.ts';
import { DEFAULT_USER, usersOf } from '../../kv/acl/users.ts';
import { parseInteger } from '../../redis/integer.ts';
import { SYNTAX_ERROR, quotable } from '../../kv/error-replies.ts';
import { wrongArity } from '../../kv/declaration/command.ts';
import { ErrorReply, MapReply, OK, Status } from '../../redis/reply.ts';
import type { Reply } from '../../redis/reply.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import { REDIS_VERSION } from '../../release.ts';
import { logDenial } from './acl-log.ts';
import { refuseName } from './client-name.ts';
import type { Caller, ConnectionCommand } from './connection-command.ts';
import { connectionCommand } from './connection-command.ts';
import { type Arguments } from '../../kv/declaration/syntax.ts';
import { ArgumentReader, integerArgument } from '../../kv/declaration/argument-reader.ts';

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
  connectionCommand({
    syntax: 'PING [message]',
    summary: 'Test the connection',
    group: 'connection',
    since: 2,
    flags: ['fast'],
    run: ping,
  }),
  connectionCommand({
    syntax: 'ECHO message',
    summary: 'Return the message',
    group: 'connection',
    since: 2,
    flags: ['fast'],
    run: (_caller, [message]) => message,
  }),
  connectionCommand({
    syntax: 'HELLO [protover [AUTH username password] [SETNAME clientname]]',
    summary: 'Choose the protocol, and describe the server',
    group: 'connection',
    since: 2,
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    isGuarded: true,
    run: hello,
  }),
  connectionCommand({
    syntax: 'AUTH [username] password',
    summary: 'Authenticate the connection',
    group: 'connection',
    since: 2,
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    isGuarded: true,
    run: auth,
  }),
  connectionCommand({
    syntax: 'SELECT index',
    summary: 'Choose a database',
    difference: 'Database 0 only',
    group: 'connection',
    since: 2,
    flags: ['loading', 'stale', 'fast'],
    run: select,
  }),
  connectionCommand({
    syntax: 'TIME',
    summary: 'Return the time',
    difference: 'That of the cluster, which deadlines follow',
    group: 'server',
    since: 2,
    flags: ['loading', 'stale', 'fast'],
    run: time,
  }),
  connectionCommand({
    syntax: 'QUIT',
    summary: 'Close the connection',
    group: 'connection',
    since: 2,
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    isUnqueued: true,
    arity: -1,
    run: quit,
  }),
  connectionCommand({
    syntax: 'RESET',
    summary: 'Reset the state of the connection',
    group: 'connection',
    since: 2,
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    isUnqueued: true,
    run: reset,
  }),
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
  for (const reader = new ArgumentReader(args, 1); reader.remaining > 0;) {
    if (reader.remaining > 2 && reader.accept('AUTH')) {
      // As in Redis, the client is authenticated even if a later option is wrong.
      if (!logIn(caller, reader.next(), reader.next())) return WRONG_PASSWORD;
    } else if (reader.remaining > 1 && reader.accept('SETNAME')) {
      name = reader.next();
      const refused = refuseName('Client names', name);
      if (refused !== undefined) return refused;
    } else {
      return new ErrorReply(`ERR Syntax error in HELLO option '${quotable(reader.next())}'`);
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

/** Returns the credentials in an AUTH or HELLO request, if it has any. */
export function credentialsIn(name: string, args: readonly string[]): Credentials | undefined {
  if (name === 'auth') return [DEFAULT_USER, ...args].slice(-2) as Credentials;
  let at = 1;
  while (args[at]?.toUpperCase() === 'SETNAME') at += 2;
  return at + 3 <= args.length ? (args.slice(at + 1, at + 3) as Credentials) : undefined;
}

/** Authenticates the client. After a failed attempt, the client keeps its current permissions. */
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

function select(caller: Caller, [index]: Arguments<1>): ClientReply {
  if (integerArgument(index) === 0) return OK;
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
