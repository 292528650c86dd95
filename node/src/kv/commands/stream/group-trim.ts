/**
 * Trimming with `DELREF` and `ACKED`, whose work depends on the consumer groups. It is planned before the
 * first change, so that a command that exceeds the work budget has no effect.
 */
import type { StreamGroup } from '../../collections/stream/stream-group.ts';
import { idAfter, LAST_ID, type StreamId } from '../../collections/stream/stream-id.ts';
import type { Stream } from '../../collections/stream/stream.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { openGroups, WORK, WorkTally } from './references.ts';

/** Removes the planned entries and returns their number. The caller must save the stream. */
export type PlannedTrim = () => number;

/** What a plan needs to know about the entries, which include the one that `XADD` is about to append. */
export type PlannedEntries = Pick<
  Stream,
  'added' | 'length' | 'countBefore' | 'countThrough' | 'at' | 'bytesBetween'
>;

/** Pending entries are read in batches, because a group must not change while it is iterated. */
const BATCH_LENGTH = 256;
/** Comparing the next pending IDs of this many groups is one unit of work. */
const COMPARISONS_PER_WORK = 32;
/** After this many pending entries in a row, the end of their run is searched instead of visited. */
const VISITED_RUN_LENGTH = 32;

/** Plans to remove the oldest `count` entries, which must exist, and to acknowledge them in all groups. */
export function planWithReferences(
  keyspace: Keyspace,
  stream: Stream,
  entries: PlannedEntries,
  count: number,
): PlannedTrim {
  const work = new WorkTally(keyspace);
  const [first, last] = [idAt(entries, 0), idAt(entries, count - 1)];
  const groups = openGroups(keyspace, stream, work).filter((group) => {
    work.add(2 * WORK.lookup);
    const pending = group.pendingCountBetween(first, last);
    work.add(pending * (WORK.lookup + WORK.removal));
    return pending > 0;
  });
  return () => {
    for (const group of groups) acknowledgeBetween(stream, group, first, last);
    stream.remove(0, count);
    return count;
  };
}

/** As in Redis, an entry that an earlier command has deleted remains pending. */
function acknowledgeBetween(stream: Stream, group: StreamGroup, first: StreamId, last: StreamId): void {
  let from: StreamId | undefined = first;
  for (let left = group.pendingCountBetween(first, last); left > 0 && from !== undefined;) {
    const batch = group.pendingFrom(from).take(Math.min(left, BATCH_LENGTH)).toArray();
    for (const { id } of batch) if (stream.has(id)) group.acknowledge(id);
    left -= batch.length;
    from = idAfter(batch.at(-1)?.id ?? LAST_ID);
  }
}

export interface AcknowledgedBounds {
  readonly countMax: number;
  /** Only the entries before this position may be removed. */
  readonly positionEnd: number;
  /** Pending entries up to this ID are visited one by one. See `endOfPendingRun`. */
  readonly visitedThrough: StreamId;
}

/**
 * Plans to remove the oldest entries to which no group refers. It removes the range between two pending
 * entries at once, and skips a long run of entries that are pending in one group in logarithmic time.
 */
export function planAcknowledged(
  keyspace: Keyspace,
  stream: Stream,
  entries: PlannedEntries,
  { countMax, positionEnd, visitedThrough }: AcknowledgedBounds,
): PlannedTrim {
  const work = new WorkTally(keyspace);
  const groups = openGroups(keyspace, stream, work);
  const readByAll = groups.reduce(
    (id, { position }) => (position.lastId < id ? position.lastId : id),
    LAST_ID,
  );
  const end = Math.min(positionEnd, entries.countThrough(readByAll));
  let pendingIds = pendingInAny(groups, idAt(entries, 0), work);
  // The start and the length of each range, in one array of numbers to save memory.
  const ranges: number[] = [];
  let count = 0;
  let runLength = 0;
  for (let from = 0; from < end && count < countMax;) {
    const id = pendingIds.next().value;
    const to = id === undefined ? end : Math.min(end, entries.countBefore(id));
    const length = Math.min(to - from, countMax - count);
    work.add(2 * WORK.lookup + (length > 0 ? WORK.removal : 0));
    // The earlier ranges will be gone when this one is removed.
    if (length > 0) ranges.push(from - count, length);
    count += length;
    from = id === undefined ? end : entries.countThrough(id);
    runLength = length > 0 ? 0 : runLength + 1;
    if (runLength < VISITED_RUN_LENGTH || id === undefined || id < visitedThrough) continue;
    runLength = 0;
    const runStart = from;
    for (const group of groups) from = endOfPendingRun(group, entries, from, end, work);
    if (from > runStart && from < end) pendingIds = pendingInAny(groups, idAt(entries, from), work);
  }
  return () => {
    for (let at = 0; at < ranges.length; at += 2) {
      const from = ranges[at] as number;
      stream.remove(from, from + (ranges[at + 1] as number));
    }
    return count;
  };
}

/**
 * Returns a position up to which the entries from `start` on are pending in the group, by an exponential
 * search. It compares only counts, so each deleted entry that is still pending may hide an acknowledged one.
 */
function endOfPendingRun(
  group: StreamGroup,
  entries: PlannedEntries,
  start: number,
  end: number,
  work: WorkTally,
): number {
  let position = start;
  const skip = (length: number): boolean => {
    if (position + length > end) return false;
    work.add(4 * WORK.lookup);
    const [first, last] = [idAt(entries, position), idAt(entries, position + length - 1)];
    if (group.pendingCountBetween(first, last) < length) return false;
    position += length;
    return true;
  };
  let length = VISITED_RUN_LENGTH;
  while (skip(length)) length *= 2;
  if (position > start) for (length /= 2; length >= 1; length /= 2) skip(length);
  return position;
}

/** Yields each ID from `first` on that is pending in at least one group, in order. */
function* pendingInAny(
  groups: readonly StreamGroup[],
  first: StreamId,
  work: WorkTally,
): Generator<StreamId, undefined> {
  let cursors = groups.map((group) => {
    work.add(3 * WORK.lookup);
    const pending = group.pendingFrom(first);
    return { pending, id: pending.next().value?.id };
  });
  for (;;) {
    cursors = cursors.filter(({ id }) => id !== undefined);
    if (cursors.length === 0) return;
    const lowest = cursors.reduce((low, { id = LAST_ID }) => (id < low ? id : low), LAST_ID);
    yield lowest;
    const passed = cursors.filter(({ id }) => id === lowest);
    work.add(cursors.length / COMPARISONS_PER_WORK + (passed.length * WORK.lookup) / 4);
    for (const cursor of passed) cursor.id = cursor.pending.next().value?.id;
  }
}

function idAt(entries: PlannedEntries, position: number): StreamId {
  return entries.at(position)?.id as StreamId;
}
