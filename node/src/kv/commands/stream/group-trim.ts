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
export type PlannedEntries = Pick<Stream, 'added' | 'length' | 'countBefore' | 'countThrough' | 'at'>;

/** Pending entries are read in batches, because a group must not change while it is iterated. */
const BATCH_LENGTH = 256;
/** Comparing the next pending IDs of this many groups is one unit of work. */
const COMPARISONS_PER_WORK = 32;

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

/**
 * Plans to remove the oldest entries to which no group refers: at most `countMax`, from the positions before
 * `positionEnd`. It visits only pending entries, and removes the range between two of them at once.
 */
export function planAcknowledged(
  keyspace: Keyspace,
  stream: Stream,
  entries: PlannedEntries,
  countMax: number,
  positionEnd: number,
): PlannedTrim {
  const work = new WorkTally(keyspace);
  const groups = openGroups(keyspace, stream, work);
  const readByAll = groups.reduce(
    (id, { position }) => (position.lastId < id ? position.lastId : id),
    LAST_ID,
  );
  const end = Math.min(positionEnd, entries.countThrough(readByAll));
  const pendingIds = pendingInAny(groups, idAt(entries, 0), work);
  // The start and the length of each range, in one array of numbers to save memory.
  const ranges: number[] = [];
  let count = 0;
  for (let from = 0; from < end && count < countMax;) {
    const id = pendingIds.next().value;
    const to = id === undefined ? end : Math.min(end, entries.countBefore(id));
    const length = Math.min(to - from, countMax - count);
    work.add(2 * WORK.lookup + (length > 0 ? WORK.removal : 0));
    // The earlier ranges will be gone when this one is removed.
    if (length > 0) ranges.push(from - count, length);
    count += length;
    from = id === undefined ? end : entries.countThrough(id);
  }
  return () => {
    for (let at = 0; at < ranges.length; at += 2) {
      const from = ranges[at] as number;
      stream.remove(from, from + (ranges[at + 1] as number));
    }
    return count;
  };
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
