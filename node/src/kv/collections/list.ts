/**
 * The elements of a list during a command, in either representation. A small list is packed into the value of
 * its record. A large list is converted to a sequence, and is never converted back.
 *
 *     const list = new ListElements(keyspace, key);
 *     list.insert(list.length, 'last');
 *     list.save();
 */
import { parseInteger } from '../../../lib/redis/integer.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import type { Taken } from '../keyspace/popped-elements.ts';
import type { ElementMeter } from '../metering/element-meter.ts';
import { CollectionRecord, type Opening } from './collection-record.ts';
import { packedElements, packedValue } from '../pages/collection-value.ts';
import { lengthBytes } from '../pages/entry-text.ts';
import { type StoredEntry, textOf, textsOf } from '../pages/long-entry.ts';
import { PackedEntries } from '../pages/packed-entries.ts';
import type { Sequence } from '../pages/sequence.ts';

/**
 * A list whose packed elements exceed this size is large. Each change rewrites a packed list, which takes
 * less than a microsecond at this size.
 */
const PACKED_BYTES_MAX = 1024;

/** The overhead of an element in a sequence, beyond its bytes and its length prefix. */
const ELEMENT_BYTES = 8;

/** Redis's default limit: a list whose listpack would be larger is a `quicklist`. */
const REDIS_COMPACT_BYTES_MAX = 8192;

export class ListElements {
  readonly #record: CollectionRecord;
  /** Set while the list is packed. */
  #packed: PackedEntries | undefined;
  /** Set while the list is stored in a sequence. */
  #sequence: Sequence | undefined;
  /** The accounted size of the elements in the sequence. */
  #bytes: number;
  #isChanged: boolean;

  /** An absent key is an empty list. Refuses the command if the value has another type. */
  constructor(keyspace: Keyspace, key: string, opening: Opening = 'present') {
    this.#record = new CollectionRecord(keyspace, key, 'list', opening);
    this.#isChanged = opening === 'new';
    const { packed, places } = this.#record;
    this.#bytes = places?.bytes ?? 0;
    if (places === undefined)
      this.#packed = new PackedEntries(packed === undefined ? '' : packedElements(packed));
    else this.#sequence = keyspace.collections.sequence(places.roots[0]);
  }

  get length(): number {
    return this.#entries().length;
  }

  /** The element at a position below `length`. */
  get(position: number): string {
    return textOf(this.#entries().get(position));
  }

  /** Iterates from a position in the given direction. The list must not change during the iteration. */
  from(position: number, direction: 1 | -1 = 1): Iterable<string> {
    return Iterator.from(this.peekFrom(position, direction)).map(textOf);
  }

  /** Like `from`, but leaves it to the caller to read long elements. */
  peekFrom(position: number, direction: 1 | -1 = 1): Iterable<StoredEntry> {
    return this.#entries().from(position, direction);
  }

  /** Returns the elements in the range [from, to). */
  slice(from: number, to: number): string[] {
    return this.#packed?.slice(from, to) ?? textsOf(this.#entries().slice(from, to));
  }

  /** The size of a large list's elements, as counted in the data size. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Returns the approximate size of the elements in the range [from, to). */
  bytesBetween(from: number, to: number): number {
    return this.#sequence?.bytesBetween(from, to) ?? 0;
  }

  insert(position: number, element: string): void {
    this.#isChanged = true;
    this.#makeRoom(element);
    this.#entries().insert(position, element);
    if (this.#packed === undefined) this.#bytes += bytesOf(element);
  }

  replace(position: number, element: string): void {
    this.#isChanged = true;
    this.#makeRoom(element);
    if (this.#packed === undefined) this.#bytes += bytesOf(element) - bytesOf(this.#entries().get(position));
    this.#entries().replace(position, element);
  }

  /** Removes the elements in the range [from, to). */
  remove(from: number, to: number): void {
    if (from >= to) return;
    this.#isChanged = true;
    if (this.#sequence !== undefined) this.#bytes -= this.#bytesRemoved(this.#sequence, from, to);
    this.#entries().remove(from, to);
  }

  /** Removes and returns one element. A large list is searched only once. */
  take(position: number): string {
    const sequence = this.#sequence;
    if (sequence === undefined) {
      const element = this.get(position);
      this.remove(position, position + 1);
      return element;
    }
    const cursor = sequence.cursorAt(position);
    const element = textOf(sequence.entryAt(cursor));
    this.#isChanged = true;
    this.#bytes -= bytesOf(element);
    sequence.removeAt(cursor);
    return element;
  }

  /** See `KeyDeliveries.notePop`. */
  notePop(taken: Taken): void {
    this.#record.notePop(taken);
  }

  /** Writes the changes, or deletes the key if the list is empty. This is the last call on the list. */
  save(): void {
    if (!this.#isChanged) return;
    if (this.#packed === undefined ? this.length === 0 : this.#packed.text.length === 0) {
      this.#sequence?.abandon();
      this.#record.remove();
      return;
    }
    const contents =
      this.#sequence === undefined
        ? packedValue((this.#packed as PackedEntries).text)
        : { bytes: this.#bytes, roots: [this.#sequence.root], own: '' };
    this.#record.save(contents);
  }

  #entries(): PackedEntries | Sequence {
    return (this.#packed ?? this.#sequence) as PackedEntries | Sequence;
  }

  /** Converts the list to a sequence if the element does not fit into the packed form. */
  #makeRoom(element: string): void {
    if (this.#packed === undefined || this.#packed.text.length + element.length <= PACKED_BYTES_MAX) return;
    const sequence = this.#record.sequence();
    for (const each of this.#packed.from(0)) {
      sequence.insert(sequence.length, each);
      this.#bytes += bytesOf(each);
    }
    this.#packed = undefined;
    this.#sequence = sequence;
  }

  /** Measures either the removed or the remaining elements, whichever are fewer. */
  #bytesRemoved(sequence: Sequence, from: number, to: number): number {
    const { length } = sequence;
    const count = to - from;
    if (count === 1) return bytesOf(sequence.get(from));
    if (count <= length / 2) return sequence.bytesBetween(from, to) + count * ELEMENT_BYTES;
    const kept = sequence.bytesBetween(0, from) + sequence.bytesBetween(to, length);
    return this.#bytes - kept - (length - count) * ELEMENT_BYTES;
  }
}

function bytesOf(element: StoredEntry): number {
  return lengthBytes(element.length) + element.length + ELEMENT_BYTES;
}

/**
 * Returns the `OBJECT ENCODING` of Redis 7.2. It depends only on the elements, not on how they are stored.
 */
export function listEncoding(list: ListElements, meter: ElementMeter): 'listpack' | 'quicklist' {
  // An element takes at least two bytes of a listpack.
  if (list.length > REDIS_COMPACT_BYTES_MAX / 2) return 'quicklist';
  let bytes = LISTPACK_FRAME_BYTES;
  for (const element of list.peekFrom(0)) {
    meter.visited(1);
    bytes += listpackBytes(element);
    if (bytes > REDIS_COMPACT_BYTES_MAX) return 'quicklist';
  }
  return 'listpack';
}

/** The overhead of a Redis listpack: its length, its element count and its terminator. */
const LISTPACK_FRAME_BYTES = 7;

/**
 * Returns an element's size in a Redis listpack: a header, the bytes unless it is a small integer, and a
 * trailing length of both.
 */
function listpackBytes(element: StoredEntry): number {
  const integer = typeof element === 'string' ? parseInteger(element) : undefined;
  const own = integer === undefined ? textBytes(element.length) : integerBytes(Number(integer));
  if (own < 128) return own + 1;
  return own + (own < 16_383 ? 2 : 3);
}

function textBytes(length: number): number {
  if (length < 64) return length + 1;
  return length + (length < 4096 ? 2 : 5);
}

function integerBytes(value: number): number {
  if (value >= 0 && value < 128) return 1;
  const magnitude = value < 0 ? -value - 1 : value;
  if (magnitude < 2 ** 12) return 2;
  if (magnitude < 2 ** 15) return 3;
  if (magnitude < 2 ** 23) return 4;
  return magnitude < 2 ** 31 ? 5 : 9;
}
