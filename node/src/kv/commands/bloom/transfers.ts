/** The commands that copy a Bloom filter in chunks, which Redis can load and produce too. */
import { chunkEnd, HEADER_ITERATOR, layerEnd } from '../../../../lib/redis/bloom/chunks.ts';
import { encodeHeader, parseHeader } from '../../../../lib/redis/bloom/filter-header.ts';
import { ErrorReply, OK, type Reply } from '../../../../lib/redis/reply.ts';
import { StoredFilter } from '../../bloom/stored-filter.ts';
import { integerArgument } from '../../declaration/argument-reader.ts';
import type { Command } from '../../declaration/command.ts';
import { command } from '../../declaration/declaration.ts';
import { keyAt } from '../../declaration/key-specs.ts';
import { noNotifications } from '../../declaration/notifications.ts';
import type { Arguments } from '../../declaration/syntax.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST, LongWork, type Steps } from '../../work/long-work.ts';
import { createEmpty, NOT_FOUND } from './filter-steps.ts';

export const FILTER_TRANSFER_COMMANDS: readonly Command[] = [
  command({
    syntax: 'BF.SCANDUMP key iterator',
    summary: 'Return the next chunk of a Bloom filter',
    difference: 'From Redis 8.0. A chunk has at most 256 KiB',
    group: 'bloom',
    code: 778,
    flags: ['readonly'],
    keys: [keyAt(1, 'RO access')],
    run: readChunk,
  }),
  command({
    syntax: 'BF.LOADCHUNK key iterator data',
    summary: 'Restore a chunk of a Bloom filter',
    difference: 'From Redis 8.0',
    group: 'bloom',
    code: 779,
    flags: ['write', 'denyoom'],
    keys: [keyAt(1, 'RW update')],
    notifications: noNotifications,
    run: loadChunk,
  }),
];

const NOT_A_DUMP_ITERATOR = new ErrorReply('Second argument must be numeric');
const NOT_A_LOAD_ITERATOR = new ErrorReply('ERR Second argument must be numeric');
const BAD_DATA = new ErrorReply('ERR received bad data');
const OUTSIDE_OF_LAYERS = new ErrorReply('ERR invalid offset - no link found');
const EXCEEDS_LAYER = new ErrorReply('ERR invalid chunk - Too big for current filter');

function readChunk(keyspace: Keyspace, [key, iteratorText]: Arguments<2>): Reply {
  const filter = StoredFilter.open(keyspace, key);
  if (filter === undefined) return NOT_FOUND;
  const iterator = Number(integerArgument(iteratorText, NOT_A_DUMP_ITERATOR));
  if (iterator === 0) return [HEADER_ITERATOR, encodeHeader(filter.header)];
  const start = iterator - HEADER_ITERATOR;
  const end = chunkEnd(filter.header, start);
  return end === undefined ? [0, ''] : [HEADER_ITERATOR + end, filter.bytes.slice(start, end)];
}

function loadChunk(keyspace: Keyspace, [key, iteratorText, data]: Arguments<3>): Reply | LongWork {
  const iterator = Number(integerArgument(iteratorText, NOT_A_LOAD_ITERATOR));
  const filter = StoredFilter.open(keyspace, key);
  if (filter === undefined) {
    if (iterator !== HEADER_ITERATOR) return NOT_FOUND;
    const header = parseHeader(data);
    return header === undefined ? BAD_DATA : createEmpty(keyspace, key, header);
  }
  if (iterator < Math.max(HEADER_ITERATOR, data.length)) return BAD_DATA;
  const start = iterator - HEADER_ITERATOR - data.length;
  const end = layerEnd(filter.header, start);
  if (end === undefined) return OUTSIDE_OF_LAYERS;
  if (start + data.length > end) return EXCEEDS_LAYER;
  return new LongWork(data.length * COST.byte, overwrite(filter, start, data));
}

function* overwrite(filter: StoredFilter, start: number, data: string): Steps {
  yield* filter.overwrite(start, data);
  filter.save();
  return OK;
}
