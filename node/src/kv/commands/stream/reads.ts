/** Commands that read the entries of streams without a consumer group. */
import { ErrorReply, KeyedReply, NULL_ARRAY, type Reply } from '../../../../lib/redis/reply.ts';
import { idText, type StreamId } from '../../collections/stream/stream-id.ts';
import { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, catchRefusal, refuse } from '../../declaration/argument-reader.ts';
import type { Command, WatchPlan } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt, streamKeys } from '../../declaration/key-specs.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { COST, type LongWork } from '../../work/long-work.ts';
import { checkEntries, entriesFrom, entryReply } from './entry-replies.ts';
import { endArgument, idArgument, startArgument } from './id-arguments.ts';
import { parseReadRequest } from './read-request.ts';
import { answerLazily, answerRange, readInParts } from '../../work/long-reads.ts';
import { LazyKeyed, type LazyList } from '../../keyspace/lazy-reply.ts';
import { mayStream, refuseUnstreamed } from '../../work/reply-size.ts';

export const STREAM_READ_COMMANDS: readonly Command[] = [
  command({
    syntax: 'XRANGE key start end [COUNT count]',
    summary: 'Return a range of entries',
    group: 'stream',
    code: 402,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const [, start, end] = args;
      return readRange(keyspace, args, startArgument(start), endArgument(end), 1);
    },
  }),
  command({
    syntax: 'XREVRANGE key end start [COUNT count]',
    summary: 'Return a range of entries, in descending order',
    group: 'stream',
    code: 403,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run(keyspace, args) {
      const [, end, start] = args;
      return readRange(keyspace, args, startArgument(start), endArgument(end), -1);
    },
  }),
  command({
    syntax: 'XREAD [COUNT count] [BLOCK milliseconds] STREAMS key ... id ...',
    summary: 'Return the entries after an ID, or block until there are some',
    group: 'stream',
    code: 406,
    flags: ['readonly', 'blocking'],
    keys: [streamKeys(1, 'RO access')],
    blockingRead: planWatch,
    run: readStreams,
  }),
];

/** An entry consists of an ID, which must be formatted, and several strings. */
const ENTRY_COST = 8 * COST.read;

const ID_NEEDS_GROUP = new ErrorReply(
  'ERR The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.',
);

const RANGE_OPTIONS = { COUNT: (reader: ArgumentReader) => Math.max(0, Number(reader.integer())) };

function readRange(
  keyspace: Keyspace,
  args: Arguments<3>,
  first: StreamId,
  last: StreamId,
  direction: 1 | -1,
): Reply | LongWork {
  const [key] = args;
  const { COUNT: count = Number.POSITIVE_INFINITY } = new ArgumentReader(args, 3).options(RANGE_OPTIONS);
  const stream = new Stream(keyspace, key);
  if (!stream.exists) return [];
  if (count === 0) return NULL_ARRAY;
  const from = stream.countBefore(first);
  const to = stream.countThrough(last);
  const found = Math.min(Math.max(0, to - from), count);
  const range = entryRange(stream, direction === 1 ? from : to - 1, direction);
  return answerRange(keyspace, found, range.bytesBetween(0, found), range.read, ENTRY_COST, range);
}

interface EntryRange {
  readonly read: (from: number, to: number) => Reply[];
  readonly bytesBetween: (from: number, to: number) => number;
}

/** Reads and measures entries by their position in a reply that starts with the entry at `first`. */
function entryRange(stream: Stream, first: number, direction: 1 | -1): EntryRange {
  return {
    read: (from, to) =>
      stream
        .from(first + direction * from, direction)
        .take(to - from)
        .map(entryReply)
        .toArray(),
    bytesBetween: (from, to) =>
      direction === 1
        ? stream.bytesBetween(first + from, first + to)
        : stream.bytesBetween(first + 1 - to, first + 1 - from),
  };
}

function lazyEntries(stream: Stream, position: number, count: number): LazyList {
  const range = entryRange(stream, position, 1);
  return readInParts(count, count * ENTRY_COST + range.bytesBetween(0, count) * COST.byte, range.read, range);
}

/**
 * Replies at once even with `BLOCK`, as in a transaction. For a blocked client, its replica executes the
 * command again when one of the streams has grown.
 */
function readStreams(keyspace: Keyspace, args: readonly string[]): Reply | LongWork {
  const { streams, count } = parseReadRequest(args, 'xread');
  const starts = streams.map(({ key, after }) => {
    const stream = new Stream(keyspace, key);
    if (after === '>') refuse(ID_NEEDS_GROUP);
    // `+` selects the last entry. A blocked request keeps it, and so gets one entry when it runs again.
    if (after === '+' && keyspace.rules.knowsLastEntryId) return { key, stream, id: undefined };
    return { key, stream, id: after === '$' ? stream.lastId : idArgument(after) };
  });
  keyspace.chargeWork(streams.length);
  const found: { key: string; stream: Stream; position: number; length: number }[] = [];
  let entries = 0;
  let bytes = 0;
  for (const { key, stream, id } of starts) {
    const position = id === undefined ? Math.max(0, stream.length - 1) : stream.countThrough(id);
    const length = Math.min(stream.length - position, count === 0 ? Number.POSITIVE_INFINITY : count);
    if (length === 0) continue;
    entries += length;
    bytes += stream.bytesBetween(position, position + length);
    if (!mayStream(keyspace)) checkEntries(keyspace, entries, bytes);
    const refusal = refuseUnstreamed(keyspace, bytes, 'entries');
    if (refusal !== undefined) return refusal;
    found.push({ key, stream, position, length });
  }
  if (found.length === 0) return NULL_ARRAY;
  const cost = entries * ENTRY_COST + bytes * COST.byte;
  if (cost > STEP_COST && mayStream(keyspace)) {
    const lists = found.map(
      ({ key, stream, position, length }) => [key, lazyEntries(stream, position, length)] as const,
    );
    return answerLazily(cost, new LazyKeyed(lists));
  }
  return new KeyedReply(
    found.map(({ key, stream, position, length }) => [key, entriesFrom(keyspace, stream, position, length)]),
  );
}

/** An invalid request does not block. It is executed, and gets its error then. */
function planWatch(args: readonly string[]): WatchPlan | undefined {
  const request = catchRefusal(() => parseReadRequest(args, 'xread'));
  if (request instanceof ErrorReply || request.blockMs === undefined) return undefined;
  const { streams, blockMs } = request;
  return {
    keys: streams.map(({ key }) => key),
    timeoutMs: blockMs,
    argsFrom: (keyspace) => {
      const ids = streams.map(({ key, after }) =>
        after === '$' ? idText(new Stream(keyspace, key).lastId) : after,
      );
      return [...args.slice(0, -ids.length), ...ids];
    },
  };
}
