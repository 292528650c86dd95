/**
 * Computes `entries-read` and `lag` of a consumer group. As in Redis, they are unknown while a deleted entry
 * may lie ahead of the group.
 */
import type { Stream } from '../../collections/stream/stream.ts';
import type { GroupPosition } from '../../collections/stream/stream-group.ts';
import { FIRST_ID, type StreamId } from '../../collections/stream/stream-id.ts';
import { addIntegers, type Integer } from '../../../../lib/redis/integer.ts';

/** Returns the position of a group after it has read `id`, the entry that follows its current position. */
export function positionAt(
  stream: Stream,
  { lastId, entriesRead }: GroupPosition,
  id: StreamId,
): GroupPosition {
  const isCounted =
    entriesRead !== undefined && stream.countThrough(lastId) > 0 && !hasGapFrom(stream, lastId);
  return { lastId: id, entriesRead: isCounted ? addIntegers(entriesRead, 1) : addedUpTo(stream, id) };
}

export function lagOf(stream: Stream, { lastId, entriesRead }: GroupPosition): Integer | undefined {
  if (stream.countThrough(lastId) === 0 && !hasGapFrom(stream, FIRST_ID)) return stream.length;
  const read =
    entriesRead !== undefined && !hasGapFrom(stream, lastId) ? entriesRead : addedUpTo(stream, lastId);
  return read === undefined ? undefined : addIntegers(stream.added, -read);
}

/** Whether an entry at or after `id` has been deleted, other than at the start of the stream. */
function hasGapFrom(stream: Stream, id: StreamId): boolean {
  const deleted = stream.highestDeletedId;
  return deleted !== FIRST_ID && deleted >= id && stream.countThrough(deleted) > 0;
}

/** Returns how many entries were added up to `id`. This is known only at both ends of a stream. */
function addedUpTo(stream: Stream, id: StreamId): Integer | undefined {
  const { added, lastId, length } = stream;
  if (id > lastId) return undefined;
  if (id === lastId || length === 0) return added;
  if (stream.countBefore(id) > 0 || hasGapFrom(stream, FIRST_ID)) return undefined;
  return addIntegers(added, Number(stream.has(id)) - length);
}
