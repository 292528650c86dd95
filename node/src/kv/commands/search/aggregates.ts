/** The commands of aggregations and their cursors. Programs match the errors for missing cursors. */
import { parseInteger } from '../../../../lib/redis/integer.ts';
import { ErrorReply, OK, type Reply, Status } from '../../../../lib/redis/reply.ts';
import { ArgumentReader, orRefuse, refuse } from '../../declaration/argument-reader.ts';
import type { Command, Context } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { quotable } from '../../error-replies.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import {
  aggregate,
  aggregateInLog,
  type IndexUse,
  prepareCursor,
  readCursor,
} from '../../search/aggregation/aggregation.ts';
import { removeExpiredCursor } from '../../search/aggregation/cursors/cursor-table.ts';
import { CursorRequest } from '../../search/aggregation/cursors/cursors.ts';
import { mentionsCursor, readCursorOptions } from '../../search/aggregation/planning/request-parser.ts';
import { refuseValue } from '../../search/language/option-values.ts';
import { findIndex } from '../../search/storage/index-lifecycle.ts';
import { schemaOfIndex } from '../../search/storage/search-index.ts';
import type { LongWork } from '../../work/long-work.ts';
import { INTERNAL } from '../../wrappers/internal-codes.ts';
import { dispatch, handler, type SubcommandHandler } from '../support/subcommands.ts';
import { requireSearch } from './availability.ts';
import { queryEnvironmentOf } from './environment.ts';

const COMMON = {
  group: 'search',
  flags: ['readonly'],
  shard: 'first',
  allKeysOf: 'selectedDatabase',
  usesIndexes: true,
} as const;

const AGGREGATE = {
  ...COMMON,
  syntax:
    'FT.AGGREGATE name query [VERBATIM] [ADDSCORES] [SCORER scorer] [LOAD count [field ...]] [APPLY expression AS property] [FILTER expression] [GROUPBY count [property ...]] [REDUCE reducer count [argument ...]] [SORTBY count [property ...]] [LIMIT offset count] [WITHCURSOR] [PARAMS count (parameter value) ...] [DIALECT dialect]',
  summary: 'Group, compute, filter and sort the documents that match a query',
  difference: 'From Redis 8.0; see [aggregations](aggregations.md)',
} as const;

/** Cursors are replicated state, so a request with `WITHCURSOR` is a write. */
const AGGREGATE_IN_LOG: Command = command({
  ...AGGREGATE,
  code: INTERNAL.aggregateInLog,
  isLogged: true,
  returnsValues: true,
  run: (keyspace, [name, ...args], context) =>
    aggregateInLog(useIndex(keyspace, name, context, 'ft.aggregate'), args),
});

/** Those that are named `FT.AGGREGATE` are checked against the permissions for that command. */
export const CURSOR_STEPS: readonly Command[] = [
  AGGREGATE_IN_LOG,
  command({
    ...AGGREGATE,
    code: INTERNAL.prepareCursor,
    mayTakeLong: true,
    run: (keyspace, [name, ...args], context) =>
      prepareCursor(useIndex(keyspace, name, context, 'ft.aggregate'), args),
  }),
  command({
    syntax: 'kv.stagerows name cursor rest [chunk ...]',
    summary: 'Store some rows of a cursor that is being opened',
    group: 'internal',
    code: INTERNAL.stageRows,
    flags: ['write'],
    run: (keyspace, [name, id, rest, ...chunks], context) =>
      cursorsOf(keyspace, name, context, 'ft.aggregate').stage(Number(id), rest, chunks),
  }),
  command({
    ...AGGREGATE,
    syntax: 'FT.AGGREGATE name cursor count idle-ms total',
    code: INTERNAL.openCursor,
    isLogged: true,
    returnsValues: true,
    run(keyspace, [name, id, count, idleMs, total], context) {
      const options = { count: Number(count), idleMs: Number(idleMs) };
      return cursorsOf(keyspace, name, context, 'ft.aggregate').openStaged(
        Number(id),
        options,
        Number(total),
      );
    },
  }),
  command({
    syntax: 'kv.expirecursor',
    summary: 'Remove a cursor that has been idle for too long',
    group: 'internal',
    code: INTERNAL.expireCursor,
    flags: ['write'],
    run(keyspace, _args, { nowMs }) {
      removeExpiredCursor(keyspace.indexes, nowMs);
      return OK;
    },
  }),
];

export const AGGREGATE_COMMANDS: readonly Command[] = [
  command({
    ...AGGREGATE,
    code: 746,
    mayTakeLong: true,
    loggedForm: { command: AGGREGATE_IN_LOG, isNeeded: mentionsCursor },
    run: (keyspace, [name, ...args], context) =>
      aggregate(useIndex(keyspace, name, context, 'ft.aggregate'), args),
  }),
  command({
    ...COMMON,
    syntax: 'FT.CURSOR subcommand [arg ...]',
    summary: 'Use the cursor of an aggregation',
    difference:
      'From Redis 8.0; [cursors](aggregations.md#cursors) work on every replica, and survive a failover',
    code: 748,
    flags: ['readonly', 'noscript'],
    isLogged: true,
    returnsValues: true,
    subcommands: [
      {
        syntax: 'READ name cursor [COUNT count]',
        summary: 'Return the next rows of an aggregation',
        keys: [],
      },
      { syntax: 'DEL name cursor', summary: 'Delete a cursor', keys: [] },
    ],
    run: (keyspace, args, context) => dispatch('FT.CURSOR', SUBCOMMANDS, keyspace, args, context),
  }),
];

const SUBCOMMANDS: ReadonlyMap<string, SubcommandHandler> = new Map([
  ['read', handler(2, Infinity, (keyspace, [, ...args], context) => read(keyspace, args, context))],
  ['del', handler(2, 2, (keyspace, [, name, id], context) => remove(keyspace, name, id, context))],
  ['help', handler(0, 0, () => HELP)],
]);

const HELP = [
  'FT.CURSOR <subcommand> [<arg> [value] [opt] ...]. Subcommands are:',
  'READ <index> <cursor> [COUNT <count>]',
  '    Return the next rows of an aggregation.',
  'DEL <index> <cursor>',
  '    Delete a cursor.',
  'HELP',
  '    Print this help.',
].map((line) => new Status(line));

const WHY_MISSING = 'it was read to its end, deleted, or idle for longer than its MAXIDLE';

function read(keyspace: Keyspace, args: readonly string[], context: Context): Reply | LongWork {
  const reader = new ArgumentReader(args);
  const use = useIndex(keyspace, reader.next(), context, 'ft.cursor|read');
  const id = cursorIdIn(reader.next());
  const request = new CursorRequest(keyspace, use.stored, context);
  const cursor = request.find(id);
  if (cursor === undefined)
    return new ErrorReply(`Cursor not found, id: ${id}: ${WHY_MISSING}; repeat FT.AGGREGATE`);
  const options = readCursorOptions(reader, cursor);
  reader.end();
  return readCursor(use, request, cursor, options);
}

function remove(keyspace: Keyspace, name: string, id: string, context: Context): Reply {
  const request = cursorsOf(keyspace, name, context, 'ft.cursor|del');
  const cursor = request.find(cursorIdIn(id));
  if (cursor === undefined) return new ErrorReply(`Cursor does not exist: ${WHY_MISSING}`);
  request.delete(cursor);
  return OK;
}

function cursorsOf(keyspace: Keyspace, name: string, context: Context, commandName: string): CursorRequest {
  return new CursorRequest(keyspace, useIndex(keyspace, name, context, commandName).stored, context);
}

function cursorIdIn(text: string): number {
  return Number(parseInteger(text) ?? refuseValue('the id of a cursor', 'an integer', text));
}

/** `commandName` is the name under which ACL rules know the command. */
function useIndex(keyspace: Keyspace, name: string, context: Context, commandName: string): IndexUse {
  requireSearch(keyspace);
  const stored = findIndex(keyspace, name) ?? refuse(new ErrorReply(`${quotable(name)}: no such index`));
  const { prefixes } = schemaOfIndex(keyspace.indexes, stored);
  orRefuse(context.permissions?.refusePrefixes(commandName, prefixes, 'read', keyspace.database));
  return { keyspace, stored, environment: queryEnvironmentOf(keyspace), context };
}
