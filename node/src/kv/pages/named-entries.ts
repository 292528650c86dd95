/**
 * A sequence of elements that are looked up by name: the elements of large sets and hashes, and the scores of
 * large sorted sets. They are ordered by a hash of the name, and then by name, so that colliding names cannot
 * slow it down and a scan can resume from a number.
 *
 *     entry    hash 4 · name, with its length in front · payload
 */
import { keyHash } from '../heap/key-hash.ts';
import { LIST_BYTES_MAX } from '../limits.ts';
import { EntryReader, lengthAt, lengthBytes, lengthText } from './entry-text.ts';
import { compareBytes, isSameEntry, type LongEntry, newEntry, type StoredEntry } from './long-entry.ts';
import type { Sequence } from './sequence.ts';
import type { CompareEntry } from './sequence-cursor.ts';
import type { SequenceCursor } from './sequence-cursor.ts';
import { prefixOf, wordIn, wordText } from './page-layout.ts';

/** The size of the hash that precedes the name. */
export const HASH_BYTES = 4;
/** A scan is complete when its cursor has passed the highest hash value. */
const HASHES = 2 ** 32;

export interface NamedEntry {
  readonly name: string;
  /** A long payload is read when it is first used, which must be before the collection changes. */
  readonly payload: string;
  readonly payloadBytes: number;
}

export class NamedEntries {
  readonly #sequence: Sequence;
  /** Caches the last lookup and its position, because reading an element is often followed by changing it. */
  #name = '';
  #hash = 0;
  #cursor: SequenceCursor | undefined;

  constructor(sequence: Sequence) {
    this.#sequence = sequence;
  }

  get length(): number {
    return this.#sequence.length;
  }

  get sequence(): Sequence {
    return this.#sequence;
  }

  /** Returns the payload of an element, or undefined if there is no element with that name. */
  get(name: string): StoredEntry | undefined {
    const cursor = this.#find(name);
    return cursor.isFound ? this.#sequence.entryAt(cursor, payloadOffset(name.length)) : undefined;
  }

  has(name: string): boolean {
    return this.#find(name).isFound;
  }

  /** Returns false if the element had this payload already. */
  set(name: string, payload: string): boolean {
    const before = this.get(name);
    if (before !== undefined && isSameEntry(before, payload)) return false;
    const entry = newEntry(wordText(this.#hash) + lengthText(name.length), name, payload);
    if (before === undefined) this.#sequence.insertAt(this.#find(name), entry);
    else this.#sequence.replaceAt(this.#find(name), entry);
    this.#cursor = undefined;
    return true;
  }

  /** The length of an element's payload; undefined when there is no element of that name. */
  payloadBytesOf(name: string): number | undefined {
    const cursor = this.#find(name);
    return cursor.isFound ? cursor.entryBytes - payloadOffset(name.length) : undefined;
  }

  /** Returns the length of the removed element's payload; undefined when there was none. */
  remove(name: string): number | undefined {
    const before = this.payloadBytesOf(name);
    if (before === undefined) return undefined;
    this.#sequence.removeAt(this.#find(name));
    this.#cursor = undefined;
    return before;
  }

  clear(): void {
    this.#sequence.remove(0, this.#sequence.length);
    this.#cursor = undefined;
  }

  /** Returns the position of an existing element. */
  positionOf(name: string): number {
    return this.#find(name).position;
  }

  #find(name: string): SequenceCursor {
    if (this.#cursor === undefined || name !== this.#name) {
      this.#sequence.meter.scanned(name.length);
      this.#name = name;
      this.#hash = keyHash(name);
      this.#cursor = this.#sequence.find(comparison(name), prefixOf(this.#hash));
    }
    return this.#cursor;
  }

  /** Returns the elements in the range [from, to). */
  slice(from: number, to: number): NamedEntry[] {
    return this.#sequence.slice(from, to).map(readEntry);
  }

  at(position: number): NamedEntry {
    return readEntry(this.#sequence.get(position));
  }

  *all(): Generator<NamedEntry> {
    for (const entry of this.#sequence.from(0)) yield readEntry(entry);
  }

  /**
   * Returns about `count` elements, or fewer if they are long, and the next cursor, which is 0 at the end. An
   * element that exists throughout a scan is returned exactly once, regardless of other changes.
   */
  scan(cursor: number, count: number): { readonly cursor: number; readonly entries: NamedEntry[] } {
    const entries: NamedEntry[] = [];
    const { position } = this.#sequence.find(() => 1, prefixOf(cursor));
    let last = -1;
    let bytes = 0;
    for (const entry of this.#sequence.from(position)) {
      const hash = wordIn(entry.slice(0, HASH_BYTES), 0) >>> 0;
      // Elements with the same hash are returned together, because a cursor cannot point between them.
      if ((entries.length >= count || bytes >= LIST_BYTES_MAX) && hash !== last)
        return { cursor: hash, entries };
      last = hash;
      bytes += entry.length;
      entries.push(readEntry(entry));
    }
    return { cursor: 0, entries };
  }
}

/** A cursor that a client sends may be any number. */
export function isScanCursor(cursor: number): boolean {
  return cursor >= 0 && cursor < HASHES;
}

/** Returns a comparison of `name` with entries that have the same hash. */
function comparison(name: string): CompareEntry {
  return (bytes, start) => {
    const length = lengthAt(bytes, start + HASH_BYTES);
    const nameAt = start + HASH_BYTES + lengthBytes(length);
    return compareBytes(bytes, nameAt, nameAt + length, name);
  };
}

function payloadOffset(nameBytes: number): number {
  return HASH_BYTES + lengthBytes(nameBytes) + nameBytes;
}

function readEntry(entry: StoredEntry): NamedEntry {
  if (typeof entry !== 'string') return new LongNamedEntry(entry);
  const reader = new EntryReader(entry, HASH_BYTES);
  const name = reader.next();
  const payload = reader.rest();
  return { name, payload, payloadBytes: payload.length };
}

class LongNamedEntry implements NamedEntry {
  readonly name: string;
  readonly payloadBytes: number;
  readonly #entry: LongEntry;
  #payload: string | undefined;

  constructor(entry: LongEntry) {
    const nameBytes = entry.lengthAt(HASH_BYTES);
    const payloadAt = payloadOffset(nameBytes);
    this.name = entry.slice(payloadAt - nameBytes, payloadAt);
    this.payloadBytes = entry.length - payloadAt;
    this.#entry = entry;
  }

  get payload(): string {
    return (this.#payload ??= this.#entry.slice(this.#entry.length - this.payloadBytes));
  }
}
