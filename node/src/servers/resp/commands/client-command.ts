/** CLIENT: lists, names and closes connections, and sets their modes. */
import { usersOf } from '../../../kv/acl/users.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, quotable } from '../../../kv/error-replies.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import {
  type ClientReply,
  type CommandResult,
  LaterReply,
  NO_REPLY,
  Verbatim,
} from '../wire/client-reply.ts';
import { killAll } from '../client/local-clients.ts';
import { type ClientFilter, matches } from '../client/client-filter.ts';
import { clientLine } from '../client/client-line.ts';
import type { Caller } from '../client/caller.ts';
import { containerCommand, subcommand } from './connection-command.ts';
import { refuseName } from './client-name.ts';
import { changePause } from './pause-subcommands.ts';
import { TRACKING_SUBCOMMANDS } from './tracking-subcommands.ts';
import { type Arguments } from '../../../kv/declaration/syntax.ts';
import {
  ArgumentReader,
  keywordArgument,
  readText,
  refuse,
} from '../../../kv/declaration/argument-reader.ts';

const INVALID_ID = new ErrorReply('ERR Invalid client ID');
const ID_NOT_POSITIVE = new ErrorReply('ERR client-id should be greater than 0');
const AGE_NOT_AN_INTEGER = new ErrorReply('ERR maxage is not an integer or out of range');
const AGE_NOT_POSITIVE = new ErrorReply('ERR maxage should be greater than 0');
const NO_SUCH_CLIENT = new ErrorReply('ERR No such client');

export const CLIENT_COMMAND = containerCommand({
  syntax: 'CLIENT subcommand [arg ...]',
  summary: 'Manage connections',
  group: 'connection',
  flags: ['noscript', 'loading', 'stale'],
  subcommands: [
    subcommand({
      syntax: 'ID',
      summary: 'Return the ID of the current connection',
      run: ({ client }) => client.id,
    }),
    subcommand({
      syntax: 'GETNAME',
      summary: 'Return the name of the current connection',
      run: ({ client }) => (client.name === '' ? null : client.name),
    }),
    subcommand({
      syntax: 'SETNAME name',
      summary: 'Assign a name to the current connection',
      tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
      run: setName,
    }),
    subcommand({
      syntax: 'SETINFO (LIB-NAME|LIB-VER) value',
      summary: 'Set the name or the version of the client library',
      tips: ['request_policy:all_nodes', 'response_policy:all_succeeded'],
      run: setInfo,
    }),
    subcommand({
      syntax: 'INFO',
      summary: 'Return information about the current connection',
      tips: ['nondeterministic_output'],
      run: ({ connection, server }) => new Verbatim(`${clientLine(connection, server.clock())}\n`),
    }),
    subcommand({
      syntax: 'LIST [TYPE (NORMAL|MASTER|REPLICA|PUBSUB)] [ID id ...]',
      summary: 'Return information about client connections',
      difference:
        'Covers all replicas that respond within a second. On the cluster port, each client is listed by one node',
      tips: ['nondeterministic_output'],
      run: list,
    }),
    subcommand({
      syntax:
        'KILL ip:port|[ID id] [ADDR ip:port] [LADDR ip:port] [TYPE type] [USER username] [SKIPME (YES|NO)] [MAXAGE seconds]',
      summary: 'Close connections',
      difference:
        'With ID, ADDR or a bare ip:port, it finds the client on any replica. With USER, it covers all replicas. Otherwise, it covers only the replica and port that receive the command',
      arity: -3,
      run: kill,
    }),
    subcommand({
      syntax: 'UNBLOCK id [TIMEOUT|ERROR]',
      summary: 'Unblock a client that is waiting in a blocking command, on any replica',
      run: unblock,
    }),
    subcommand({
      syntax: 'PAUSE timeout [WRITE|ALL]',
      summary:
        'Delay all commands of Redis clients, or only their writes, for the given number of milliseconds',
      difference:
        'Covers all replicas and shards. Writes over HTTP are refused meanwhile, and keys still expire',
      run: changePause,
    }),
    subcommand({
      syntax: 'UNPAUSE',
      summary: 'Resume the paused clients of all replicas and shards',
      difference: 'Runs even during `CLIENT PAUSE ALL`',
      run: changePause,
    }),
    subcommand({
      syntax: 'REPLY (ON|OFF|SKIP)',
      summary: 'Control the replies sent to the current connection',
      shard: 'any',
      run: reply,
    }),
    subcommand({
      syntax: 'NO-EVICT (ON|OFF)',
      summary: 'Has no effect: a client that uses too much memory is always disconnected',
      run: onOrOff,
    }),
    subcommand({
      syntax: 'NO-TOUCH (ON|OFF)',
      summary: 'Has no effect: reads still count as key accesses for eviction',
      run: onOrOff,
    }),
    ...TRACKING_SUBCOMMANDS,
  ],
});

function setName({ client }: Caller, [, name]: Arguments<2>): ClientReply {
  const refused = refuseName('Client names', name);
  if (refused !== undefined) return refused;
  client.name = name;
  return OK;
}

function setInfo({ client }: Caller, [, option, value]: Arguments<3>): ClientReply {
  const attribute = option.toUpperCase();
  if (attribute !== 'LIB-NAME' && attribute !== 'LIB-VER') {
    return new ErrorReply(`ERR Unrecognized option '${quotable(option)}'`);
  }
  const refused = refuseName(attribute.toLowerCase(), value);
  if (refused !== undefined) return refused;
  if (attribute === 'LIB-NAME') client.libraryName = value;
  else client.libraryVersion = value;
  return OK;
}

function list({ server }: Caller, args: readonly string[]): CommandResult {
  const reader = new ArgumentReader(args, 1);
  const type = reader.remaining === 2 && reader.accept('TYPE') ? clientType(reader.next()) : undefined;
  const hasIds = reader.remaining > 1 && reader.accept('ID');
  const ids = hasIds ? reader.rest().map((text) => clientId(text, INVALID_ID)) : undefined;
  reader.end();
  const role = server.topology.countingRole(server.loop.nowMs());
  return new LaterReply((resolve) => {
    const done = (text: string): void => resolve(new Verbatim(text));
    if (ids === undefined) server.clusterClients.list(role, type, done);
    else server.clusterClients.listIds(role, ids, done);
  });
}

function clientId(text: string, invalid: ErrorReply): number {
  const id = parseInteger(text);
  return typeof id === 'number' && id >= 1 ? id : refuse(invalid);
}

function clientType(text: string): string {
  const type = text.toLowerCase();
  if (['normal', 'master', 'replica', 'slave', 'pubsub'].includes(type)) return type;
  return refuse(new ErrorReply(`ERR Unknown client type '${quotable(text)}'`));
}

/**
 * The old form names one address and replies OK; the new one takes filters and replies with the number of
 * closed connections. Only an id, an address or a user reaches beyond this port, because the other filters
 * are used to drain one replica.
 */
function kill(caller: Caller, args: readonly string[]): CommandResult {
  const isOldForm = args.length === 2;
  if (!isOldForm && args.length % 2 === 0) return SYNTAX_ERROR;
  const words = isOldForm ? ['ADDR', args[1] as string, 'SKIPME', 'no'] : args.slice(1);
  const { filter, skipsCaller } = parseKill(caller, words);
  const replyFor = (count: number): ClientReply => (isOldForm ? (count > 0 ? OK : NO_SUCH_CLIENT) : count);
  const { clients, clusterClients } = caller.server;
  const { id, address, user } = filter;
  const namesClient = id !== undefined || address !== undefined;
  const candidates =
    namesClient || user !== undefined
      ? clusterClients.local.matching(id === undefined ? { address } : { id })
      : [...clients.values()];
  const nowMs = caller.server.clock();
  const chosen = candidates.filter(
    (handle) => !(skipsCaller && handle.client === caller.client) && matches(filter, handle, nowMs),
  );
  const others = chosen.filter(({ client }) => client !== caller.client);
  if (others.length < chosen.length) caller.endAfterReplies();
  const asksPeers = namesClient ? candidates.length === 0 : user !== undefined;
  return new LaterReply((resolve) =>
    killAll(others, () => {
      if (asksPeers) clusterClients.killRemote(filter, (count) => resolve(replyFor(chosen.length + count)));
      else resolve(replyFor(chosen.length));
    }),
  );
}

/** If a filter is repeated, the last value counts, as in Redis. */
function parseKill(
  { server }: Caller,
  words: readonly string[],
): { filter: ClientFilter; skipsCaller: boolean } {
  const { ID, ADDR, LADDR, TYPE, USER, SKIPME, MAXAGE } = new ArgumentReader(words).options({
    ID: (reader) => clientId(reader.next(), ID_NOT_POSITIVE),
    ADDR: readText,
    LADDR: readText,
    TYPE: (reader) => clientType(reader.next()),
    USER: (reader) => {
      const user = reader.next();
      const exists = usersOf(server.replica).get(user) !== undefined;
      return exists ? user : refuse(new ErrorReply(`ERR No such user '${quotable(user)}'`));
    },
    SKIPME: (reader) => reader.keyword(['YES', 'NO']),
    MAXAGE: (reader) => {
      const seconds = Number(parseInteger(reader.next()) ?? refuse(AGE_NOT_AN_INTEGER));
      return seconds > 0 ? seconds : refuse(AGE_NOT_POSITIVE);
    },
  });
  return {
    filter: { id: ID, address: ADDR, localAddress: LADDR, type: TYPE, user: USER, ageSecondsMin: MAXAGE },
    skipsCaller: SKIPME !== 'NO',
  };
}

function unblock({ server }: Caller, args: Arguments<2>): CommandResult {
  const [, text, how = 'TIMEOUT'] = args;
  if (args.length > 3) return SYNTAX_ERROR;
  if (!/^(?:timeout|error)$/i.test(how))
    return new ErrorReply('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  const id = parseInteger(text);
  if (id === undefined) return NOT_AN_INTEGER;
  const ending = how.toUpperCase() === 'ERROR' ? 'error' : 'timeout';
  return new LaterReply((resolve) => server.clusterClients.unblock(Number(id), ending, resolve));
}

function reply({ client }: Caller, [, mode]: Arguments<2>): ClientReply {
  switch (keywordArgument(mode, ['ON', 'OFF', 'SKIP'])) {
    case 'ON':
      client.replyMode = 'on';
      return OK;
    case 'OFF':
      client.replyMode = 'off';
      return NO_REPLY;
    case 'SKIP':
      if (client.replyMode === 'on') client.replyMode = 'skipNext';
      return NO_REPLY;
  }
}

function onOrOff(_caller: Caller, [, mode]: Arguments<2>): ClientReply {
  return ['ON', 'OFF'].includes(mode.toUpperCase()) ? OK : SYNTAX_ERROR;
}
