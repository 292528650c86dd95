/**
 * Maps keys to record ids with an open-addressing hash table outside the JavaScript heap. A full or sparse
 * table is rehashed incrementally: each change moves a few entries into the new table, so there is no long
 * pause. A table may have any size, so that its memory closely follows the number of keys.
 */
import assert from 'node:assert/strict';
import { keepRead } from './cache-lines.ts';
import { keyWords } from './key-words.ts';
import { PREFETCHED_RECORDS_MAX, type RecordHeap } from './record-heap.ts';

/** The minimum number of slots, small enough for an empty store. */
const PLACES_MIN = 64;
/** A table is replaced when its load factor exceeds this value. */
const FULL = 0.75;
/** A table is also replaced when removals take its load factor below this value (18 bytes per key). */
const SPARSE = 0.45;
/** The load factor of a new table, far enough from both bounds to amortize the rehashing. */
const FITTED = 0.55;
/** The load factor of a new table while keys are only added (16 bytes per key). A lower one rehashes less. */
const GROWN = 0.5;
/** The slots rehashed per change, enough to empty the old table long before the new one is full. */
const MOVED_PER_CHANGE = 40;
/** The slots rehashed per call of `tidy`, in a few tenths of a millisecond. */
const MOVED_PER_TIDY = 4096;
/** Caps a reservation, whose count comes from a file that may be corrupt. The table can still grow later. */
const RESERVED_KEYS_MAX = 50_000_000;

/** An entry is a hash followed by the id plus 1, so 0 marks an empty slot. */
const EMPTY = 0;
/** A tombstone: the entry was removed, and probing continues past it. */
const GONE = -1;
/** The cached key has not been looked up since the table changed. */
const UNKNOWN = -2;

export class KeyIndex {
  readonly #heap: RecordHeap;
  readonly #seed: number;
  #entries = new Int32Array(PLACES_MIN * 2);
  /** The number of slots that hold a record or a tombstone. */
  #used = 0;
  /** The old table during rehashing, and the position up to which it has been moved. */
  #before: Int32Array | undefined;
  #moved = 0;
  #size = 0;
  /** Whether a key was removed since the last table that suited the number of keys was created. */
  #hasRemoved = false;
  /** Caches the last lookup, because a command looks up the same key several times. */
  #key = '';
  #hash = 0;
  #id = UNKNOWN;
  /** The prefetched keys with their hashes, and the one that is likely to be looked up next. */
  #expectedKeys: readonly string[] = [];
  readonly #expectedHashes = new Int32Array(PREFETCHED_RECORDS_MAX);
  #expected = 0;
  readonly #guesses = new Int32Array(PREFETCHED_RECORDS_MAX);

  constructor(heap: RecordHeap, seed: number) {
    this.#heap = heap;
    this.#seed = seed;
    this.#select('');
  }

  get size(): number {
    return this.#size;
  }

  /** The size of the current table, excluding an old table that is being rehashed. */
  get bytes(): number {
    return this.#entries.byteLength;
  }

  hash(key: string): number {
    if (key !== this.#key) this.#select(key);
    return this.#hash;
  }

  /** Makes this the cached key, and returns its `keyWords`. */
  #select(key: string): Int32Array {
    const words = keyWords(key);
    this.#key = key;
    this.#id = UNKNOWN;
    if (this.#expected < this.#expectedKeys.length && key === this.#expectedKeys[this.#expected]) {
      this.#hash = this.#expectedHashes[this.#expected] as number;
      this.#expected += 1;
    } else this.#hash = seededHash(words, key.length, this.#seed);
    return words;
  }

  /** Sizes an empty index for the number of keys that are about to be added. */
  reserve(keys: number): void {
    this.#entries = entriesFor(Math.min(keys, RESERVED_KEYS_MAX) / FITTED);
  }

  /**
   * Loads the records of these keys into the CPU cache. A lookup among millions of keys causes three
   * dependent cache misses. Here each stage runs for all keys in a tight loop, so that the misses overlap.
   */
  prefetch(keys: readonly string[]): void {
    const hashes = this.#expectedHashes;
    const ids = this.#guesses;
    const entries = this.#entries;
    const expected: string[] = [];
    let previous = this.#hash;
    for (let index = 0; index < Math.min(keys.length, PREFETCHED_RECORDS_MAX); index += 1) {
      const key = keys[index] as string;
      const hash = seededHash(keyWords(key), key.length, this.#seed);
      // A repeated key is still cached when its turn comes.
      if (hash === previous) continue;
      hashes[expected.length] = previous = hash;
      expected.push(key);
    }
    const count = expected.length;
    // This loop has no branch that depends on the loaded data.
    for (let index = 0; index < count; index += 1)
      ids[index] = entries[homeOf(entries, hashes[index] as number)] as number;
    for (let index = 0; index < count; index += 1) {
      const hash = hashes[index] as number;
      let at = homeOf(entries, hash);
      while (entries[at + 1] !== EMPTY && entries[at] !== hash) at = after(entries, at);
      ids[index] = (entries[at + 1] as number) - 1;
    }
    this.#heap.prefetch(ids, count);
    this.#expectedKeys = expected;
    this.#expected = 0;
  }

  /** Returns the id of the key's record, or −1 if there is none. */
  find(key: string): number {
    if (key !== this.#key) return this.#lookUp(this.#select(key));
    return this.#id === UNKNOWN ? this.#lookUp(keyWords(key)) : this.#id;
  }

  #lookUp(words: Int32Array): number {
    const id = this.#search(this.#entries, words);
    this.#id = id !== GONE || this.#before === undefined ? id : this.#search(this.#before, words);
    return this.#id;
  }

  /** The key must not be in the index yet. */
  add(id: number, hash: number): void {
    this.#id = UNKNOWN;
    this.#moveSome();
    this.#insert(id, hash);
    this.#size += 1;
    if (this.#used > (this.#entries.length / 2) * FULL) this.#replace();
  }

  /** Faster than adding them one by one. See `prefetch`. */
  addAll(ids: readonly number[], hashes: readonly number[]): void {
    const entries = this.#entries;
    let read = 0;
    for (const hash of hashes) read ^= entries[homeOf(entries, hash)] as number;
    keepRead(read);
    for (let index = 0; index < ids.length; index += 1)
      this.add(ids[index] as number, hashes[index] as number);
  }

  /** The record must be in the index. */
  remove(id: number, hash: number): void {
    this.#id = UNKNOWN;
    const end = this.#end(this.#entries, id, hash);
    if (end === EMPTY) this.#used -= 1;
    else if (end === undefined && this.#before !== undefined) this.#end(this.#before, id, hash);
    this.#size -= 1;
    this.#hasRemoved = true;
    this.#moveSome();
    this.#shrinkIfSparse();
  }

  /**
   * Rehashes some entries, and returns true if more remain. Reads and overwrites do not rehash, so without
   * this they could search two tables forever.
   */
  tidy(): boolean {
    this.#moveSome(MOVED_PER_TIDY);
    this.#shrinkIfSparse();
    return this.#before !== undefined;
  }

  #search(entries: Int32Array, words: Int32Array): number {
    const hash = this.#hash;
    for (let at = homeOf(entries, hash); ; at = after(entries, at)) {
      const id = entries[at + 1] as number;
      if (id === EMPTY) return GONE;
      if (id !== GONE && entries[at] === hash && this.#heap.hasKey(id - 1, words, this.#key.length))
        return id - 1;
    }
  }

  /** Removes an entry and returns the slot's new content, or undefined if the entry is in the other table. */
  #end(entries: Int32Array, id: number, hash: number): number | undefined {
    for (let at = homeOf(entries, hash); ; at = after(entries, at)) {
      const found = entries[at + 1] as number;
      if (found === EMPTY) return undefined;
      if (found !== id + 1) continue;
      // The last slot of a probe sequence needs no tombstone.
      const left = entries[after(entries, at) + 1] === EMPTY ? EMPTY : GONE;
      entries[at + 1] = left;
      return left;
    }
  }

  #insert(id: number, hash: number): void {
    const entries = this.#entries;
    let at = homeOf(entries, hash);
    while ((entries[at + 1] as number) > EMPTY) at = after(entries, at);
    if (entries[at + 1] === EMPTY) this.#used += 1;
    entries[at] = hash;
    entries[at + 1] = id + 1;
  }

  #isSparse(): boolean {
    const places = this.#entries.length / 2;
    return this.#size < places * SPARSE && places > PLACES_MIN;
  }

  #shrinkIfSparse(): void {
    if (this.#hasRemoved && this.#before === undefined && this.#isSparse()) this.#replace();
  }

  #replace(): void {
    assert(
      this.#before === undefined,
      'indexes-agree: a table is not full before it has taken over all keys',
    );
    this.#before = this.#entries;
    this.#moved = 0;
    // Each change during rehashing may add a key. This matters if far more keys were reserved than added.
    const addedMax = Math.ceil(this.#before.length / 2 / MOVED_PER_CHANGE);
    const share = this.#hasRemoved ? FITTED : GROWN;
    this.#entries = entriesFor(Math.max(this.#size / share, (this.#size + addedMax) / FULL));
    this.#used = 0;
    this.#hasRemoved &&= this.#isSparse();
  }

  #moveSome(places = MOVED_PER_CHANGE): void {
    const before = this.#before;
    if (before === undefined) return;
    const end = Math.min(before.length, this.#moved + places * 2);
    for (; this.#moved < end; this.#moved += 2) {
      const id = before[this.#moved + 1] as number;
      if (id <= EMPTY) continue;
      this.#insert(id - 1, before[this.#moved] as number);
      before[this.#moved + 1] = GONE;
    }
    if (this.#moved === before.length) this.#before = undefined;
  }
}

function entriesFor(placesMin: number): Int32Array<ArrayBuffer> {
  return new Int32Array(Math.max(PLACES_MIN, Math.ceil(placesMin)) * 2);
}

/** Returns the first slot to probe. It increases with the hash, so rehashed entries stay evenly spread. */
function homeOf(entries: Int32Array, hash: number): number {
  return ((hash >>> 1) * (entries.length * 2 ** -32)) << 1;
}

function after(entries: Int32Array, at: number): number {
  return at + 2 === entries.length ? 0 : at + 2;
}

/**
 * HalfSipHash-1-3 of a key. A client that does not know the seed cannot choose keys that collide. The hash is
 * not part of the replicated state: each process has its own seed.
 */
function seededHash(words: Int32Array, length: number, seed: number): number {
  let v0 = seed | 0;
  let v1 = ~seed;
  let v2 = 0x6c796765 ^ seed;
  let v3 = 0x74656462 ^ ~seed;
  const whole = length >>> 2;
  for (let index = 0; index <= whole + 3; index += 1) {
    let word = 0;
    if (index < whole) word = words[index] as number;
    else if (index === whole) word = (words[index] as number) ^ (length << 24);
    else if (index === whole + 1) v2 ^= 0xff;
    v3 ^= word;
    v0 = (v0 + v1) | 0;
    v1 = ((v1 << 5) | (v1 >>> 27)) ^ v0;
    v0 = (v0 << 16) | (v0 >>> 16);
    v2 = (v2 + v3) | 0;
    v3 = ((v3 << 8) | (v3 >>> 24)) ^ v2;
    v0 = (v0 + v3) | 0;
    v3 = ((v3 << 7) | (v3 >>> 25)) ^ v0;
    v2 = (v2 + v1) | 0;
    v1 = ((v1 << 13) | (v1 >>> 19)) ^ v2;
    v2 = (v2 << 16) | (v2 >>> 16);
    v0 ^= word;
  }
  return v1 ^ v3;
}
