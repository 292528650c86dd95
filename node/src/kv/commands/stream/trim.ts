/** The options by which `XADD` and `XTRIM` remove the oldest entries of a stream. */
import { addIntegers } from '../../../redis/integer.ts';
import { ErrorReply } from '../../../redis/reply.ts';
import type { StreamId } from '../../collections/stream/stream-id.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import { type ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { idArgument } from './id-arguments.ts';
import { asKeyword } from '../../declaration/keyword.ts';

const TWO_STRATEGIES = new ErrorReply(
  'ERR syntax error, MAXLEN and MINID options at the same time are not compatible',
);
const NEGATIVE_LENGTH = new ErrorReply('ERR The MAXLEN argument must be >= 0.');
const NEGATIVE_LIMIT = new ErrorReply('ERR The LIMIT argument must be >= 0.');
const LIMIT_WITHOUT_STRATEGY = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without specifying a trimming strategy',
);
const NO_STRATEGY = new ErrorReply('ERR syntax error, XTRIM must be called with a trimming strategy');
const LIMIT_WITHOUT_TILDE = new ErrorReply(
  'ERR syntax error, LIMIT cannot be used without the special ~ option',
);

/** Without `LIMIT`, approximate trimming removes at most this many blocks. */
const TRIMMED_BLOCKS_MAX = 100;

export interface TrimOptions {
  /** The length of `MAXLEN`, or the ID of `MINID`. */
  readonly threshold: number | StreamId | undefined;
  /** The threshold was preceded by `~`. */
  readonly isApproximate: boolean;
  readonly limit: number | undefined;
  /** `NOMKSTREAM` was not given. */
  readonly mayCreate: boolean;
}

/**
 * Reads options up to the first other argument. A keyword that lacks its value is not an option, so that
 * `XADD` reports it as an invalid ID, as Redis does.
 */
export function readTrimOptions(reader: ArgumentReader, name: 'xadd' | 'xtrim'): TrimOptions {
  let threshold: TrimOptions['threshold'];
  let isApproximate = false;
  let limit: number | undefined;
  let mayCreate = true;
  for (;;) {
    const keyword = asKeyword(reader.peek());
    const hasValue = reader.remaining > 1;
    if (hasValue && (keyword === 'MAXLEN' || keyword === 'MINID')) {
      reader.next();
      if (threshold !== undefined) refuse(TWO_STRATEGIES);
      isApproximate = reader.remaining > 1 && reader.accept('~');
      if (!isApproximate && reader.remaining > 1) reader.accept('=');
      threshold = keyword === 'MAXLEN' ? readNonNegative(reader, NEGATIVE_LENGTH) : idArgument(reader.next());
    } else if (hasValue && keyword === 'LIMIT') {
      reader.next();
      limit = readNonNegative(reader, NEGATIVE_LIMIT);
    } else if (name === 'xadd' && keyword === 'NOMKSTREAM') {
      reader.next();
      mayCreate = false;
    } else return { threshold, isApproximate, limit, mayCreate };
  }
}

function readNonNegative(reader: ArgumentReader, negative: ErrorReply): number {
  const integer = reader.integer();
  return integer < 0 ? refuse(negative) : Number(integer);
}

/** Refuses options that do not go together. This is a separate step, because `XADD` checks its ID first. */
export function checkTrimOptions(
  { threshold, isApproximate, limit }: TrimOptions,
  name: 'xadd' | 'xtrim',
): void {
  if (threshold === undefined && limit !== undefined && limit > 0) refuse(LIMIT_WITHOUT_STRATEGY);
  if (threshold === undefined && name === 'xtrim') refuse(NO_STRATEGY);
  if (limit !== undefined && !isApproximate) refuse(LIMIT_WITHOUT_TILDE);
}

/** Returns the number of removed entries. The caller must save the stream. */
export function trim(
  keyspace: Keyspace,
  stream: Stream,
  { threshold, isApproximate, limit }: TrimOptions,
): number {
  if (threshold === undefined) return 0;
  const excess =
    typeof threshold === 'string' ? stream.countBefore(threshold) : Math.max(0, stream.length - threshold);
  const count = isApproximate ? roundToBlocks(stream, blockEntries(keyspace), excess, limit) : excess;
  if (count > 0) stream.remove(0, count);
  return count;
}

/**
 * Approximate trimming removes whole blocks of this many entries, counted from the first entry that the
 * stream ever had. If the setting is 0, trimming is exact.
 */
export function blockEntries(keyspace: Keyspace): number {
  return Math.max(1, Number(keyspace.setting('stream-node-max-entries')));
}

/** Returns the position of the first entry within its block, assuming that only the oldest were deleted. */
export function positionInBlock({ added, length }: Stream, size: number): number {
  return Number(BigInt(addIntegers(added, -length) ?? 0) % BigInt(size));
}

/** Rounds the number of entries to remove down to the end of a block. A `limit` of 0 means no limit. */
function roundToBlocks(
  stream: Stream,
  size: number,
  excess: number,
  limit = TRIMMED_BLOCKS_MAX * size,
): number {
  const countMax = limit === 0 ? excess : Math.min(excess, limit);
  // The last block may not be full yet.
  if (countMax === stream.length) return countMax;
  const first = size - positionInBlock(stream, size);
  return countMax < first ? 0 : countMax - ((countMax - first) % size);
}
