/** How `XADD` and `XTRIM` keep a stream short. */
import { NOT_AN_INTEGER, SYNTAX_ERROR } from '../../error-replies.ts';
import { addIntegers, parseInteger } from '../../../redis/integer.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import { parseId, type StreamId } from '../../collections/stream/stream-id.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';

export const NOT_AN_ID = new ErrorReply('ERR Invalid stream ID specified as stream command argument');
const TWO_BOUNDS = new ErrorReply(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const NEGATIVE_LENGTH = new ErrorReply('ERR The MAXLEN argument must be >= 0.');
const NEGATIVE_LIMIT = new ErrorReply('ERR The LIMIT argument must be >= 0.');
const LIMIT_WITHOUT_BOUND = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy',
);
const NO_BOUND = new ErrorReply('ERR syntax error, XTRIM must be called with a trimming strategy');
const LIMIT_OF_EXACT = new ErrorReply('ERR syntax error, LIMIT cannot be used without the special ~ option');

/** With `~` at most so many blocks go at a time, unless the command says otherwise. */
const TRIMMED_BLOCKS_MAX = 100;

export interface TrimOptions {
  /** Most entries that stay, or the lowest id. */
  readonly bound: number | StreamId | undefined;
  /** With `~`. */
  readonly isByBlocks: boolean;
  readonly limit: number | undefined;
  readonly mayCreate: boolean;
  /** The position behind them. */
  readonly end: number;
}

/** The options in front of the id of `XADD`, or all behind the key of `XTRIM`. */
export function parseTrim(args: readonly string[], isAdd: boolean): TrimOptions | ErrorReply {
  let bound: TrimOptions['bound'];
  let isByBlocks = false;
  let limit: number | undefined;
  let mayCreate = true;
  let index = 1;
  for (; index < args.length; index += 1) {
    const name = (args[index] as string).toUpperCase();
    const isLast = index === args.length - 1;
    if ((name === 'MAXLEN' || name === 'MINID') && !isLast) {
      if (bound !== undefined) return TWO_BOUNDS;
      const sign = index + 2 < args.length ? args[index + 1] : undefined;
      isByBlocks = sign === '~';
      index += sign === '~' || sign === '=' ? 2 : 1;
      const parsed = name === 'MAXLEN' ? parseLength(args[index] as string) : parseId(args[index] as string);
      if (parsed === undefined) return NOT_AN_ID;
      if (parsed instanceof ErrorReply) return parsed;
      bound = parsed;
    } else if (name === 'LIMIT' && !isLast) {
      index += 1;
      const parsed = parseInteger(args[index] as string);
      if (parsed === undefined) return NOT_AN_INTEGER;
      if (parsed < 0) return NEGATIVE_LIMIT;
      limit = Number(parsed);
    } else if (!isAdd) return SYNTAX_ERROR;
    else if (name === 'NOMKSTREAM') mayCreate = false;
    else break;
  }
  return { bound, isByBlocks, limit, mayCreate, end: index };
}

/** What does not go together; undefined when all does. */
export function refuseTrim(
  { bound, isByBlocks, limit }: TrimOptions,
  isAdd: boolean,
): ErrorReply | undefined {
  if (bound === undefined && limit !== undefined && limit > 0) return LIMIT_WITHOUT_BOUND;
  if (bound === undefined && !isAdd) return NO_BOUND;
  return limit !== undefined && !isByBlocks ? LIMIT_OF_EXACT : undefined;
}

/** Returns how many entries went. */
export function trim(keyspace: Keyspace, stream: Stream, { bound, isByBlocks, limit }: TrimOptions): number {
  if (bound === undefined) return 0;
  const excess = typeof bound === 'string' ? stream.countBefore(bound) : Math.max(0, stream.length - bound);
  const count = isByBlocks ? inBlocks(stream, blockEntries(keyspace), excess, limit) : excess;
  if (count > 0) stream.remove(0, count);
  return count;
}

/** With `~` whole blocks of so many entries go, counted from the first one there ever was. Without a size of blocks, trimming is exact. */
export function blockEntries(keyspace: Keyspace): number {
  return Math.max(1, Number(keyspace.setting('stream-node-max-entries')));
}

/** The position of the first entry in its block, if none was deleted but the first ones. */
export function placeInBlock({ added, length }: Stream, size: number): number {
  return Number(BigInt(addIntegers(added, -length) ?? 0) % BigInt(size));
}

/** `limit` 0 is none. */
function inBlocks(stream: Stream, size: number, excess: number, limit = TRIMMED_BLOCKS_MAX * size): number {
  const countMax = limit === 0 ? excess : Math.min(excess, limit);
  // The last block may not be full yet.
  if (countMax === stream.length) return countMax;
  const first = size - placeInBlock(stream, size);
  return countMax < first ? 0 : countMax - ((countMax - first) % size);
}

function parseLength(text: string): number | ErrorReply {
  const length = parseInteger(text);
  if (length === undefined) return NOT_AN_INTEGER;
  return length < 0 ? NEGATIVE_LENGTH : Number(length);
}
