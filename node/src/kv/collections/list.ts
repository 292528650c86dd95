/**
 * The elements of a list while a command works with them, whichever form they have. Those of a small list are packed into the value of its
 * record; those of a large one go into a sequence, and stay there.
 *
 *     const list = new ListElements(keyspace, key);
 *     list.insert(list.length, 'last');
 *     list.save();
 */
import { parseInteger } from '../../redis/integer.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';
import { CollectionRecord, type Opening } from './collection-record.ts';
import { packedElements, packedValue, placesValue } from './collection-value.ts';
import { lengthBytes } from './pages/entry-text.ts';
import { PackedEntries } from './pages/packed-entries.ts';
import type { Sequence } from './pages/sequence.ts';

/** A list whose packed elements take more is large. Each change writes a packed list anew: so much in less than a microsecond. */
const PACKED_BYTES_MAX = 1024;

/** What an element in a sequence takes besides its bytes and its length. */
const ELEMENT_BYTES = 8;

/** Redis's own setting: a list whose elements take more in its compact form is a `quicklist`. */
const REDIS_COMPACT_BYTES_MAX = 8192;

export class ListElements {
  readonly #record: CollectionRecord;
  /** While packed. */
  #packed: PackedEntries | undefined;
  /** While in a sequence. */
  #sequence: Sequence | undefined;
  /** What the elements in the sequence count as. */
  #bytes: number;
  #isChanged: boolean;

  /** An absent key is an empty list. Refuses the command if the value has another type. */
  constructor(keyspace: Keyspace, key: string, opening: Opening = 'present') {
    this.#record = new CollectionRecord(keyspace, key, 'list', opening);
    this.#isChanged = opening === 'new';
    const { value, places } = this.#record;
    this.#bytes = places?.bytes ?? 0;
    if (places === undefined)
      this.#packed = new PackedEntries(value === undefined ? '' : packedElements(value));
    else this.#sequence = keyspace.collections.sequence(places.roots[0]);
  }

  get length(): number {
    return this.#entries.length;
  }

  /** The element at a position below `length`. */
  get(position: number): string {
    return this.#entries.get(position);
  }

  /** The elements from a position on, or down from it. Nothing may change meanwhile. */
  from(position: number, direction: 1 | -1 = 1): Iterable<string> {
    return this.#entries.from(position, direction);
  }

  /** The elements from one position up to another, which is not among them. */
  slice(from: number, to: number): string[] {
    return this.#entries.slice(from, to);
  }

  /** What the elements of a large list count as in the size of the data. */
  get bytes(): number {
    return this.#bytes;
  }

  /** What the elements from one position up to another take, about. */
  bytesBetween(from: number, to: number): number {
    return this.#sequence?.bytesBetween(from, to) ?? 0;
  }

  insert(position: number, element: string): void {
    this.#isChanged = true;
    this.#makeRoom(element);
    this.#entries.insert(position, element);
    if (this.#packed === undefined) this.#bytes += bytesOf(element);
  }

  replace(position: number, element: string): void {
    this.#isChanged = true;
    this.#makeRoom(element);
    if (this.#packed === undefined) this.#bytes += bytesOf(element) - bytesOf(this.get(position));
    this.#entries.replace(position, element);
  }

  /** Removes the elements from one position up to another, which is not among them. */
  remove(from: number, to: number): void {
    if (from >= to) return;
    this.#isChanged = true;
    if (this.#sequence !== undefined) this.#bytes -= this.#bytesRemoved(this.#sequence, from, to);
    this.#entries.remove(from, to);
  }

  /** Ends the work: writes what has changed, and deletes the key when nothing is left. */
  save(): void {
    if (!this.#isChanged) return;
    if (this.length === 0) {
      this.#sequence?.abandon();
      this.#record.remove();
      return;
    }
    const value =
      this.#sequence === undefined
        ? packedValue((this.#packed as PackedEntries).text)
        : placesValue({ bytes: this.#bytes, roots: [this.#sequence.root] });
    this.#record.save(value);
  }

  get #entries(): PackedEntries | Sequence {
    return (this.#packed ?? this.#sequence) as PackedEntries | Sequence;
  }

  /** The list becomes large if the element has no room in a packed one. */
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

  /** Looks at what goes or at what stays, whichever is less. */
  #bytesRemoved(sequence: Sequence, from: number, to: number): number {
    const { length } = sequence;
    const count = to - from;
    if (count === 1) return bytesOf(sequence.get(from));
    if (count <= length / 2) return sequence.bytesBetween(from, to) + count * ELEMENT_BYTES;
    const kept = sequence.bytesBetween(0, from) + sequence.bytesBetween(to, length);
    return this.#bytes - kept - (length - count) * ELEMENT_BYTES;
  }
}

function bytesOf(element: string): number {
  return lengthBytes(element.length) + element.length + ELEMENT_BYTES;
}

/** What `OBJECT ENCODING` says, as Redis 7.2: it depends on the elements alone, and not on the form that they have here. */
export function listEncoding(list: ListElements): 'listpack' | 'quicklist' {
  let bytes = LISTPACK_FRAME_BYTES;
  for (const element of list.from(0)) {
    bytes += listpackBytes(element);
    if (bytes > REDIS_COMPACT_BYTES_MAX) return 'quicklist';
  }
  return 'listpack';
}

/** What Redis's `listpack` has around its elements: its length, their number, and an end. */
const LISTPACK_FRAME_BYTES = 7;

/** What an element takes in Redis's listpack: a header, its bytes unless it is a small integer, and the length of both behind them. */
function listpackBytes(element: string): number {
  const integer = parseInteger(element);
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
