/** The options by which `XADD` and `XTRIM` remove the oldest entries of a stream. */
import { addIntegers } from '../../../../lib/redis/integer.ts';
import { ErrorReply } from '../../../../lib/redis/reply.ts';
import { FIRST_ID, type StreamId } from '../../collections/stream/stream-id.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import { ArgumentReader, refuse } from '../../declaration/argument-reader.ts';
import type { Keyspace, Rules } from '../../keyspace/keyspace.ts';
import { planAcknowledged, type PlannedEntries, type PlannedTrim, planWithReferences } from './group-trim.ts';
import { idArgument } from './id-arguments.ts';
import { type Idempotence, isAtIdempotence, readIdempotence } from './idempotence.ts';
import { type DeletionPolicy, isDeletionPolicy } from './references.ts';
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
  readonly policy: DeletionPolicy | undefined;
  /** `NOMKSTREAM` was not given. */
  readonly mayCreate: boolean;
  readonly idempotence: Idempotence | undefined;
}

type AcceptedOptions = Pick<Rules, 'isTrimPolicy' | 'hasNewerStreams'>;

/**
 * Reads options up to the first other argument. A keyword that lacks its value is not an option, so that
 * `XADD` reports it as an invalid ID, as Redis does. Neither is a second policy.
 */
export function readTrimOptions(
  reader: ArgumentReader,
  name: 'xadd' | 'xtrim',
  accepted: AcceptedOptions,
): TrimOptions {
  let threshold: TrimOptions['threshold'];
  let isApproximate = false;
  let limit: number | undefined;
  let policy: DeletionPolicy | undefined;
  let mayCreate = true;
  let idempotence: Idempotence | undefined;
  while (reader.remaining > 0 && reader.peek() !== '*') {
    const keyword = asKeyword(reader.peek());
    const hasValue = reader.remaining > 1;
    if (hasValue && (keyword === 'MAXLEN' || keyword === 'MINID')) {
      reader.next();
      if (threshold !== undefined) refuse(TWO_STRATEGIES);
      const operator = reader.remaining > 1 ? reader.peek() : '';
      isApproximate = operator === '~';
      if (isApproximate || operator === '=') reader.next();
      threshold = keyword === 'MAXLEN' ? readNonNegative(reader, NEGATIVE_LENGTH) : idArgument(reader.next());
    } else if (hasValue && keyword === 'LIMIT') {
      reader.next();
      limit = readNonNegative(reader, NEGATIVE_LIMIT);
    } else if (name === 'xadd' && keyword === 'NOMKSTREAM') {
      reader.next();
      mayCreate = false;
    } else if (policy === undefined && isDeletionPolicy(keyword) && accepted.isTrimPolicy(keyword)) {
      reader.next();
      policy = keyword;
    } else if (name === 'xadd' && accepted.hasNewerStreams && isAtIdempotence(reader)) {
      idempotence = readIdempotence(reader, idempotence);
    } else break;
  }
  return { threshold, isApproximate, limit, policy, mayCreate, idempotence };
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

/**
 * Refuses the command if trimming exceeds a budget. `XADD` calls this before it appends the entry `addedId`,
 * and runs the plan afterwards.
 */
export function planTrim(
  keyspace: Keyspace,
  stream: Stream,
  options: TrimOptions,
  addedId?: StreamId,
): PlannedTrim {
  const { threshold, isApproximate, limit, policy = 'KEEPREF' } = options;
  if (threshold === undefined) return trimNothing;
  if (policy === 'KEEPREF') return () => trimOldest(keyspace, stream, threshold, options);
  const entries = addedId === undefined ? stream : withEntry(stream, addedId);
  const excess = excessOf(entries, threshold);
  if (excess === 0) return trimNothing;
  // As in Redis, these policies also remove a part of a block, so `~` only brings the limit into effect.
  const count = isApproximate
    ? Math.min(excess, roundToBlocks(keyspace, entries, entries.length, limit))
    : excess;
  if (count === 0) return trimNothing;
  if (policy === 'DELREF') return planWithReferences(keyspace, stream, entries, count);
  return planAcknowledged(keyspace, stream, entries, {
    countMax: count,
    // To reach `MAXLEN`, later entries are removed in place of those to which a group refers.
    positionEnd: typeof threshold === 'string' ? excess : entries.length,
    // `XTRIM` must be exact. `XADD` runs for every entry, so it must be fast even after deletions.
    visitedThrough: addedId === undefined ? stream.highestDeletedId : FIRST_ID,
  });
}

function trimNothing(): number {
  return 0;
}

function trimOldest(
  keyspace: Keyspace,
  stream: Stream,
  threshold: number | StreamId,
  { isApproximate, limit }: TrimOptions,
): number {
  const excess = excessOf(stream, threshold);
  if (excess === 0) return 0;
  const count = isApproximate ? roundToBlocks(keyspace, stream, excess, limit) : excess;
  if (count > 0) stream.remove(0, count);
  return count;
}

function excessOf(entries: PlannedEntries, threshold: number | StreamId): number {
  return typeof threshold === 'string'
    ? entries.countBefore(threshold)
    : Math.max(0, entries.length - threshold);
}

/** Returns the entries as they will be after `id` has been appended. That entry counts as empty. */
function withEntry(stream: Stream, id: StreamId): PlannedEntries {
  return {
    added: addIntegers(stream.added, 1) ?? stream.added,
    length: stream.length + 1,
    countBefore: (other) => stream.countBefore(other) + Number(id < other),
    countThrough: (other) => stream.countThrough(other) + Number(id <= other),
    at: (position) => stream.at(position) ?? { id, fields: [] },
    bytesBetween: (from, to) => stream.bytesBetween(from, Math.min(to, stream.length)),
  };
}

/**
 * Approximate trimming removes whole blocks, which are not stored. A block ends at each multiple of this many
 * entries, counted from the first entry that the stream ever had, or earlier if it is full: see
 * `streamBlockBytesMax`. If the setting is 0, trimming is exact.
 */
function blockEntries(keyspace: Keyspace): number {
  return Math.max(1, Number(keyspace.setting('stream-node-max-entries')));
}

/** Returns the position of the first entry within its block, assuming that only the oldest were deleted. */
function positionInBlock({ added, length }: PlannedEntries, size: number): number {
  const removed = addIntegers(added, -length) ?? 0;
  return typeof removed === 'number' ? removed % size : Number(removed % BigInt(size));
}

/** Estimates the number of blocks from the average size of the entries, without reading any. */
export function countBlocks(keyspace: Keyspace, stream: Stream): number {
  const { length, bytes } = stream;
  if (length === 0) return 0;
  const size = blockEntries(keyspace);
  const fitting = Math.max(1, Math.floor((keyspace.rules.streamBlockBytesMax * length) / bytes));
  return Math.ceil(fitting < size ? length / fitting : (positionInBlock(stream, size) + length) / size);
}

/** Rounds the number of entries to remove down to the end of a block. A `limit` of 0 means no limit. */
function roundToBlocks(
  keyspace: Keyspace,
  entries: PlannedEntries,
  excess: number,
  limit: number | undefined,
): number {
  const size = blockEntries(keyspace);
  const countMax = limit === 0 ? excess : Math.min(excess, limit ?? TRIMMED_BLOCKS_MAX * size);
  // The last block may not be full yet.
  if (countMax === entries.length) return countMax;
  const first = size - positionInBlock(entries, size);
  const count = countMax < first ? 0 : countMax - ((countMax - first) % size);
  const bytesMax = keyspace.rules.streamBlockBytesMax;
  // Measuring is charged as work, so it is skipped unless it can change the result.
  if (count === countMax || bytesMax === Infinity) return count;
  // The entries up to `countMax` form blocks of their own if the next entry does not fit in with them.
  return entries.bytesBetween(count, countMax + 1) > bytesMax ? countMax : count;
}
