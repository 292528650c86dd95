/**
 * `SELECT`. The connection remembers the number, and names it in each later request. It needs the cluster
 * only for an index that this replica does not know, and inside a transaction.
 */
import { SELECT } from '../../../kv/commands/internal/databases.ts';
import { databaseCountOf } from '../../../kv/state/settings.ts';
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, OK } from '../../../../lib/redis/reply.ts';
import type { Caller } from '../client/caller.ts';
import { commandFacts } from './connection-command.ts';
import type { ClientReply } from '../wire/client-reply.ts';
import type { CommandEntry, QueuedEntry, TableCommand } from './command-entry.ts';
import type { Transaction } from './transaction/transaction.ts';

export const SELECT_COMMAND: TableCommand = {
  ...commandFacts({
    syntax: 'SELECT index',
    summary: 'Choose a database',
    group: 'connection',
    flags: ['loading', 'stale', 'fast'],
  }),
  transaction: 'select',
};

const SWAP_IN_CLUSTER_MODE = new ErrorReply('ERR SWAPDB is not allowed in cluster mode');

/**
 * Returns the reply, or undefined if the store must decide. The number of databases may have been raised, and
 * a replica that is behind must not refuse an index: some clients ignore the error, and go on in database 0.
 */
export function selectAtOnce(caller: Caller, text: string): ClientReply | undefined {
  const index = parseInteger(text);
  if (typeof index !== 'number' || index < 0 || index >= databaseCountOf(caller.server.replica.definitions))
    return undefined;
  caller.client.database = index;
  return OK;
}

/** Returns what a transaction queues. Choosing the same database again needs no command in the log. */
export function queuedSelect(
  caller: Caller,
  transaction: Transaction,
  entry: CommandEntry,
  text: string,
): QueuedEntry {
  const isSame = transaction.selected === undefined && text === String(caller.client.database);
  return isSame ? entry : { ...entry, data: SELECT };
}

/** Valkey refuses `SWAPDB` too, because its shards could not swap at the same moment. */
export function refuseInClusterMode({ name }: CommandEntry, args: readonly string[]): ErrorReply | undefined {
  return name === 'swapdb' && args.some((arg) => arg !== '0') ? SWAP_IN_CLUSTER_MODE : undefined;
}
