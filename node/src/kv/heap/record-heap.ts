/**
 * Stores the records as bytes outside the JavaScript heap, so that V8's garbage collector has nothing to
 * mark, however many there are.
 *
 * Each record has an id, which `RecordAddresses` maps to its address. Records are appended to the newest
 * slab, as in a log. A record that is deleted or outgrows its space leaves a gap, which a record of the same
 * size may reuse. When gaps exceed a twelfth of the heap, the slab with the most gap space is compacted: each
 * change moves a few of its records to the newest slab, and the empty slab is released. Memory is thus reused
 * for any mix of sizes, there are no long pauses, and a shrinking store returns its memory.
 *
 * A growing value keeps spare capacity, called room. While the heap exceeds `budgetBytes`, room counts as gap
 * space, and compaction removes most of it.
 */
import assert from 'node:assert/strict';
import { CACHE_LINE_BYTES, CACHE_LINE_WORDS, keepRead } from './cache-lines.ts';
import { KeyRecord } from './key-record.ts';
import { TAIL_MASKS } from './key-words.ts';
import { RecentGaps } from './recent-gaps.ts';
import { RecordAddresses } from './record-addresses.ts';
import { STORED_TYPES, type StoredType } from './value-type.ts';

/** Everything is aligned to units of 8 bytes. */
const UNIT_SHIFT = 3;
const UNIT = 1 << UNIT_SHIFT;

/** The offsets of the doubles at the start of a record's header, in units. */
const CREATE_REVISION = 0;
const MODIFY_REVISION = 1;
const VERSION = 2;
const EXPIRES_AT = 3;
const CREATE_SEQUENCE = 4;
/** The offsets of the header's integers, in half units. The key and the value follow the header. */
const ID = 10;
/** The highest bits hold the type, and the others the position in the expiry heap plus 1. */
const TYPE_AND_DUE = 11;
const KEY_BYTES = 12;
const VALUE_BYTES = 13;
/** The total size of the record, in units. */
const UNITS = 14;
const HASH = 15;
const TYPE_SHIFT = 28;
const DUE_MASK = (1 << TYPE_SHIFT) - 1;
const HEADER_UNITS = 8;
const HEADER_BYTES = HEADER_UNITS * UNIT;

/**
 * In a small store, a slab is an eighth of the heap, within these bounds. The upper bound is 1.5 MiB, the
 * size at which the C library starts to map allocations directly (see `bin/replica-runtime.mjs`).
 */
const SLAB_UNITS_MIN = 1024;
const SLAB_UNITS_MAX = 196_608;
const SLAB_SHARE = 8;
/**
 * The data size does not count the unused end of the newest slab. A slab is therefore only 1/64 of the heap,
 * provided that it holds 64 records of the size of its first one.
 */
const SMALL_SLAB_SHARE = 64;
/**
 * Once the heap has reached this size (768 MiB), new slabs are large. The spare slab and the slab that is
 * being compacted are then small relative to the heap.
 */
const LARGE_FROM_UNITS = 96 * 1024 * 1024;
/**
 * A large slab has 33 MiB. The C library maps allocations above 32 MiB directly and unmaps them when they are
 * freed, whereas it may keep smaller ones forever. Only the written part of a slab uses memory.
 */
const LARGE_SLAB_UNITS = 33 * 131_072;
/** A record larger than 1/16 of a slab gets its own slab, so little is wasted at the end of shared slabs. */
const OWN_SLAB_SHARE = 16;
/** A record larger than 64 KiB always gets its own slab, because moving it would be slow. */
const OWN_SLAB_UNITS = 8192;
/**
 * While long strings are overwritten, empty slabs are kept for reuse up to 1/16 of the heap and 4 MiB. A new
 * slab costs a page fault for each 4 KiB and brings the next full garbage collection closer, which takes more
 * time than filling it. A large heap always keeps one large slab.
 */
const SPARE_SHARE = 16;
const SPARE_UNITS_MAX = 4 * 131_072;

/** Compaction starts when gaps exceed 1/12 of the heap. */
const GAPS_SHARE = 12;
/**
 * Over the budget, gaps and room may take 1/24 of the heap. Below that share, compaction becomes increasingly
 * expensive.
 */
const WASTE_SHARE = 24;
/** A growing value gets 1/16 of its size as room. */
const ROOM_SHARE = 16;
/** A key's value keeps 1/32 as room even over the budget, or every short `APPEND` would move all of it. */
const KEPT_ROOM_SHARE = 32;
/**
 * A shrinking value moves when its allocation exceeds a new one by this factor, because the data size does
 * not count that room.
 */
const SHRUNK_SHARE = 1.125;
/** Each changed unit pays for moving this many units, so compaction outpaces the creation of gaps. */
const MOVED_PER_CHANGE = WASTE_SHARE;
/**
 * One step moves at most 512 KiB, in a few tenths of a millisecond. Longer values have their own slabs and
 * leave no gaps.
 */
const MOVED_UNITS_MAX = 65_536;

/** Covers a header, a key and a short value. The CPU prefetches longer records by itself. */
const PREFETCHED_LINES = 6;
const PREFETCHED_WORDS = PREFETCHED_LINES * CACHE_LINE_WORDS;

/** With more records, the prefetched ones would evict each other from the CPU cache. */
export const PREFETCHED_RECORDS_MAX = 512;
const PREFETCHED_ADDRESSES = new Int32Array(2 * PREFETCHED_RECORDS_MAX);

const NONE = -1;

class Slab {
  readonly memory: ArrayBuffer;
  readonly bytes: Buffer;
  readonly view: DataView;
  readonly numbers: Float64Array;
  readonly words: Int32Array;
  readonly units: number;
  /** Whether the slab was allocated for a single record. */
  readonly isOwn: boolean;
  /** See `Gap`. */
  serial = 0;
  /** The unit at which the next record is written. */
  end = 0;
  /** The units that live records occupy. */
  live = 0;
  /** The part of `live` that can be trimmed (see `roomOf`). It is not counted in a single-record slab. */
  room = 0;

  constructor(units: number, isOwn: boolean) {
    const memory = new ArrayBuffer(units * UNIT);
    this.memory = memory;
    this.bytes = Buffer.from(memory);
    this.view = new DataView(memory);
    this.numbers = new Float64Array(memory);
    this.words = new Int32Array(memory);
    this.units = units;
    this.isOwn = isOwn;
  }

  /** Copying from this view takes half as long as `Buffer.copy` or `subarray`. */
  range(start: number, length: number): Uint8Array {
    return new Uint8Array(this.memory, start, length);
  }
}

export class RecordHeap {
  /** The target for the maximum memory of the records. */
  budgetBytes = Number.POSITIVE_INFINITY;
  /** Gaps, room and empty slabs may take this much memory, however small the heap is. */
  slackBytes = 0;
  #slabs: (Slab | undefined)[] = [];
  readonly #freeSlabs: number[] = [];
  #newest = NONE;
  /** The value of `#taken` when the newest slab was created, which determined that slab's size. */
  #takenAtNewest = 0;
  #serial = 0;
  readonly #gaps = new RecentGaps();
  readonly #addresses = new RecordAddresses();
  /** Totals in units: the written part of all slabs, the live records within it, and their room. */
  #taken = 0;
  #live = 0;
  #room = 0;
  /** Empty slabs, oldest first, so that a store with changing values does not allocate one each time. */
  readonly #spares: Slab[] = [];
  #spareUnits = 0;
  /** Set by `expectTurnover`, and cleared when more slabs are emptied than filled. */
  #expectsTurnover = false;
  /** The slab that is being compacted, and the unit that compaction has reached. */
  #emptying = NONE;
  #emptiedTo = 0;
  /** Whether the current compaction trims the room of the records that it moves. */
  #trims = false;
  /** The record that was looked up or placed last, and its address. A command uses it many times in a row. */
  #id = NONE;
  #slab = 0;
  #unit = 0;
  /** The number of records. */
  #count = 0;
  /** See `locate`. */
  start = 0;
  end = 0;

  /** The number of records, including pages. */
  get count(): number {
    return this.#count;
  }

  /** The total memory allocated for records. */
  get capacityBytes(): number {
    return (this.#taken + this.#spareUnits) * UNIT;
  }

  /** The additional memory of the table that maps ids to addresses. */
  get addressBytes(): number {
    return this.#addresses.bytes;
  }

  /** Allocates a record. The caller writes its value with `setValue` or through `locate`. */
  allocate(
    key: string,
    valueBytes: number,
    hash: number,
    createRevision: number,
    modifyRevision: number,
    version: number,
    expiresAtMs: number,
    createSequence: number,
  ): number {
    const id = this.#addresses.take();
    this.#count += 1;
    const units = unitsFor(key.length + valueBytes);
    const slab = key === '' ? this.#reserve(id, units) : this.#reserveGap(id, units);
    const unit = this.#unit;
    slab.numbers[unit + CREATE_REVISION] = createRevision;
    slab.numbers[unit + MODIFY_REVISION] = modifyRevision;
    slab.numbers[unit + VERSION] = version;
    slab.numbers[unit + EXPIRES_AT] = expiresAtMs;
    slab.numbers[unit + CREATE_SEQUENCE] = createSequence;
    const word = unit * 2;
    slab.words[word + TYPE_AND_DUE] = 0;
    slab.words[word + KEY_BYTES] = key.length;
    slab.words[word + VALUE_BYTES] = valueBytes;
    slab.words[word + HASH] = hash;
    if (key !== '') slab.bytes.latin1Write(key, unit * UNIT + HEADER_BYTES, key.length);
    this.#moveSome(units);
    return id;
  }

  /** A record without a key. Its value can grow to `roomBytes` without being moved. */
  addPage(value: string, revision: number, roomBytes = value.length): number {
    const id = this.allocate('', Math.max(roomBytes, value.length), 0, revision, revision, 1, 0, 0);
    const slab = this.#slabOf(id);
    this.#setValueBytes(slab, value.length);
    slab.bytes.latin1Write(value, this.#unit * UNIT + HEADER_BYTES, value.length);
    return id;
  }

  /** A page of `bytes` bytes that begins with `parts`. The caller writes the rest through `locate`. */
  addLongPage(parts: readonly string[], bytes: number, revision: number): number {
    const id = this.allocate('', bytes, 0, revision, revision, 1, 0, 0);
    const target = this.locate(id);
    let at = this.start;
    for (const part of parts) if (part !== '') at += target.latin1Write(part, at, part.length);
    return id;
  }

  /** Removes a record and frees its id for reuse. Later changes or `tidy` reclaim the gap. */
  remove(id: number): void {
    const number = this.#addresses.slabOf(id);
    const { unit } = this.#addresses;
    const { words, serial } = this.#slabs[number] as Slab;
    if (words[unit * 2 + KEY_BYTES] !== 0)
      this.#gaps.add(words[unit * 2 + UNITS] as number, { slab: number, serial, unit });
    this.#release(number, unit);
    this.#addresses.free(id);
    this.#count -= 1;
    this.#id = NONE;
  }

  /** Announces that whole slabs are being filled and emptied, so that some empty ones are worth keeping. */
  expectTurnover(): void {
    this.#expectsTurnover = true;
  }

  /** Runs one step of compaction, which moves at most 512 KiB. Returns true if work remains. */
  tidy(): boolean {
    this.#moveSome(MOVED_UNITS_MAX);
    return this.#emptying !== NONE || this.#chooseSlab();
  }

  /** Reads the current record. Pass `key` if it is already known. */
  read(id: number, key = this.keyOf(id)): KeyRecord<StoredType> {
    const slab = this.#slabOf(id);
    const unit = this.#unit;
    const { numbers } = slab;
    return new KeyRecord(
      this,
      id,
      key,
      STORED_TYPES[(slab.words[unit * 2 + TYPE_AND_DUE] as number) >>> TYPE_SHIFT] as StoredType,
      slab.words[unit * 2 + VALUE_BYTES] as number,
      numbers[unit + CREATE_REVISION] as number,
      numbers[unit + MODIFY_REVISION] as number,
      numbers[unit + VERSION] as number,
      numbers[unit + EXPIRES_AT] as number,
      numbers[unit + CREATE_SEQUENCE] as number,
    );
  }

  /**
   * Reads the addresses of records, then their first bytes: see `KeyIndex.prefetch`. Negative ids are
   * skipped, and so are those after the first `PREFETCHED_RECORDS_MAX`.
   */
  prefetch(ids: Int32Array, count: number): void {
    const addresses = PREFETCHED_ADDRESSES;
    const end = this.#addresses.resolveAll(ids, Math.min(count, PREFETCHED_RECORDS_MAX), addresses);
    const slabs = this.#slabs;
    const typicalWords = Math.min(PREFETCHED_WORDS, Math.ceil((2 * this.#live) / (this.#count + 1))) | 0;
    const step = (typicalWords / PREFETCHED_LINES) | 0;
    let read = 0;
    for (let at = 0; at < end; at += 2) {
      const { words } = slabs[addresses[at] as number] as Slab;
      const first = (addresses[at + 1] as number) * 2;
      if (first + PREFETCHED_LINES * step >= words.length) continue;
      // Without an inner loop, the processor overlaps the cache misses of more records.
      read ^=
        (words[first] as number) ^
        (words[first + step] as number) ^
        (words[first + 2 * step] as number) ^
        (words[first + 3 * step] as number) ^
        (words[first + 4 * step] as number) ^
        (words[first + 5 * step] as number) ^
        (words[first + 6 * step] as number);
    }
    keepRead(read);
  }

  /** Prefetches a value of `parts` parts, each of which gives the start of the next. */
  prefetchParts(id: number, parts: number): void {
    const bytes = this.locate(id);
    const { start, end } = this;
    const step = Math.max(CACHE_LINE_BYTES, ((end - start) / parts) | 0);
    let read = 0;
    for (let at = start; at < end; at += step) read ^= bytes[at] as number;
    keepRead(read);
  }

  keyOf(id: number): string {
    const slab = this.#slabOf(id);
    const start = this.#unit * UNIT + HEADER_BYTES;
    return slab.bytes.latin1Slice(start, start + (slab.words[this.#unit * 2 + KEY_BYTES] as number));
  }

  /** Returns four bytes of the key from `position` as a big-endian word, padded with zeros. */
  keyWordOf(id: number, position: number): number {
    const slab = this.#slabOf(id);
    const start = this.#unit * UNIT + HEADER_BYTES;
    const end = start + (slab.words[this.#unit * 2 + KEY_BYTES] as number);
    let word = 0;
    for (let at = start + position; at < start + position + 4; at += 1) {
      word = (word << 8) | (at < end ? (slab.bytes[at] as number) : 0);
    }
    return word;
  }

  valueOf(id: number): string {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2;
    const start = this.#unit * UNIT + HEADER_BYTES + (slab.words[word + KEY_BYTES] as number);
    return slab.bytes.latin1Slice(start, start + (slab.words[word + VALUE_BYTES] as number));
  }

  /** Returns part of the value. Both positions must be within it. */
  partOf(id: number, start: number, end: number): string {
    const slab = this.#slabOf(id);
    const base = this.#unit * UNIT + HEADER_BYTES + (slab.words[this.#unit * 2 + KEY_BYTES] as number);
    return slab.bytes.latin1Slice(base + start, base + end);
  }

  /** Returns a view of the value, which is valid until the next change. */
  valueViewOf(id: number): Uint8Array {
    return this.#locate(id).range(this.start, this.end - this.start);
  }

  /** Writes the value into `target`, from `position` on. */
  copyValue(id: number, target: Buffer, position: number): void {
    target.set(this.valueViewOf(id), position);
  }

  keyBytesOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.words[this.#unit * 2 + KEY_BYTES] as number;
  }

  valueBytesOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.words[this.#unit * 2 + VALUE_BYTES] as number;
  }

  hashOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.words[this.#unit * 2 + HASH] as number;
  }

  modifyRevisionOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.numbers[this.#unit + MODIFY_REVISION] as number;
  }

  versionOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.numbers[this.#unit + VERSION] as number;
  }

  createSequenceOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.numbers[this.#unit + CREATE_SEQUENCE] as number;
  }

  expiresAtMsOf(id: number): number {
    const slab = this.#slabOf(id);
    return slab.numbers[this.#unit + EXPIRES_AT] as number;
  }

  /** Returns the record's position in the expiry heap, or −1 if it is not there. */
  duePositionOf(id: number): number {
    const slab = this.#slabOf(id);
    return ((slab.words[this.#unit * 2 + TYPE_AND_DUE] as number) & DUE_MASK) - 1;
  }

  setDuePosition(id: number, position: number): void {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2 + TYPE_AND_DUE;
    slab.words[word] = ((slab.words[word] as number) & ~DUE_MASK) | (position + 1);
  }

  typeOf(id: number): StoredType {
    const slab = this.#slabOf(id);
    return STORED_TYPES[(slab.words[this.#unit * 2 + TYPE_AND_DUE] as number) >>> TYPE_SHIFT] as StoredType;
  }

  /** Sets the type, which is `string` in a new record. */
  setType(id: number, type: StoredType): void {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2 + TYPE_AND_DUE;
    slab.words[word] = ((slab.words[word] as number) & DUE_MASK) | (STORED_TYPES.indexOf(type) << TYPE_SHIFT);
  }

  setExpiresAtMs(id: number, expiresAtMs: number): void {
    const slab = this.#slabOf(id);
    slab.numbers[this.#unit + EXPIRES_AT] = expiresAtMs;
  }

  /** Records a change to the record. */
  touch(id: number, revision: number): void {
    const slab = this.#slabOf(id);
    slab.numbers[this.#unit + MODIFY_REVISION] = revision;
    slab.numbers[this.#unit + VERSION] = (slab.numbers[this.#unit + VERSION] as number) + 1;
  }

  /** Returns false if the ID has been freed or reused for another record. */
  isSame(id: number, createSequence: number, modifyRevision: number): boolean {
    if (id !== this.#id) this.#lookUp(id);
    if (this.#slab === NONE) return false;
    const slab = this.#slabOf(id);
    return (
      slab.numbers[this.#unit + CREATE_SEQUENCE] === createSequence &&
      slab.numbers[this.#unit + MODIFY_REVISION] === modifyRevision
    );
  }

  /**
   * Returns a negative number, 0 or a positive number if the record's key is less than, equal to or greater
   * than `key`.
   */
  compareKey(id: number, key: string): number {
    const slab = this.#slabOf(id);
    const start = this.#unit * UNIT + HEADER_BYTES;
    const length = slab.words[this.#unit * 2 + KEY_BYTES] as number;
    const end = Math.min(length, key.length);
    for (let index = 0; index < end; index += 1) {
      const difference = (slab.bytes[start + index] as number) - key.charCodeAt(index);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  /** Like `compareKey`, but compares with the key of another record. */
  compareKeys(id: number, otherId: number): number {
    const other = this.#slabOf(otherId);
    const otherUnit = this.#unit;
    const otherLength = other.words[otherUnit * 2 + KEY_BYTES] as number;
    const { bytes, words } = this.#slabOf(id);
    const length = words[this.#unit * 2 + KEY_BYTES] as number;
    const end = HEADER_BYTES + Math.min(length, otherLength);
    for (let at = HEADER_BYTES; at < end; at += 1) {
      const difference =
        (bytes[this.#unit * UNIT + at] as number) - (other.bytes[otherUnit * UNIT + at] as number);
      if (difference !== 0) return difference;
    }
    return length - otherLength;
  }

  /** `key` holds the `keyWords` of a key of this length. */
  hasKey(id: number, key: Int32Array, length: number): boolean {
    const { words } = this.#slabOf(id);
    if (words[this.#unit * 2 + KEY_BYTES] !== length) return false;
    const start = (this.#unit + HEADER_UNITS) * 2;
    const whole = length >>> 2;
    for (let index = 0; index < whole; index += 1) if (words[start + index] !== key[index]) return false;
    const mask = TAIL_MASKS[length & 3] as number;
    return mask === 0 || ((words[start + whole] as number) & mask) === key[whole];
  }

  setValue(id: number, value: string): void {
    const slab = this.#slabOf(id);
    const keyBytes = slab.words[this.#unit * 2 + KEY_BYTES] as number;
    const units = unitsFor(keyBytes + value.length);
    const room = slab.words[this.#unit * 2 + UNITS] as number;
    const fits = units <= room && (room - units) * GAPS_SHARE <= room;
    const target = fits ? slab : this.#resize(id, slab, units, keyBytes);
    const unit = this.#unit;
    this.#setValueBytes(target, value.length);
    target.bytes.latin1Write(value, unit * UNIT + HEADER_BYTES + keyBytes, value.length);
    if (!fits) this.#moveSome(units);
  }

  /** Appends to the value. If the record has to move, it gets room for later appends. */
  append(id: number, tail: string): void {
    const slab = this.#slabOf(id);
    const keyBytes = slab.words[this.#unit * 2 + KEY_BYTES] as number;
    const valueBytes = slab.words[this.#unit * 2 + VALUE_BYTES] as number;
    const units = unitsFor(keyBytes + valueBytes + tail.length);
    const fits = units <= (slab.words[this.#unit * 2 + UNITS] as number);
    const room = units + Math.floor((units - HEADER_UNITS) / ROOM_SHARE);
    const target = fits ? slab : this.#resize(id, slab, room, keyBytes + valueBytes);
    const unit = this.#unit;
    this.#setValueBytes(target, valueBytes + tail.length);
    target.bytes.latin1Write(tail, unit * UNIT + HEADER_BYTES + keyBytes + valueBytes, tail.length);
    if (!fits) this.#moveSome(room);
  }

  /** Replaces `removed` bytes of the value, starting at `position`, with `inserted`. */
  splice(id: number, position: number, removed: number, inserted: string): void {
    let slab = this.#slabOf(id);
    const keyBytes = slab.words[this.#unit * 2 + KEY_BYTES] as number;
    const valueBytes = slab.words[this.#unit * 2 + VALUE_BYTES] as number;
    const bytes = valueBytes - removed + inserted.length;
    const units = unitsFor(keyBytes + bytes);
    const room = slab.words[this.#unit * 2 + UNITS] as number;
    const grown = withRoom(units);
    if (units > room) slab = this.#resize(id, slab, grown, keyBytes + valueBytes);
    const start = this.#unit * UNIT + HEADER_BYTES + keyBytes;
    if (removed !== inserted.length && position + removed < valueBytes) {
      slab.bytes.copyWithin(
        start + position + inserted.length,
        start + position + removed,
        start + valueBytes,
      );
    }
    if (inserted !== '') slab.bytes.latin1Write(inserted, start + position, inserted.length);
    this.#setValueBytes(slab, bytes);
    const isRoomy = removed > inserted.length && grown * SHRUNK_SHARE < room;
    if (isRoomy) this.#resize(id, slab, grown, keyBytes + bytes);
    if (isRoomy || units > room) this.#moveSome(grown);
  }

  /**
   * Returns the buffer that holds the value, and sets `start` and `end`. All are valid until the next change.
   */
  locate(id: number): Buffer {
    return this.#locate(id).bytes;
  }

  /** Like `locate`, but for callers that read words. */
  locateWords(id: number): DataView {
    return this.#locate(id).view;
  }

  #locate(id: number): Slab {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2;
    this.start = this.#unit * UNIT + HEADER_BYTES + (slab.words[word + KEY_BYTES] as number);
    this.end = this.start + (slab.words[word + VALUE_BYTES] as number);
    return slab;
  }

  /** Copies a record under a new id, which is in no index. */
  copy(id: number): number {
    const slab = this.#slabOf(id);
    const from = this.#unit;
    const units = slab.words[from * 2 + UNITS] as number;
    const copied = this.#addresses.take();
    this.#count += 1;
    this.#fill(this.#reserve(copied, units), slab, from, units * UNIT);
    this.#moveSome(units);
    return copied;
  }

  /** Sets `#unit`, too. */
  #slabOf(id: number): Slab {
    if (id !== this.#id) this.#lookUp(id);
    return this.#slabs[this.#slab] as Slab;
  }

  #lookUp(id: number): void {
    this.#id = id;
    this.#slab = this.#addresses.slabOf(id);
    this.#unit = this.#addresses.unit;
  }

  /** Allocates space for a record and stores its new address. Also sets `#unit`. */
  #reserve(id: number, units: number): Slab {
    let number = this.#newest;
    let slab = this.#slabs[number];
    if (slab === undefined || slab.end + units > slab.units || units > OWN_SLAB_UNITS) {
      const usual =
        this.#taken >= LARGE_FROM_UNITS
          ? LARGE_SLAB_UNITS
          : Math.min(SLAB_UNITS_MAX, Math.max(SLAB_UNITS_MIN, Math.floor(this.#taken / SLAB_SHARE)));
      const isOwn = units > OWN_SLAB_UNITS || units * OWN_SLAB_SHARE > usual;
      const enough = Math.max(
        SLAB_UNITS_MIN,
        Math.floor(this.#taken / SMALL_SLAB_SHARE),
        units * SMALL_SLAB_SHARE,
      );
      const shared = usual === LARGE_SLAB_UNITS ? usual : Math.min(usual, enough);
      number = this.#addSlab(isOwn ? units : shared, isOwn);
      slab = this.#slabs[number] as Slab;
      if (!isOwn) this.#changeNewest(number);
    }
    slab.end += units;
    this.#taken += units;
    return this.#occupy(id, units, number, slab.end - units);
  }

  /** Like `#reserve`, but reuses a known gap of that size. */
  #reserveGap(id: number, units: number): Slab {
    const gap = this.#gaps.take(units);
    if (gap === undefined || gap.slab === this.#emptying || this.#slabs[gap.slab]?.serial !== gap.serial)
      return this.#reserve(id, units);
    return this.#occupy(id, units, gap.slab, gap.unit);
  }

  #occupy(id: number, units: number, number: number, unit: number): Slab {
    const slab = this.#slabs[number] as Slab;
    slab.live += units;
    this.#live += units;
    slab.words[unit * 2 + ID] = id;
    slab.words[unit * 2 + UNITS] = units;
    this.#addresses.set(id, number, unit);
    this.#id = id;
    this.#slab = number;
    this.#unit = unit;
    return slab;
  }

  /** Moves a record's header and `contentBytes` to a new allocation of `units`. Also sets `#unit`. */
  #resize(id: number, slab: Slab, units: number, contentBytes: number): Slab {
    const from = this.#unit;
    const number = this.#addresses.slabOf(id);
    const unitsBefore = slab.words[from * 2 + UNITS] as number;
    const target = this.#reserveGap(id, units);
    this.#fill(target, slab, from, HEADER_BYTES + contentBytes);
    this.#gaps.add(unitsBefore, { slab: number, serial: slab.serial, unit: from });
    this.#release(number, from);
    return target;
  }

  /**
   * Copies the first bytes of a record into the latest allocation, preserving that allocation's id and size.
   */
  #fill(target: Slab, source: Slab, from: number, bytes: number): void {
    const word = this.#unit * 2;
    const id = target.words[word + ID] as number;
    const units = target.words[word + UNITS] as number;
    target.bytes.set(source.range(from * UNIT, bytes), this.#unit * UNIT);
    target.words[word + ID] = id;
    target.words[word + UNITS] = units;
    this.#addRoom(target, roomOf(target, this.#unit));
  }

  /** Sets the value length of the record at `#unit`. */
  #setValueBytes(slab: Slab, bytes: number): void {
    if (slab.words[this.#unit * 2 + VALUE_BYTES] === bytes) return;
    const before = roomOf(slab, this.#unit);
    slab.words[this.#unit * 2 + VALUE_BYTES] = bytes;
    this.#addRoom(slab, roomOf(slab, this.#unit) - before);
  }

  #addRoom(slab: Slab, units: number): void {
    if (slab.isOwn) return;
    slab.room += units;
    this.#room += units;
  }

  #addSlab(units: number, isOwn: boolean): number {
    const number = this.#freeSlabs.pop() ?? this.#slabs.length;
    const slab = (isOwn ? undefined : this.#takeSpare(units)) ?? new Slab(units, isOwn);
    this.#serial += 1;
    slab.serial = this.#serial;
    this.#slabs[number] = slab;
    return number;
  }

  /** The wanted size follows the size of the heap, so a slab that is somewhat smaller or larger will do. */
  #takeSpare(units: number): Slab | undefined {
    const index = this.#spares.findIndex((spare) => spare.units >= units / 2 && spare.units <= units * 1.25);
    if (index < 0) return undefined;
    const [spare] = this.#spares.splice(index, 1) as [Slab];
    this.#spareUnits -= spare.units;
    return spare;
  }

  /** Keeps an empty slab if it can be reused, and gives up the spares that the heap no longer justifies. */
  #keepSpare(slab: Slab): void {
    if (!slab.isOwn && (this.#taken < LARGE_FROM_UNITS || slab.units === LARGE_SLAB_UNITS)) {
      this.#spares.push(slab);
      this.#spareUnits += slab.units;
    }
    const turnoverMax = this.#expectsTurnover ? Math.min(SPARE_UNITS_MAX, this.#taken / SPARE_SHARE) : 0;
    const smallMax = Math.max(turnoverMax, this.slackBytes / UNIT / SPARE_SHARE);
    const unitsMax = this.#taken >= LARGE_FROM_UNITS ? LARGE_SLAB_UNITS : smallMax;
    if (this.#spareUnits > unitsMax) this.#expectsTurnover = false;
    while (this.#spareUnits > unitsMax) this.#spareUnits -= (this.#spares.shift() as Slab).units;
  }

  #changeNewest(number: number): void {
    const before = this.#newest;
    this.#newest = number;
    this.#takenAtNewest = this.#taken;
    if (before !== NONE && this.#slabs[before]?.live === 0) this.#dropSlab(before);
  }

  /** Releases the space of the record that started at this unit of a slab. */
  #release(number: number, unit: number): void {
    const slab = this.#slabs[number] as Slab;
    const units = slab.words[unit * 2 + UNITS] as number;
    this.#addRoom(slab, 0 - roomOf(slab, unit));
    slab.live -= units;
    this.#live -= units;
    if (slab.live === 0 && number !== this.#newest) this.#dropSlab(number);
  }

  #dropSlab(number: number): void {
    const slab = this.#slabs[number] as Slab;
    assert(slab.room === 0, 'gaps-are-counted: a slab without records has no room behind them');
    this.#taken -= slab.end;
    slab.end = 0;
    this.#keepSpare(slab);
    this.#slabs[number] = undefined;
    this.#freeSlabs.push(number);
    if (this.#emptying === number) this.#emptying = NONE;
  }

  /** Runs compaction in proportion to the size of a change. */
  #moveSome(unitsChanged: number): void {
    let left = Math.min(MOVED_UNITS_MAX, unitsChanged * MOVED_PER_CHANGE);
    while (left > 0) {
      if (this.#emptying === NONE && !this.#chooseSlab()) return;
      const number = this.#emptying;
      const slab = this.#slabs[number] as Slab;
      assert(
        this.#emptiedTo < slab.end,
        'gaps-are-counted: a slab whose records have all moved is given back',
      );
      const from = this.#emptiedTo;
      const id = slab.words[from * 2 + ID] as number;
      const units = slab.words[from * 2 + UNITS] as number;
      this.#emptiedTo += units;
      left -= HEADER_UNITS;
      if (this.#addresses.slabOf(id) !== number || this.#addresses.unit !== from) continue;
      left -= units;
      const target = this.#reserve(id, this.#trims ? units - roomOf(slab, from) : units);
      this.#fill(target, slab, from, unitsNeeded(slab, from) * UNIT);
      this.#release(number, from);
    }
  }

  /** Chooses the slab with the most gap space for compaction, once the gaps exceed their limit. */
  #chooseSlab(): boolean {
    if ((this.#taken - this.#live + this.#room + this.#spareUnits) * UNIT < this.slackBytes) return false;
    const newest = this.#slabs[this.#newest];
    if (newest !== undefined && newest.units > SLAB_UNITS_MIN && this.#taken < this.#takenAtNewest / 2) {
      // The heap has shrunk so much that the unused end of the newest slab is too large.
      this.#emptying = this.#newest;
      this.#emptiedTo = 0;
      this.#trims = false;
      this.#changeNewest(NONE);
      return this.#emptying !== NONE || this.#chooseSlab();
    }
    // The newest slab is still being filled, so its gaps count only when they make up most of it.
    const isSparse = newest !== undefined && newest.end > newest.units / 2 && newest.live < newest.end / 2;
    const trims = this.#taken * UNIT > this.budgetBytes;
    const all = this.#taken - this.#live + (trims ? this.#room : 0);
    const gaps = newest === undefined || isSparse ? all : all - gapsIn(newest, trims);
    if (gaps <= this.#taken / (trims ? WASTE_SHARE : GAPS_SHARE)) return false;
    if (isSparse) this.#changeNewest(NONE);
    let largest = 0;
    for (let number = 0; number < this.#slabs.length; number += 1) {
      const slab = this.#slabs[number];
      if (slab === undefined || slab.isOwn || number === this.#newest) continue;
      if (gapsIn(slab, trims) <= largest) continue;
      largest = gapsIn(slab, trims);
      this.#emptying = number;
    }
    this.#trims = trims;
    this.#emptiedTo = 0;
    return this.#emptying !== NONE;
  }
}

function unitsFor(contentBytes: number): number {
  return HEADER_UNITS + ((contentBytes + UNIT - 1) >>> UNIT_SHIFT);
}

/** Adds about an eighth, rounding to one of eight sizes per power of two so that gaps can be reused. */
function withRoom(units: number): number {
  const shift = 28 - Math.clz32(units);
  return (((units + (units >>> 4)) >>> shift) + 1) << shift;
}

/** Returns the size of the record at `unit`, excluding its room. */
function unitsNeeded({ words }: Slab, unit: number): number {
  return unitsFor((words[unit * 2 + KEY_BYTES] as number) + (words[unit * 2 + VALUE_BYTES] as number));
}

/** The space that the record at that unit can release. */
function roomOf(slab: Slab, unit: number): number {
  const needed = unitsNeeded(slab, unit);
  const kept = slab.words[unit * 2 + KEY_BYTES] === 0 ? 0 : (needed / KEPT_ROOM_SHARE) | 0;
  return Math.max(0, (slab.words[unit * 2 + UNITS] as number) - needed - kept);
}

function gapsIn(slab: Slab, countsRoom: boolean): number {
  return slab.end - slab.live + (countsRoom ? slab.room : 0);
}
