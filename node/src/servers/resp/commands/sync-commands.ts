/** SYNC and REPLCONF, as far as `redis-cli --rdb` needs them. No replication stream follows the file. */
import { catchUp } from '../../replica-as-user.ts';
import { type Denial, denialError } from '../../../kv/acl/denial.ts';
import { ALL_DATABASES } from '../../../kv/acl/request-databases.ts';
import { usersOf } from '../../../kv/acl/users.ts';
import { ArgumentReader, refuse } from '../../../kv/declaration/argument-reader.ts';
import { DUMP_FORMAT_SETTING, rdbTargetOf } from '../../../kv/dump/dump-format.ts';
import { quotable } from '../../../kv/error-replies.ts';
import { settingOf } from '../../../kv/state/settings.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import { type SyncOptions, valuesOfSyncOption } from '../client/sync-options.ts';
import { NO_REPLICATION_STREAM } from './missing-commands.ts';
import { SYNC_OF_FOREIGN_KEYS, SYNC_OF_ONE_SHARD } from '../cluster/port-refusals.ts';
import { type ClientReply, type CommandResult, LaterReply, RawReply } from '../wire/client-reply.ts';
import { logDenial } from './acl-log.ts';
import type { Caller } from '../client/caller.ts';
import { type ConnectionCommand, connectionCommand } from './connection-command.ts';

const IN_TRANSACTION = new ErrorReply('ERR Command not allowed inside a transaction');
const NOT_FOR_REPLICAS = new ErrorReply(`ERR SYNC requires REPLCONF rdb-only 1: ${NO_REPLICATION_STREAM}`);

export const SYNC_COMMANDS: readonly ConnectionCommand[] = [
  {
    ...connectionCommand({
      syntax: 'SYNC',
      summary: 'Send all data as an RDB file, and close the connection',
      difference: 'Requires `REPLCONF rdb-only 1`, and the permission to read all keys of all databases',
      group: 'server',
      flags: ['admin', 'noscript'],
      waitsFor: 'all',
      run: sync,
    }),
    refuse: () => IN_TRANSACTION,
  },
  connectionCommand({
    syntax: 'REPLCONF [option value [option value ...]]',
    summary: 'Set the options of `SYNC`',
    difference: 'Only `rdb-only`, `rdb-filter-only` and the additional `rdb-target` have an effect',
    group: 'server',
    arity: -1,
    flags: ['admin', 'noscript', 'loading', 'stale'],
    run: configure,
  }),
];

/** With these, a client only describes itself. */
const IGNORED_OPTIONS: ReadonlySet<string> = new Set(['capa', 'listening-port', 'ip-address', 'version']);

function configure({ client }: Caller, args: readonly string[]): ClientReply {
  let options = client.syncOptions;
  for (const reader = new ArgumentReader(args); reader.remaining > 0;) {
    const [name, value] = [reader.next().toLowerCase(), reader.next().toLowerCase()];
    const values = valuesOfSyncOption(name);
    if (values !== undefined) options = { ...options, [name]: oneOf(name, value, values) };
    else if (!IGNORED_OPTIONS.has(name))
      return new ErrorReply(`ERR Unrecognized REPLCONF option: ${quotable(name)}`);
  }
  client.syncOptions = options;
  return OK;
}

function oneOf(name: string, value: string, words: readonly string[]): string {
  return (
    words.find((word) => word === value) ??
    refuse(new ErrorReply(`ERR REPLCONF ${name} must be '${words.join("' or '")}', not '${quotable(value)}'`))
  );
}

function sync(caller: Caller): CommandResult {
  const { client, server } = caller;
  const options = client.syncOptions;
  // A replica would load the file, and then serve it as if it were current.
  if (options?.['rdb-only'] !== '1') return NOT_FOR_REPLICAS;
  return new LaterReply((reply) => {
    // The replica must not be re-entered from its callback, and has no consistent view within a slot.
    const attempt = (): void => {
      if (!server.clients.has(client.id)) reply(null);
      else if (server.rdbTransfers.mustWait) setImmediate(attempt);
      else reply(beginTransfer(caller, options));
    };
    catchUp(server.replica, 'read', (failure) => {
      if (failure === undefined) setImmediate(attempt);
      else reply(failure);
    });
  });
}

function beginTransfer(caller: Caller, options: SyncOptions): ClientReply {
  const { 'rdb-filter-only': filter, 'rdb-target': target } = options;
  const { client, connection, server } = caller;
  const denial = denialOf(caller);
  if (denial !== undefined) {
    logDenial(caller, client.login.user, denial, 'toplevel');
    return denialError(client.login.user, denial);
  }
  if (server.sharding?.isSharded === true && server.mode === 'plain') return SYNC_OF_ONE_SHARD;
  if (server.sharding?.mayHoldForeignKeys === true) return SYNC_OF_FOREIGN_KEYS;
  const reply = server.rdbTransfers.begin({
    target: target ?? rdbTargetOf(settingOf(server.replica.definitions, DUMP_FORMAT_SETTING)) ?? 'redis',
    filter,
    connection,
    isWanted: () => server.clients.has(client.id) && denialOf(caller) === undefined,
  });
  if (reply instanceof RawReply) caller.endAfterReplies();
  return reply;
}

function denialOf({ client, server }: Caller): Denial | undefined {
  const users = usersOf(server.replica);
  if (!users.needsChecks(client.login)) return undefined;
  return users.denialOf(client.login, [{ name: 'sync', args: [], prefix: '', database: ALL_DATABASES }]);
}
