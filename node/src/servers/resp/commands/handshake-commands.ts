/** The commands that set up and close a connection, and simple commands without dependencies. */
import { authenticate } from '../../../auth/passwords.ts';
import { NOT_AUTHENTICATED } from '../../../kv/acl/denial.ts';
import { DEFAULT_USER, usersOf } from '../../../kv/acl/users.ts';
import { SYNTAX_ERROR } from '../../../kv/error-replies.ts';
import { wrongArity } from '../../../kv/declaration/command.ts';
import { ErrorReply, OK, Status } from '../../../../lib/redis/reply.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import { logDenial } from './acl-log.ts';
import { HELLO_FIRST, helloReply, NO_PASSWORD_SET, readHello, WRONG_PASSWORD } from './handshake.ts';
import type { Caller } from '../client/caller.ts';
import type { ConnectionCommand } from './connection-command.ts';
import { connectionCommand } from './connection-command.ts';
import { moduleList } from './modules.ts';

const MICROSECONDS_PER_MS = 1000;

export const HANDSHAKE_COMMANDS: readonly ConnectionCommand[] = [
  connectionCommand({
    syntax: 'PING [message]',
    summary: 'Test the connection',
    group: 'connection',
    flags: ['fast'],
    shard: 'any',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    run: ping,
  }),
  connectionCommand({
    syntax: 'ECHO message',
    summary: 'Return the message',
    group: 'connection',
    flags: ['fast'],
    shard: 'any',
    run: (_caller, [message]) => message,
  }),
  connectionCommand({
    syntax: 'HELLO [protover [AUTH username password] [SETNAME clientname]]',
    summary: 'Choose the protocol, and describe the server',
    group: 'connection',
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    shard: 'any',
    isGuarded: true,
    run: hello,
  }),
  connectionCommand({
    syntax: 'AUTH [username] password',
    summary: 'Authenticate the connection',
    group: 'connection',
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    shard: 'any',
    isGuarded: true,
    run: auth,
  }),
  connectionCommand({
    syntax: 'TIME',
    summary: 'Return the time',
    difference: "Returns the cluster's time, which determines when keys expire",
    group: 'server',
    flags: ['loading', 'stale', 'fast'],
    tips: ['nondeterministic_output'],
    run: time,
  }),
  connectionCommand({
    syntax: 'QUIT',
    summary: 'Close the connection',
    group: 'connection',
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    shard: 'any',
    isUnqueued: true,
    arity: -1,
    run: quit,
  }),
  connectionCommand({
    syntax: 'RESET',
    summary: 'Reset the state of the connection',
    group: 'connection',
    flags: ['noscript', 'loading', 'stale', 'fast', 'no_auth', 'allow_busy'],
    shard: 'any',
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
  const request = readHello(args, (user, password) => logIn(caller, user, password));
  if (request instanceof ErrorReply) return request;
  if (!client.authenticated) return HELLO_FIRST;
  client.protocol = request.protocol ?? client.protocol;
  if (request.name !== undefined) client.name = request.name;
  const { topology, mode } = caller.server;
  const { master } = topology.roles(topology.recentStatus(caller.server.loop.nowMs()));
  const role = master === undefined ? 'master' : 'replica';
  const modules = moduleList(caller.server, client.database);
  return helloReply(client.protocol, client.id, mode === 'cluster' ? 'cluster' : 'standalone', role, modules);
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
export function logIn(caller: Caller, user: string, password: string | undefined): boolean {
  const { replica, passwords, observer } = caller.server;
  const login = authenticate(usersOf(replica), passwords, user, password);
  if (login !== undefined) {
    caller.admit(login, password);
    return true;
  }
  logDenial(caller, user, NOT_AUTHENTICATED, 'toplevel');
  observer?.({ kind: 'refusedAccess', door: 'redis', from: caller.client.remoteAddress });
  return false;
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
