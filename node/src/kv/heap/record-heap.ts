/**
 * Stores the records as bytes outside the JavaScript heap, so that V8's garbage collector has nothing to
 * mark, however many there are.
 *
 * `RecordSpace` allocates the records, and `slab.ts` has their layout. Any change may also move the values in
 * the oldest slabs to disk (`cold/`). They are then read from there.
 */
import { CACHE_LINE_BYTES, CACHE_LINE_WORDS, keepRead } from './cache-lines.ts';
import type { ColdTier } from './cold/cold-tier.ts';
import type { RunWriter } from './cold/run-writer.ts';
import { COLD, REVISION_BYTES } from './cold/run.ts';
import { Runs } from './cold/runs.ts';
import { KeyRecord } from './key-record.ts';
import { TAIL_MASKS } from './key-words.ts';
import { GAPS_SHARE, NONE, RecordSpace, SLAB_UNITS_MAX } from './record-space.ts';
import {
  CREATE_REVISION,
  CREATE_SEQUENCE,
  EXPIRES_AT,
  HASH,
  HEADER_BYTES,
  HEADER_UNITS,
  ID,
  idAt,
  KEY_BYTES,
  MODIFY_REVISION,
  PAGE_SEQUENCE,
  type Slab,
  STUB,
  STUB_BYTES,
  TYPE_AND_DUE,
  UNIT,
  UNITS,
  unitsFor,
  unitsNeeded,
  USED,
  VALUE_BYTES,
  valueStartAt,
  VERSION,
} from './slab.ts';
import { SEQUENCES_TAG, STORED_TYPES, type StoredType } from './value-type.ts';

const TYPE_SHIFT = 28;
const DUE_MASK = (1 << TYPE_SHIFT) - 1;

/** A growing value gets 1/16 of its size as room. */
const ROOM_SHARE = 16;
/**
 * A shrinking value moves when its allocation exceeds a new one by this factor, because the data size does
 * not count that room.
 */
const SHRUNK_SHARE = 1.125;

/** Covers a header, a key and a short value. The CPU prefetches longer records by itself. */
const PREFETCHED_LINES = 6;
const PREFETCHED_WORDS = PREFETCHED_LINES * CACHE_LINE_WORDS;

/** With more records, the prefetched ones would evict each other from the CPU cache. */
export const PREFETCHED_RECORDS_MAX = 512;
const PREFETCHED_ADDRESSES = new Int32Array(2 * PREFETCHED_RECORDS_MAX);

/** Beyond the end of any value. */
const ALL = 2 ** 31 - 1;

/** A key's value of up to this size stays in memory. It decides the quota: see `resident-size.ts`. */
export const RESIDENT_VALUE_BYTES_MAX = 48;
/** At most this many values return to memory between two turns. */
const WANTED_MAX = 256;

/** What a heap needs to keep values on disk. */
export interface ColdHost {
  readonly tier: ColdTier;
  /** Called before a change, once the heap has grown by a step. It may move any record of any heap. */
  makeRoom(grownBytes: number): void;
  noteReads(count: number): void;
}

export class RecordHeap extends RecordSpace {
  /** Set while all records are read in turn, which is no reason to keep any in memory. */
  isScanning = false;
  /** Undefined if all values stay in memory. */
  readonly runs: Runs | undefined;
  readonly #host: ColdHost | undefined;
  readonly #stepUnits: number;
  /** The cold values for which commands have waited. */
  readonly #wanted: number[] = [];
  /** The number of records. */
  #count = 0;
  /** See `locate`. */
  start = 0;
  end = 0;
  /** See `#find`. */
  #start = 0;
  #length = 0;
  /** See `isCold`. */
  place = 0;
  position = 0;

  constructor(host?: ColdHost) {
    super();
    this.#host = host;
    this.runs = host && new Runs(host.tier);
    this.#stepUnits = host === undefined ? SLAB_UNITS_MAX : host.tier.stepBytes / UNIT;
  }

  /** The number of records, including pages. */
  get count(): number {
    return this.#count;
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
    this.#beforeChange();
    const id = this.addresses.take();
    this.#count += 1;
    const units = unitsFor(key.length + valueBytes);
    const slab = key === '' ? this.reserve(id, units) : this.reserveGap(id, units);
    this.#writeHeader(
      slab,
      key.length,
      valueBytes,
      hash,
      createRevision,
      modifyRevision,
      version,
      expiresAtMs,
      createSequence,
    );
    if (key !== '') slab.bytes.latin1Write(key, this.foundUnit * UNIT + HEADER_BYTES, key.length);
    this.moveSome(units);
    return id;
  }

  #writeHeader(
    slab: Slab,
    keyBytes: number,
    valueBytes: number,
    hash: number,
    createRevision: number,
    modifyRevision: number,
    version: number,
    expiresAtMs: number,
    createSequence: number,
  ): void {
    const unit = this.foundUnit;
    slab.numbers[unit + CREATE_REVISION] = createRevision;
    slab.numbers[unit + MODIFY_REVISION] = modifyRevision;
    slab.numbers[unit + VERSION] = version;
    slab.numbers[unit + EXPIRES_AT] = expiresAtMs;
    slab.numbers[unit + CREATE_SEQUENCE] = createSequence;
    const word = unit * 2;
    slab.words[word + TYPE_AND_DUE] = 0;
    slab.words[word + KEY_BYTES] = keyBytes;
    slab.words[word + VALUE_BYTES] = valueBytes;
    slab.words[word + HASH] = hash;
  }

  /** A record without a key. Its value can grow to `roomBytes` without being moved. */
  addPage(value: string, revision: number, roomBytes = value.length): number {
    const id = this.allocate(
      '',
      Math.max(roomBytes, value.length),
      0,
      revision,
      revision,
      1,
      0,
      PAGE_SEQUENCE,
    );
    const slab = this.slabOf(id);
    this.setValueBytes(slab, value.length);
    slab.bytes.latin1Write(value, this.foundUnit * UNIT + HEADER_BYTES, value.length);
    return id;
  }

  /** A page of `bytes` bytes that begins with `parts`. The caller writes the rest through `locate`. */
  addLongPage(parts: readonly string[], bytes: number, revision: number): number {
    const id = this.allocate('', bytes, 0, revision, revision, 1, 0, PAGE_SEQUENCE);
    const target = this.locate(id);
    let at = this.start;
    for (const part of parts) if (part !== '') at += target.latin1Write(part, at, part.length);
    return id;
  }

  /** Removes a record and frees its id for reuse. Later changes or `tidy` reclaim the gap. */
  remove(id: number): void {
    if (this.isCold(id)) this.#runs().release(this.place, this.position);
    const number = this.foundSlab;
    const unit = this.foundUnit;
    if (number < COLD) {
      const { words, serial } = this.slabs[number] as Slab;
      if (words[unit * 2 + KEY_BYTES] !== 0)
        this.gaps.add(words[unit * 2 + UNITS] as number, { slab: number, serial, unit });
      this.release(number, unit);
    }
    this.addresses.free(id);
    this.#count -= 1;
    this.foundId = NONE;
  }

  /** Reads the current record. Pass `key` if it is already known. */
  read(id: number, key = this.keyOf(id)): KeyRecord<StoredType> {
    const slab = this.slabOf(id);
    const unit = this.foundUnit;
    const { numbers } = slab;
    const valueBytes = slab.words[unit * 2 + VALUE_BYTES] as number;
    return new KeyRecord(
      this,
      id,
      key,
      STORED_TYPES[(slab.words[unit * 2 + TYPE_AND_DUE] as number) >>> TYPE_SHIFT] as StoredType,
      valueBytes === STUB ? this.valueBytesOf(id) : valueBytes,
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
    const end = this.addresses.resolveAll(ids, Math.min(count, PREFETCHED_RECORDS_MAX), addresses);
    const slabs = this.slabs;
    const typicalWords = Math.min(PREFETCHED_WORDS, Math.ceil((2 * this.live) / (this.#count + 1))) | 0;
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
    const slab = this.slabOf(id);
    const start = this.foundUnit * UNIT + HEADER_BYTES;
    return slab.bytes.latin1Slice(start, start + (slab.words[this.foundUnit * 2 + KEY_BYTES] as number));
  }

  /** Returns four bytes of the key from `position` as a big-endian word, padded with zeros. */
  keyWordOf(id: number, position: number): number {
    const slab = this.slabOf(id);
    const start = this.foundUnit * UNIT + HEADER_BYTES;
    const end = start + (slab.words[this.foundUnit * 2 + KEY_BYTES] as number);
    let word = 0;
    for (let at = start + position; at < start + position + 4; at += 1) {
      word = (word << 8) | (at < end ? (slab.bytes[at] as number) : 0);
    }
    return word;
  }

  override valueOf(id: number): string {
    return this.#find(id, 0, ALL).bytes.latin1Slice(this.#start, this.#start + this.#length);
  }

  /** Returns part of the value. Both positions must be within it. */
  partOf(id: number, start: number, end: number): string {
    return this.#find(id, start, end).bytes.latin1Slice(this.#start + start, this.#start + end);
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
    const slab = this.slabOf(id);
    return slab.words[this.foundUnit * 2 + KEY_BYTES] as number;
  }

  /** It never reads the disk. */
  valueBytesOf(id: number): number {
    if (this.isCold(id)) return this.#coldLength();
    const slab = this.slabOf(id);
    return slab.words[this.foundUnit * 2 + VALUE_BYTES] as number;
  }

  hashOf(id: number): number {
    const slab = this.slabOf(id);
    return slab.words[this.foundUnit * 2 + HASH] as number;
  }

  modifyRevisionOf(id: number): number {
    if (this.#isColdPage(id)) return this.#findCold(id, 0, 0).view.getFloat64(this.#start - REVISION_BYTES);
    const slab = this.slabOf(id);
    return slab.numbers[this.foundUnit + MODIFY_REVISION] as number;
  }

  /** Whether the record has not changed after this revision. For a cold page, that rarely takes a read. */
  isUnchangedSince(id: number, revision: number): boolean {
    if (this.#isColdPage(id) && this.#runs().at(this.place).newestRevision <= revision) return true;
    return this.modifyRevisionOf(id) <= revision;
  }

  #isColdPage(id: number): boolean {
    if (id !== this.foundId) this.lookUp(id);
    return this.foundSlab >= COLD && this.isCold(id);
  }

  versionOf(id: number): number {
    const slab = this.slabOf(id);
    return slab.numbers[this.foundUnit + VERSION] as number;
  }

  createSequenceOf(id: number): number {
    const slab = this.slabOf(id);
    return slab.numbers[this.foundUnit + CREATE_SEQUENCE] as number;
  }

  expiresAtMsOf(id: number): number {
    const slab = this.slabOf(id);
    return slab.numbers[this.foundUnit + EXPIRES_AT] as number;
  }

  /** Returns the record's position in the expiry heap, or −1 if it is not there. */
  duePositionOf(id: number): number {
    const slab = this.slabOf(id);
    return ((slab.words[this.foundUnit * 2 + TYPE_AND_DUE] as number) & DUE_MASK) - 1;
  }

  setDuePosition(id: number, position: number): void {
    const slab = this.slabOf(id);
    const word = this.foundUnit * 2 + TYPE_AND_DUE;
    slab.words[word] = ((slab.words[word] as number) & ~DUE_MASK) | (position + 1);
  }

  typeOf(id: number): StoredType {
    const slab = this.slabOf(id);
    return STORED_TYPES[
      (slab.words[this.foundUnit * 2 + TYPE_AND_DUE] as number) >>> TYPE_SHIFT
    ] as StoredType;
  }

  /** Sets the type, which is `string` in a new record. */
  setType(id: number, type: StoredType): void {
    const slab = this.slabOf(id);
    const word = this.foundUnit * 2 + TYPE_AND_DUE;
    slab.words[word] = ((slab.words[word] as number) & DUE_MASK) | (STORED_TYPES.indexOf(type) << TYPE_SHIFT);
  }

  setExpiresAtMs(id: number, expiresAtMs: number): void {
    const slab = this.slabOf(id);
    slab.numbers[this.foundUnit + EXPIRES_AT] = expiresAtMs;
  }

  /** Records a change to the record. */
  touch(id: number, revision: number): void {
    const slab = this.#isColdPage(id) ? this.#thaw(id) : this.slabOf(id);
    slab.numbers[this.foundUnit + MODIFY_REVISION] = revision;
    slab.numbers[this.foundUnit + VERSION] = (slab.numbers[this.foundUnit + VERSION] as number) + 1;
  }

  /** Returns false if the ID has been freed or reused for another record. */
  isSame(id: number, createSequence: number, modifyRevision: number): boolean {
    if (id !== this.foundId) this.lookUp(id);
    if (this.foundSlab === NONE || this.foundSlab >= COLD) return false;
    const slab = this.slabOf(id);
    return (
      slab.numbers[this.foundUnit + CREATE_SEQUENCE] === createSequence &&
      slab.numbers[this.foundUnit + MODIFY_REVISION] === modifyRevision
    );
  }

  /**
   * Returns a negative number, 0 or a positive number if the record's key is less than, equal to or greater
   * than `key`.
   */
  compareKey(id: number, key: string): number {
    const slab = this.slabOf(id);
    const start = this.foundUnit * UNIT + HEADER_BYTES;
    const length = slab.words[this.foundUnit * 2 + KEY_BYTES] as number;
    const end = Math.min(length, key.length);
    for (let index = 0; index < end; index += 1) {
      const difference = (slab.bytes[start + index] as number) - key.charCodeAt(index);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  /** Like `compareKey`, but compares with the key of another record. */
  compareKeys(id: number, otherId: number): number {
    const other = this.slabOf(otherId);
    const otherUnit = this.foundUnit;
    const otherLength = other.words[otherUnit * 2 + KEY_BYTES] as number;
    const { bytes, words } = this.slabOf(id);
    const length = words[this.foundUnit * 2 + KEY_BYTES] as number;
    const end = HEADER_BYTES + Math.min(length, otherLength);
    for (let at = HEADER_BYTES; at < end; at += 1) {
      const difference =
        (bytes[this.foundUnit * UNIT + at] as number) - (other.bytes[otherUnit * UNIT + at] as number);
      if (difference !== 0) return difference;
    }
    return length - otherLength;
  }

  /** `key` holds the `keyWords` of a key of this length. */
  hasKey(id: number, key: Int32Array, length: number): boolean {
    const { words } = this.slabOf(id);
    if (words[this.foundUnit * 2 + KEY_BYTES] !== length) return false;
    const start = (this.foundUnit + HEADER_UNITS) * 2;
    const whole = length >>> 2;
    for (let index = 0; index < whole; index += 1) if (words[start + index] !== key[index]) return false;
    const mask = TAIL_MASKS[length & 3] as number;
    return mask === 0 || ((words[start + whole] as number) & mask) === key[whole];
  }

  setValue(id: number, value: string): void {
    this.#beforeChange();
    if (this.isCold(id) && this.foundSlab < COLD) {
      this.#runs().release(this.place, this.position);
      this.setValueBytes(this.slabOf(id), STUB_BYTES);
    }
    const slab = this.#writable(id);
    const keyBytes = slab.words[this.foundUnit * 2 + KEY_BYTES] as number;
    const units = unitsFor(keyBytes + value.length);
    const room = slab.words[this.foundUnit * 2 + UNITS] as number;
    const fits = units <= room && (room - units) * GAPS_SHARE <= room;
    const target = fits ? slab : this.resize(id, slab, units, keyBytes);
    const unit = this.foundUnit;
    this.setValueBytes(target, value.length);
    target.bytes.latin1Write(value, unit * UNIT + HEADER_BYTES + keyBytes, value.length);
    if (!fits) this.moveSome(units);
  }

  /** Appends to the value. If the record has to move, it gets room for later appends. */
  append(id: number, tail: string): void {
    const slab = this.#writable(id);
    const keyBytes = slab.words[this.foundUnit * 2 + KEY_BYTES] as number;
    const valueBytes = slab.words[this.foundUnit * 2 + VALUE_BYTES] as number;
    const units = unitsFor(keyBytes + valueBytes + tail.length);
    const fits = units <= (slab.words[this.foundUnit * 2 + UNITS] as number);
    const room = units + Math.floor((units - HEADER_UNITS) / ROOM_SHARE);
    const target = fits ? slab : this.resize(id, slab, room, keyBytes + valueBytes);
    const unit = this.foundUnit;
    this.setValueBytes(target, valueBytes + tail.length);
    target.bytes.latin1Write(tail, unit * UNIT + HEADER_BYTES + keyBytes + valueBytes, tail.length);
    if (!fits) this.moveSome(room);
  }

  /** Replaces `removed` bytes of the value, starting at `position`, with `inserted`. */
  splice(id: number, position: number, removed: number, inserted: string): void {
    let slab = this.#writable(id);
    const keyBytes = slab.words[this.foundUnit * 2 + KEY_BYTES] as number;
    const valueBytes = slab.words[this.foundUnit * 2 + VALUE_BYTES] as number;
    const bytes = valueBytes - removed + inserted.length;
    const units = unitsFor(keyBytes + bytes);
    const room = slab.words[this.foundUnit * 2 + UNITS] as number;
    const grown = withRoom(units);
    if (units > room) slab = this.resize(id, slab, grown, keyBytes + valueBytes);
    const start = this.foundUnit * UNIT + HEADER_BYTES + keyBytes;
    if (removed !== inserted.length && position + removed < valueBytes) {
      slab.bytes.copyWithin(
        start + position + inserted.length,
        start + position + removed,
        start + valueBytes,
      );
    }
    if (inserted !== '') slab.bytes.latin1Write(inserted, start + position, inserted.length);
    this.setValueBytes(slab, bytes);
    const isRoomy = removed > inserted.length && grown * SHRUNK_SHARE < room;
    if (isRoomy) this.resize(id, slab, grown, keyBytes + bytes);
    if (isRoomy || units > room) this.moveSome(grown);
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

  /** Like `locate`, but of a long cold value, only the bytes in [from, to) are valid. */
  locatePart(id: number, from: number, to: number): Buffer {
    return this.#locate(id, from, to).bytes;
  }

  /** Must precede a write through `locate`, unless the record has just been allocated or touched. */
  makeWritable(id: number): void {
    this.#writable(id);
  }

  #locate(id: number, from = 0, to = ALL): Slab {
    const slab = this.#find(id, from, to);
    this.start = this.#start;
    this.end = this.#start + this.#length;
    return slab;
  }

  /** Returns the buffer that holds the value, and sets `#start` and `#length`. */
  #find(id: number, from: number, to: number): Slab {
    if (this.isCold(id)) return this.#findCold(id, from, to);
    const slab = this.slabs[this.foundSlab] as Slab;
    if (slab.isCooling) this.#markUsed(slab);
    this.#start = valueStartAt(slab, this.foundUnit);
    this.#length = slab.words[this.foundUnit * 2 + VALUE_BYTES] as number;
    return slab;
  }

  /** Copies a record under a new id, which is in no index. The copy shares a cold value. */
  copy(id: number): number {
    this.#beforeChange();
    if (this.isCold(id)) this.#runs().hold(this.place, this.position);
    const copied = this.addresses.take();
    this.#count += 1;
    if (this.foundSlab >= COLD) {
      this.addresses.set(copied, this.place, this.position);
      return copied;
    }
    const slab = this.slabOf(id);
    const from = this.foundUnit;
    const units = slab.words[from * 2 + UNITS] as number;
    this.fill(this.reserve(copied, units), slab, from, units * UNIT);
    this.moveSome(units);
    return copied;
  }

  // --- Cold values ------------------------------------------------------------------------------

  /** Whether the value is on disk, in which case this sets `place` and `position`. The id may be free. */
  isCold(id: number): boolean {
    if (id !== this.foundId) this.lookUp(id);
    if (this.foundSlab >= COLD) {
      this.place = this.foundSlab;
      this.position = this.foundUnit;
      return true;
    }
    if (this.foundSlab === NONE) return false;
    const slab = this.slabs[this.foundSlab] as Slab;
    if (slab.words[this.foundUnit * 2 + VALUE_BYTES] !== STUB) return false;
    this.place = slab.view.getInt32(valueStartAt(slab, this.foundUnit));
    this.position = slab.view.getInt32(valueStartAt(slab, this.foundUnit) + STUB_BYTES / 2);
    return true;
  }

  /** The record must be in memory. */
  isPage(id: number): boolean {
    return this.createSequenceOf(id) === PAGE_SEQUENCE;
  }

  /** The record must be in memory. */
  canBeCold(id: number): boolean {
    if (this.isCold(id) || this.pointsToPages(id)) return false;
    return this.isPage(id) || this.valueBytesOf(id) > RESIDENT_VALUE_BYTES_MAX;
  }

  /**
   * Whether the record is an inner node of a tree, or a key with the roots of trees. The ids of pages do not
   * outlast the process, so such a record is never cold.
   */
  pointsToPages(id: number): boolean {
    if (this.isCold(id) || this.typeOf(id) === 'string') return false;
    if (this.isPage(id)) return true;
    const slab = this.slabOf(id);
    return slab.bytes[valueStartAt(slab, this.foundUnit)] === SEQUENCES_TAG;
  }

  /** Like `addPage`, for an inner node. A leaf has the type of a string. */
  addNode(value: string, revision: number): number {
    const id = this.addPage(value, revision);
    this.setType(id, 'pieces');
    return id;
  }

  /** Adds a leaf that is on disk already. */
  addColdPage(place: number, position: number): number {
    const id = this.addresses.take();
    this.#count += 1;
    this.#runs().hold(place, position);
    this.addresses.set(id, place, position);
    this.foundId = NONE;
    return id;
  }

  /** Yields the ids in a leaving slab, some of which may have been freed or moved. */
  *leavingIds(slab: Slab): Generator<number> {
    for (let unit = 0; slab.isLeaving && unit < slab.end;) {
      const id = idAt(slab, unit);
      unit += slab.words[unit * 2 + UNITS] as number;
      yield id;
    }
  }

  /** Moves a leaving record to another slab if it was used lately or cannot be cold. Returns whether it has. */
  keepInMemory(id: number): boolean {
    const canBeCold = this.canBeCold(id);
    const slab = this.slabOf(id);
    const [number, from] = [this.foundSlab, this.foundUnit];
    if (canBeCold && ((slab.words[from * 2 + ID] as number) & USED) === 0) return false;
    const units = unitsNeeded(slab, from);
    const target = canBeCold ? this.reserve(id, units) : this.reserveSettled(id, units);
    this.fill(target, slab, from, units * UNIT);
    this.release(number, from);
    return true;
  }

  writeValue(id: number, writer: RunWriter): void {
    this.isScanning = true;
    const revision = this.modifyRevisionOf(id);
    writer.add(revision, this.#find(id, 0, ALL).range(this.#start, this.#length));
    this.isScanning = false;
  }

  /** Replaces the value by the address at which it has been written. A key stays in memory, as a *stub*. */
  makeCold(id: number, place: number, position: number): void {
    this.#runs().hold(place, position);
    const wasCold = this.isCold(id);
    if (wasCold) this.#runs().release(this.place, this.position);
    const [number, from] = [this.foundSlab, this.foundUnit];
    if (number >= COLD || this.isPage(id)) {
      this.addresses.set(id, place, position);
      this.foundId = NONE;
    } else {
      let slab = this.slabOf(id);
      if (!wasCold) {
        const keyBytes = slab.words[from * 2 + KEY_BYTES] as number;
        const source = slab;
        this.setValueBytes(source, STUB);
        slab = this.reserveSettled(id, unitsFor(keyBytes + STUB_BYTES));
        this.fill(slab, source, from, HEADER_BYTES + keyBytes);
      }
      slab.view.setInt32(valueStartAt(slab, this.foundUnit), place);
      slab.view.setInt32(valueStartAt(slab, this.foundUnit) + STUB_BYTES / 2, position);
    }
    if (!wasCold) this.release(number, from);
  }

  /** Brings back the values for which commands have waited. Call this between commands. */
  thawWanted(): void {
    if (this.#wanted.length > 0) for (const id of this.#wanted.splice(0)) if (this.isCold(id)) this.#thaw(id);
  }

  #runs(): Runs {
    return this.runs as Runs;
  }

  /** `isCold` must have set the address. */
  #coldLength(): number {
    return this.#runs().at(this.place).lengthOf(this.place, this.position);
  }

  /** Like `#find`, after `isCold`. */
  #findCold(id: number, from: number, to: number): Slab {
    const host = this.#host as ColdHost;
    const { tier } = host;
    const { reads } = tier.figures;
    const slab = tier.locate(this.#runs().at(this.place), this.place, this.position, from, to);
    this.#start = tier.start;
    this.#length = this.#coldLength();
    host.noteReads(tier.figures.reads - reads);
    if (tier.hasMissed && !this.isScanning && this.#wanted.length < WANTED_MAX) this.#wanted.push(id);
    return slab;
  }

  #markUsed(slab: Slab): void {
    if (!this.isScanning) slab.words[this.foundUnit * 2 + ID] = this.foundId | USED;
  }

  #beforeChange(): void {
    if (this.grownUnits < this.#stepUnits) return;
    const grownBytes = this.grownUnits * UNIT;
    this.grownUnits = 0;
    this.#host?.makeRoom(grownBytes);
  }

  /** Like `slabOf`, after bringing the value into memory. */
  #writable(id: number): Slab {
    this.#beforeChange();
    if (this.isCold(id)) return this.#thaw(id);
    const slab = this.slabs[this.foundSlab] as Slab;
    if (slab.isCooling) this.#markUsed(slab);
    return slab;
  }

  /** Like `slabOf`, after `isCold`. It copies the value into the newest slab, and moves no other record. */
  #thaw(id: number): Slab {
    const source = this.#findCold(id, 0, ALL);
    const [start, length] = [this.#start, this.#length];
    this.#runs().release(this.place, this.position);
    let slab: Slab;
    if (this.foundSlab >= COLD) {
      const revision = source.view.getFloat64(start - REVISION_BYTES);
      slab = this.reserve(id, unitsFor(length));
      this.#writeHeader(slab, 0, length, 0, revision, revision, 1, 0, PAGE_SEQUENCE);
    } else {
      const keyBytes = this.keyBytesOf(id);
      slab = this.resize(id, this.slabOf(id), unitsFor(keyBytes + length), keyBytes);
      this.setValueBytes(slab, length);
    }
    slab.bytes.set(source.range(start, length), valueStartAt(slab, this.foundUnit));
    return slab;
  }
}

/** Adds about an eighth, rounding to one of eight sizes per power of two so that gaps can be reused. */
function withRoom(units: number): number {
  const shift = 28 - Math.clz32(units);
  return (((units + (units >>> 4)) >>> shift) + 1) << shift;
}
