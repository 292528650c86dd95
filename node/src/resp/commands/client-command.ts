/** CLIENT: lists, names and closes connections, and sets their modes. */
import { usersOf } from '../../kv/acl/users.ts';
import { parseInteger } from '../../redis/integer.ts';
import { NOT_AN_INTEGER, SYNTAX_ERROR, quotable } from '../../kv/error-replies.ts';
import { ErrorReply, NULL_ARRAY, OK } from '../../redis/reply.ts';
import { type ClientReply, NO_REPLY, Verbatim } from '../wire/client-reply.ts';
import type { Client, ClientHandle } from '../client/client.ts';
import type { Caller } from './connection-command.ts';
import { containerCommand, subcommand } from './connection-command.ts';
import { refuseName } from './client-name.ts';
import { TRACKING_SUBCOMMANDS } from './tracking-subcommands.ts';
import { type Arguments } from '../../kv/declaration/syntax.ts';
import { ArgumentReader, keywordArgument, orRefuse, refuse } from '../../kv/declaration/argument-reader.ts';

const INVALID_ID = new ErrorReply('ERR Invalid client ID');
const ID_NOT_POSITIVE = new ErrorReply('ERR client-id should be greater than 0');

export const CLIENT_COMMAND = containerCommand({
  syntax: 'CLIENT subcommand [arg ...]',
  summary: 'Manage connections',
  difference: 'Covers the connections of one port of one replica',
  group: 'connection',
  since: 2,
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
      run: setName,
    }),
    subcommand({
      syntax: 'SETINFO (LIB-NAME|LIB-VER) value',
      summary: 'Set the name or the version of the client library',
      run: setInfo,
    }),
    subcommand({
      syntax: 'INFO',
      summary: 'Return information about the current connection',
      run: (caller) => list(caller, ['LIST', 'ID', String(caller.client.id)]),
    }),
    subcommand({
      syntax: 'LIST [TYPE (NORMAL|MASTER|REPLICA|PUBSUB)] [ID id ...]',
      summary: 'Return information about client connections of this port',
      run: list,
    }),
    subcommand({
      syntax:
        'KILL ip:port|[ID id] [ADDR ip:port] [LADDR ip:port] [TYPE type] [USER username] [SKIPME (YES|NO)]',
      summary: 'Close connections of this port',
      arity: -3,
      run: kill,
    }),
    subcommand({
      syntax: 'UNBLOCK id [TIMEOUT|ERROR]',
      summary: 'End the wait of a connection of this port for an element',
      since: 3,
      run: unblock,
    }),
    subcommand({
      syntax: 'PAUSE timeout [WRITE|ALL]',
      summary: 'Delay all commands of Redis clients, or only their writes, for some milliseconds',
      difference: 'Covers both Redis ports of one replica. Other replicas, HTTP and expiry continue',
      since: 4,
      run: pause,
    }),
    subcommand({
      syntax: 'UNPAUSE',
      summary: 'End the pause of this replica',
      difference: 'Also ends a pause of all commands',
      since: 4,
      run: ({ server }) => {
        server.pause.end();
        return OK;
      },
    }),
    subcommand({
      syntax: 'REPLY (ON|OFF|SKIP)',
      summary: 'Control the replies sent to the current connection',
      run: reply,
    }),
    subcommand({
      syntax: 'NO-EVICT (ON|OFF)',
      summary: 'Accepted, without effect: a client that uses too much memory is disconnected',
      run: onOrOff,
    }),
    subcommand({
      syntax: 'NO-TOUCH (ON|OFF)',
      summary: 'Accepted, without effect: keys have no access time',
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

function list({ server }: Caller, args: readonly string[]): ClientReply {
  const nowMs = server.clock();
  const reader = new ArgumentReader(args, 1);
  let handles = [...server.clients.values()];
  if (reader.remaining === 2 && reader.accept('TYPE')) {
    const type = reader.next().toLowerCase();
    orRefuse(refuseType(type));
    handles = handles.filter(({ client }) => typeOf(client) === type);
  } else if (reader.remaining > 1 && reader.accept('ID')) {
    handles = reader.rest().flatMap((text) => server.clients.get(clientId(text, INVALID_ID)) ?? []);
  }
  reader.end();
  return new Verbatim(handles.map((handle) => `${clientLine(handle, nowMs)}\n`).join(''));
}

function clientId(text: string, invalid: ErrorReply): number {
  const id = parseInteger(text);
  return typeof id === 'number' && id >= 1 ? id : refuse(invalid);
}

/**
 * Formats one line of CLIENT LIST. It has all the fields of Redis, because clients require them. Buffers that
 * PaxosKV does not have are reported with size 0.
 */
export function clientLine(handle: ClientHandle, nowMs: number): string {
  const { client } = handle;
  const usage = handle.usage();
  const age = Math.max(0, Math.floor((nowMs - client.connectedAtMs) / 1000));
  const idle = Math.max(0, Math.floor((nowMs - client.lastRequestAtMs) / 1000));
  const { transaction, subscriber, tracking } = client;
  const [sub, psub, ssub] = (['channel', 'pattern', 'shard'] as const).map(
    (kind) => subscriber?.names(kind).size ?? 0,
  );
  const flags =
    (client.endMonitor === undefined ? '' : 'O') +
    (typeOf(client) === 'pubsub' ? 'P' : '') +
    (transaction.queuedCommands >= 0 ? 'x' : '') +
    (usage.isWaiting ? 'b' : '') +
    (tracking === undefined ? '' : 't') +
    (tracking?.isRedirectBroken === true ? 'R' : '') +
    (tracking?.options.mode === 'bcast' ? 'B' : '') +
    (client.readOnly ? 'r' : '');
  return (
    `id=${client.id} addr=${client.remoteAddress} laddr=${client.localAddress} fd=-1 name=${client.name} ` +
    `age=${age} idle=${idle} flags=${flags === '' ? 'N' : flags} db=0 sub=${sub} psub=${psub} ssub=${ssub} ` +
    `multi=${transaction.queuedCommands} qbuf=${usage.request} qbuf-free=0 argv-mem=${usage.input} ` +
    `multi-mem=${usage.transaction} rbs=0 rbp=0 obl=0 oll=${usage.replies} omem=${usage.output} ` +
    `tot-mem=${usage.input + usage.transaction + usage.output} events=r ` +
    `cmd=${client.lastCommand === '' ? 'NULL' : client.lastCommand} user=${client.login.user} redir=${tracking?.options.redirect ?? -1} ` +
    `resp=${client.protocol} lib-name=${client.libraryName} lib-ver=${client.libraryVersion} watch=${transaction.watchedKeys}`
  );
}

/**
 * The old form names one address and replies OK; the new one takes filters and replies with the number of
 * closed connections.
 */
function kill(caller: Caller, args: readonly string[]): ClientReply {
  if (args.length === 2) {
    for (const handle of caller.server.clients.values()) {
      if (handle.client.remoteAddress !== args[1]) continue;
      killOne(caller, handle);
      return OK;
    }
    return new ErrorReply('ERR No such client');
  }
  if (args.length % 2 === 0) return SYNTAX_ERROR;
  const filters: ((client: Client) => boolean)[] = [];
  let skipMe = true;
  for (const reader = new ArgumentReader(args, 1); reader.remaining > 0;) {
    const name = reader.next().toUpperCase();
    const value = reader.next();
    const filter = orRefuse(killFilter(caller, name, value));
    if (filter === 'skipMe') skipMe = value.toLowerCase() === 'yes';
    else filters.push(filter);
  }
  const chosen = [...caller.server.clients.values()].filter(
    ({ client }) => !(skipMe && client === caller.client) && filters.every((filter) => filter(client)),
  );
  for (const handle of chosen) killOne(caller, handle);
  return chosen.length;
}

function killFilter(
  { server }: Caller,
  name: string,
  value: string,
): ((client: Client) => boolean) | 'skipMe' | ErrorReply {
  switch (name) {
    case 'ID': {
      const id = clientId(value, ID_NOT_POSITIVE);
      return (client) => client.id === id;
    }
    case 'ADDR':
      return (client) => client.remoteAddress === value;
    case 'LADDR':
      return (client) => client.localAddress === value;
    case 'USER':
      return usersOf(server.replica).get(value) !== undefined
        ? (client) => client.login.user === value
        : new ErrorReply(`ERR No such user '${quotable(value)}'`);
    case 'TYPE':
      return refuseType(value) ?? ((client) => typeOf(client) === value.toLowerCase());
    case 'SKIPME':
      return ['yes', 'no'].includes(value.toLowerCase()) ? 'skipMe' : SYNTAX_ERROR;
    default:
      return SYNTAX_ERROR;
  }
}

function refuseType(type: string): ErrorReply | undefined {
  if (['normal', 'master', 'replica', 'slave', 'pubsub'].includes(type.toLowerCase())) return undefined;
  return new ErrorReply(`ERR Unknown client type '${quotable(type)}'`);
}

function unblock({ server }: Caller, args: Arguments<2>): ClientReply {
  const [, text, how = 'TIMEOUT'] = args;
  if (args.length > 3) return SYNTAX_ERROR;
  if (!/^(?:timeout|error)$/i.test(how))
    return new ErrorReply('ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR');
  const id = parseInteger(text);
  if (id === undefined) return NOT_AN_INTEGER;
  const ending =
    how.toUpperCase() === 'ERROR'
      ? new ErrorReply('UNBLOCKED client unblocked via CLIENT UNBLOCK')
      : NULL_ARRAY;
  return server.clients.get(Number(id))?.unblock(ending) === true ? 1 : 0;
}

function pause({ server }: Caller, args: Arguments<2>): ClientReply {
  const [, text, given = 'ALL'] = args;
  if (args.length > 3) return SYNTAX_ERROR;
  if (!/^(?:write|all)$/i.test(given)) return new ErrorReply('ERR CLIENT PAUSE mode must be WRITE or ALL');
  const durationMs = parseInteger(text);
  if (durationMs === undefined) return new ErrorReply('ERR timeout is not an integer or out of range');
  if (durationMs < 0) return new ErrorReply('ERR timeout is negative');
  if (typeof durationMs !== 'number') return new ErrorReply('ERR timeout is out of range');
  server.pause.begin(given.toUpperCase() === 'ALL' ? 'all' : 'write', durationMs);
  return OK;
}

function killOne(caller: Caller, handle: ClientHandle): void {
  if (handle.client === caller.client) caller.endAfterReplies();
  else handle.kill();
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

function typeOf({ subscriber }: Client): string {
  return subscriber?.isSubscribed === true ? 'pubsub' : 'normal';
}
