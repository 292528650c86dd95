/** Makes the replies of reads that return strings. Long ones are streamed, so they are never copied whole. */
import type { Reply } from '../../../../lib/redis/reply.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { Keyspace, PinnedStrings, StringSource } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { LazyList, type LazyPart, LazyText } from '../../keyspace/lazy-reply.ts';
import { answerLazily, PART_BYTES, PART_COST } from '../../work/long-reads.ts';
import { COST, inBatches, type LongWork } from '../../work/long-work.ts';
import { mayStream, readTexts } from '../../work/reply-size.ts';

/** Up to this size, a copy is cheaper than a read in steps. */
const COPIED_BYTES_MAX = 4 * PART_BYTES;

/** The memory of a pinned key. */
const PIN_BYTES = 48;

/** Replies with the range [start, end) of a string. */
export function answerString(
  keyspace: Keyspace,
  record: KeyRecord,
  start: number,
  end: number,
): string | LongWork {
  const text = textOf(keyspace, record, start, end);
  return typeof text === 'string' ? text : answerLazily(costOf(text.length), text);
}

/** Replies with an array of a string and further elements. */
export function answerStringWith(
  keyspace: Keyspace,
  record: KeyRecord,
  rest: readonly Reply[],
): Reply | LongWork {
  const text = textOf(keyspace, record, 0, record.valueBytes);
  if (typeof text === 'string') return [text, ...rest];
  return answerLazily(costOf(text.length), new LazyList(1 + rest.length, [[text, ...rest]]));
}

/** Replies with the string of each key, or nil if it has none. */
export function answerStrings(keyspace: Keyspace, keys: readonly string[]): Reply | LongWork {
  if (!mayStream(keyspace)) return keyspace.rules.readStrings(keyspace, keys);
  const texts: (string | null)[] = [];
  let bytes = 0;
  for (const key of keys) {
    const peeked = keyspace.peekString(key);
    const found = typeof peeked === 'string' || peeked?.type === 'string' ? peeked : null;
    if (found !== null) bytes += typeof found === 'string' ? found.length : found.valueBytes;
    if (bytes > COPIED_BYTES_MAX) {
      const pinned = keyspace.pinStrings(keys);
      const reply = new LazyList(keys.length, partsOf(pinned, keys.length));
      const resources = { heldBytes: keys.length * PIN_BYTES, release: () => pinned.release() };
      return answerLazily(costOf(bytes) + keys.length * COST.lookup, reply, resources);
    }
    texts.push(found === null || typeof found === 'string' ? found : keyspace.strings.read(found));
  }
  return texts;
}

/** Like `answerStrings`, but builds the reply as a whole. */
export function readStrings(keyspace: Keyspace, keys: readonly string[]): Reply {
  return readTexts(keyspace, keys, (key) => keyspace.tryGetString(key) ?? null);
}

function partsOf(pinned: PinnedStrings, count: number): Iterable<LazyPart> {
  function* texts(): Generator<string | LazyText | null> {
    for (let index = 0; index < count; index += 1) {
      const text = pinned.at(index);
      yield text === null || typeof text === 'string' ? text : lazyText(text.read, 0, text.length);
    }
  }
  return inBatches(texts(), (text) => COST.read + (text?.length ?? 0) * COST.byte, PART_COST);
}

function textOf(keyspace: Keyspace, record: KeyRecord, start: number, end: number): string | LazyText {
  const read =
    end - start > COPIED_BYTES_MAX && mayStream(keyspace) ? keyspace.strings.open(record) : undefined;
  return read === undefined ? keyspace.strings.read(record, start, end) : lazyText(read, start, end);
}

/** The cost exceeds one step, so that the read pauses. */
function costOf(bytes: number): number {
  return STEP_COST + bytes * COST.byte;
}

function lazyText(read: StringSource['read'], start: number, end: number): LazyText {
  function* pieces(): Generator<string> {
    for (let at = start; at < end; at += PART_BYTES) yield read(at, Math.min(end, at + PART_BYTES));
  }
  return new LazyText(end - start, pieces());
}
