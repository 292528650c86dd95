/** Commands about whole databases, and about the cluster's clock. */
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { ArgumentReader } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { FLUSH_OVERHEAD_BYTES } from '../../limits.ts';
import { databaseArgument, requireDatabase } from '../support/databases.ts';

export const DATABASE_COMMANDS: readonly Command[] = [
  command({
    syntax: 'DBSIZE',
    summary: 'Count the keys of the database',
    difference: 'Counts expired keys until they are deleted',
    group: 'server',
    code: 41,
    flags: ['readonly', 'fast'],
    categories: ['keyspace'],
    allKeysOf: 'selectedDatabase',
    merge: 'sum',
    tips: ['request_policy:all_shards', 'response_policy:agg_sum'],
    run: (keyspace) => keyspace.countOwnKeys(),
  }),
  command({
    syntax: 'FLUSHALL [ASYNC|SYNC]',
    summary: 'Delete all keys of all databases',
    group: 'server',
    code: 42,
    flags: ['write'],
    categories: ['keyspace', 'dangerous'],
    allKeysOf: 'everyDatabase',
    merge: 'last',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    scriptOverheadBytes: FLUSH_OVERHEAD_BYTES,
    run: (keyspace, args) => flush(keyspace.databases, args),
  }),
  command({
    syntax: 'FLUSHDB [ASYNC|SYNC]',
    summary: 'Delete all keys of the database',
    group: 'server',
    code: 43,
    flags: ['write'],
    categories: ['keyspace', 'dangerous'],
    allKeysOf: 'selectedDatabase',
    merge: 'last',
    tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
    scriptOverheadBytes: FLUSH_OVERHEAD_BYTES,
    run: flush,
  }),
  command({
    syntax: 'SWAPDB index1 index2',
    summary: 'Swap two databases',
    group: 'server',
    code: 484,
    flags: ['write', 'fast'],
    categories: ['keyspace', 'dangerous'],
    swapsDatabases: true,
    shard: 'first',
    run({ databases }, [firstText, secondText]) {
      const first = databaseArgument(firstText, INVALID_FIRST_INDEX);
      const second = databaseArgument(secondText, INVALID_SECOND_INDEX);
      databases.swap(requireDatabase(databases, first), requireDatabase(databases, second));
      return OK;
    },
  }),
  command({
    syntax: 'TIME',
    summary: 'Return the Unix time in seconds and microseconds',
    difference: "Returns the cluster's time, which determines when keys expire",
    group: 'server',
    code: 45,
    flags: ['loading', 'stale', 'fast'],
    run: (_keyspace, _args, { nowMs }) => [String(Math.floor(nowMs / 1000)), String((nowMs % 1000) * 1000)],
  }),
];

const INVALID_FIRST_INDEX = new ErrorReply('ERR invalid first DB index');
const INVALID_SECOND_INDEX = new ErrorReply('ERR invalid second DB index');

/** The mode is checked, but has no effect. */
function flush(target: { clear(): void }, args: readonly string[]): Reply {
  const reader = new ArgumentReader(args);
  if (reader.remaining > 0) reader.keyword(['ASYNC', 'SYNC']);
  reader.end();
  target.clear();
  return OK;
}
