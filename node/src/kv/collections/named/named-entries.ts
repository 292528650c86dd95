/**
 * A sequence of elements that are looked up by name: the elements of large sets and hashes, and the scores of
 * large sorted sets. They are ordered by a hash of the name, and then by name, so that colliding names cannot
 * slow it down and a scan can resume from a number.
 *
 *     entry    hash 4 · name, with its length in front · payload
 */
import { keyHash } from '../../heap/key-hash.ts';
import { LIST_BYTES_MAX } from '../../limits.ts';
import { EntryReader, lengthAt, lengthBytes, withLength } from '../pages/entry-text.ts';
import type { Sequence } from '../pages/sequence.ts';
import type { CompareEntry } from '../pages/sequence-cursor.ts';
import type { SequenceCursor } from '../pages/sequence-cursor.ts';
import { prefixOf, wordIn, wordText } from '../pages/page-layout.ts';

/** The size of the hash that precedes the name. */
const HASH_BYTES = 4;
/** A scan is at its end when it has passed the last hash. */
const HASHES = 2 ** 32;

export interface NamedEntry {
  readonly name: string;
  readonly payload: string;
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

  /** The payload of an element; undefined when there is none of that name. */
  get(name: string): string | undefined {
    const cursor = this.#find(name);
    return cursor.isFound ? cursor.entry(HASH_BYTES + lengthBytes(name.length) + name.length) : undefined;
  }

  /** Does not copy the payload, which may be long. */
  has(name: string): boolean {
    return this.#find(name).isFound;
  }

  /** Returns the payload that the element had; undefined when it is new. */
  set(name: string, payload: string): string | undefined {
    const before = this.get(name);
    if (before === payload) return before;
    const entry = wordText(this.#hash) + withLength(name) + payload;
    if (before === undefined) this.#sequence.insertAt(this.#find(name), entry);
    else this.#sequence.replaceAt(this.#find(name), entry);
    this.#cursor = undefined;
    return before;
  }

  /** Returns the payload of the removed element; undefined when there was none. */
  remove(name: string): string | undefined {
    const before = this.get(name);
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
      const hash = wordIn(entry, 0) >>> 0;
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
    const end = Math.min(length, name.length);
    for (let index = 0; index < end; index += 1) {
      const order = (bytes[nameAt + index] as number) - name.charCodeAt(index);
      if (order !== 0) return order;
    }
    return length - name.length;
  };
}

function readEntry(entry: string): NamedEntry {
  const reader = new EntryReader(entry, HASH_BYTES);
  const name = reader.next();
  return { name, payload: reader.rest() };
}
