/**
 * Stores the records as bytes outside the JavaScript heap, so that V8's garbage collector has nothing to
 * mark, however many there are.
 *
 * `RecordSpace` allocates the records, and `record-layout.ts` has their layout. Any change may also move the
 * values in the oldest slabs to disk (`cold/`). They are then read from there.
 */
import { CACHE_LINE_BYTES, CACHE_LINE_WORDS, keepRead } from './cache-lines.ts';
import type { ColdTier } from './cold/cold-tier.ts';
import type { RunWriter } from './cold/run-writer.ts';
import { COLD, REVISION_BYTES } from './cold/run.ts';
import { Runs } from './cold/runs.ts';
import { KeyRecord } from './key-record.ts';
import { TAIL_MASKS } from './key-words.ts';
import {
  CREATE_REVISION,
  CREATE_SEQUENCE,
  duePositionAt,
  expiryAt,
  idAt,
  isLong,
  isUsed,
  keyBytesAt,
  keyStartAt,
  markUsed,
  MODIFY_REVISION,
  numberAt,
  PAGE,
  raiseVersionAt,
  setDuePositionAt,
  setExpiryAt,
  setNumberAt,
  setShape,
  setTypeAt,
  STUB,
  STUB_BYTES,
  TIMED,
  traitsAt,
  typeAt,
  unitsAt,
  unitsFor,
  unitsNeeded,
  valueBytesAt,
  valueStartAt,
  VERSION,
} from './record-layout.ts';
import { GAPS_SHARE, NONE, RecordSpace, SLAB_UNITS_MAX } from './record-space.ts';
import { type Slab, UNIT } from './slab.ts';
import { SEQUENCES_TAG, STORED_TYPES, type StoredType } from './value-type.ts';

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

  /** Allocates the record of a key. The caller writes its value with `setValue` or through `locate`. */
  allocate(
    key: string,
    valueBytes: number,
    createRevision: number,
    modifyRevision: number,
    version: number,
    expiresAtMs: number,
    createSequence: number,
  ): number {
    const id = this.#takeId();
    const traits = expiresAtMs === 0 ? 0 : TIMED;
    const units = unitsFor(key.length + valueBytes, traits);
    const slab = this.reserveGap(id, units);
    const unit = this.foundUnit;
    setShape(slab, unit, traits, units, key.length, valueBytes);
    setNumberAt(slab, unit, CREATE_REVISION, createRevision);
    setNumberAt(slab, unit, MODIFY_REVISION, modifyRevision);
    setNumberAt(slab, unit, VERSION, version);
    setNumberAt(slab, unit, CREATE_SEQUENCE, createSequence);
    if (traits === TIMED) {
      setExpiryAt(slab, unit, expiresAtMs);
      setDuePositionAt(slab, unit, -1);
    }
    slab.bytes.latin1Write(key, keyStartAt(slab, unit), key.length);
    this.moveSome(units);
    return id;
  }

  #takeId(): number {
    this.#beforeChange();
    this.#count += 1;
    return this.addresses.take();
  }

  /** A record without a key. Its value can grow to `roomBytes` without being moved. */
  addPage(value: string, revision: number, roomBytes = value.length): number {
    const id = this.#allocatePage(Math.max(roomBytes, value.length), revision);
    const slab = this.slabOf(id);
    this.setValueBytes(slab, value.length);
    slab.bytes.latin1Write(value, valueStartAt(slab, this.foundUnit), value.length);
    return id;
  }

  /** A page of `bytes` bytes that begins with `parts`. The caller writes the rest through `locate`. */
  addLongPage(parts: readonly string[], bytes: number, revision: number): number {
    const id = this.#allocatePage(bytes, revision);
    const target = this.locate(id);
    let at = this.start;
    for (const part of parts) if (part !== '') at += target.latin1Write(part, at, part.length);
    return id;
  }

  #allocatePage(bytes: number, revision: number): number {
    const id = this.#takeId();
    this.moveSome(unitsAt(this.#placePage(id, bytes, revision), this.foundUnit));
    return id;
  }

  /** Also sets `foundUnit`. A page has a modify revision, and the sequence number 0, which no key has. */
  #placePage(id: number, bytes: number, revision: number): Slab {
    const units = unitsFor(bytes, PAGE);
    const slab = this.reserve(id, units);
    setShape(slab, this.foundUnit, PAGE, units, 0, bytes);
    setNumberAt(slab, this.foundUnit, MODIFY_REVISION, revision);
    setNumberAt(slab, this.foundUnit, CREATE_SEQUENCE, 0);
    return slab;
  }

  /** Removes a record and frees its id for reuse. Later changes or `tidy` reclaim the gap. */
  remove(id: number): void {
    if (this.isCold(id)) this.#runs().release(this.place, this.position);
    const number = this.foundSlab;
    const unit = this.foundUnit;
    if (number < COLD) {
      const slab = this.slabs[number] as Slab;
      if (keyBytesAt(slab, unit) !== 0)
        this.gaps.add(unitsAt(slab, unit), { slab: number, serial: slab.serial, unit });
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
    const valueBytes = valueBytesAt(slab, unit);
    return new KeyRecord(
      this,
      id,
      key,
      STORED_TYPES[typeAt(slab, unit)] as StoredType,
      valueBytes === STUB ? this.valueBytesOf(id) : valueBytes,
      numberAt(slab, unit, CREATE_REVISION),
      numberAt(slab, unit, MODIFY_REVISION),
      numberAt(slab, unit, VERSION),
      expiryAt(slab, unit),
      numberAt(slab, unit, CREATE_SEQUENCE),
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
    const start = keyStartAt(slab, this.foundUnit);
    return slab.bytes.latin1Slice(start, start + keyBytesAt(slab, this.foundUnit));
  }

  /** Returns four bytes of the key from `position` as a big-endian word, padded with zeros. */
  keyWordOf(id: number, position: number): number {
    const slab = this.slabOf(id);
    const start = keyStartAt(slab, this.foundUnit);
    const end = start + keyBytesAt(slab, this.foundUnit);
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
    return keyBytesAt(this.slabOf(id), this.foundUnit);
  }

  /** It never reads the disk. */
  valueBytesOf(id: number): number {
    const bytes = this.#storedBytesOf(id);
    return bytes === STUB && this.isCold(id) ? this.#coldLength() : bytes;
  }

  /** Returns `STUB` for any cold value, and is faster than `isCold`. It looks the record up. */
  #storedBytesOf(id: number): number {
    if (id !== this.foundId) this.lookUp(id);
    return this.foundSlab >= COLD ? STUB : valueBytesAt(this.slabs[this.foundSlab] as Slab, this.foundUnit);
  }

  modifyRevisionOf(id: number): number {
    if (this.#isColdPage(id)) return this.#findCold(id, 0, 0).view.getFloat64(this.#start - REVISION_BYTES);
    return numberAt(this.slabOf(id), this.foundUnit, MODIFY_REVISION);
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
    return numberAt(this.slabOf(id), this.foundUnit, VERSION);
  }

  createSequenceOf(id: number): number {
    return numberAt(this.slabOf(id), this.foundUnit, CREATE_SEQUENCE);
  }

  expiresAtMsOf(id: number): number {
    return expiryAt(this.slabOf(id), this.foundUnit);
  }

  /** Like `setDuePosition`, this may move records. */
  setExpiresAtMs(id: number, expiresAtMs: number): void {
    const isTimed = expiresAtMs !== 0 || this.duePositionOf(id) >= 0;
    const slab = this.#withTiming(id, isTimed ? TIMED : 0);
    if (isTimed) setExpiryAt(slab, this.foundUnit, expiresAtMs);
  }

  /** Returns the record's position in the expiry heap, or −1 if it is not there. */
  duePositionOf(id: number): number {
    return duePositionAt(this.slabOf(id), this.foundUnit);
  }

  setDuePosition(id: number, position: number): void {
    setDuePositionAt(this.#withTiming(id, TIMED), this.foundUnit, position);
  }

  /** Like `slabOf`, after setting the trait `TIMED` to `timing`. It never reads the disk. */
  #withTiming(id: number, timing: number): Slab {
    const slab = this.slabOf(id);
    if ((traitsAt(slab, this.foundUnit) & TIMED) !== timing) this.#toggleTiming(id, slab);
    return this.slabOf(id);
  }

  #toggleTiming(id: number, slab: Slab): void {
    const unit = this.foundUnit;
    const traits = traitsAt(slab, unit) ^ TIMED;
    const valueBytes = valueBytesAt(slab, unit);
    if (isLong(slab, unit)) {
      this.reshape(slab, traits, valueBytes);
      setExpiryAt(slab, unit, 0);
      setDuePositionAt(slab, unit, -1);
    } else {
      const units = unitsFor(keyBytesAt(slab, unit) + Math.abs(valueBytes), traits);
      this.resize(id, slab, units, valueBytes, traits);
      this.moveSome(units);
    }
  }

  typeOf(id: number): StoredType {
    return STORED_TYPES[typeAt(this.slabOf(id), this.foundUnit)] as StoredType;
  }

  /** Sets the type, which is `string` in a new record. */
  setType(id: number, type: StoredType): void {
    setTypeAt(this.slabOf(id), this.foundUnit, STORED_TYPES.indexOf(type));
  }

  /** Records a change to the record. */
  touch(id: number, revision: number): void {
    const slab = this.#isColdPage(id) ? this.#thaw(id) : (this.slabs[this.foundSlab] as Slab);
    setNumberAt(slab, this.foundUnit, MODIFY_REVISION, revision);
    raiseVersionAt(slab, this.foundUnit);
  }

  /** Returns false if the ID has been freed or reused for another record. */
  isSame(id: number, createSequence: number, modifyRevision: number): boolean {
    if (id !== this.foundId) this.lookUp(id);
    if (this.foundSlab === NONE || this.foundSlab >= COLD) return false;
    const slab = this.slabOf(id);
    return (
      numberAt(slab, this.foundUnit, CREATE_SEQUENCE) === createSequence &&
      numberAt(slab, this.foundUnit, MODIFY_REVISION) === modifyRevision
    );
  }

  /**
   * Returns a negative number, 0 or a positive number if the record's key is less than, equal to or greater
   * than `key`.
   */
  compareKey(id: number, key: string): number {
    const slab = this.slabOf(id);
    const start = keyStartAt(slab, this.foundUnit);
    const length = keyBytesAt(slab, this.foundUnit);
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
    const otherStart = keyStartAt(other, this.foundUnit);
    const otherLength = keyBytesAt(other, this.foundUnit);
    const slab = this.slabOf(id);
    const start = keyStartAt(slab, this.foundUnit);
    const length = keyBytesAt(slab, this.foundUnit);
    const end = Math.min(length, otherLength);
    for (let at = 0; at < end; at += 1) {
      const difference = (slab.bytes[start + at] as number) - (other.bytes[otherStart + at] as number);
      if (difference !== 0) return difference;
    }
    return length - otherLength;
  }

  /** `key` holds the `keyWords` of a key of this length. */
  hasKey(id: number, key: Int32Array, length: number): boolean {
    const slab = this.slabOf(id);
    if (keyBytesAt(slab, this.foundUnit) !== length) return false;
    const { words } = slab;
    const start = keyStartAt(slab, this.foundUnit) >>> 2;
    const whole = length >>> 2;
    for (let index = 0; index < whole; index += 1) if (words[start + index] !== key[index]) return false;
    const mask = TAIL_MASKS[length & 3] as number;
    return mask === 0 || ((words[start + whole] as number) & mask) === key[whole];
  }

  setValue(id: number, value: string): void {
    if (this.#storedBytesOf(id) !== value.length) this.#setLength(id, value.length);
    const slab = this.slabOf(id);
    if (slab.isCooling) this.#markUsed(slab);
    slab.bytes.latin1Write(value, valueStartAt(slab, this.foundUnit), value.length);
  }

  /** Gives the record an undefined value of this length, in memory. The old value of a key is not read. */
  #setLength(id: number, bytes: number): void {
    this.#beforeChange();
    if (this.#storedBytesOf(id) === STUB && this.isCold(id)) {
      if (this.foundSlab >= COLD) this.#thaw(id);
      else this.#runs().release(this.place, this.position);
    }
    const slab = this.slabs[this.foundSlab] as Slab;
    const traits = traitsAt(slab, this.foundUnit);
    const units = unitsFor(keyBytesAt(slab, this.foundUnit) + bytes, traits);
    const room = unitsAt(slab, this.foundUnit);
    if (units <= room && (room - units) * GAPS_SHARE <= room) return this.reshape(slab, traits, bytes);
    this.reshape(this.resize(id, slab, units, 0), traits, bytes);
    this.moveSome(units);
  }

  /** Appends to the value. If the record has to move, it gets room for later appends. */
  append(id: number, tail: string): void {
    const slab = this.#writable(id);
    const keyBytes = keyBytesAt(slab, this.foundUnit);
    const valueBytes = valueBytesAt(slab, this.foundUnit);
    const units = unitsFor(keyBytes + valueBytes + tail.length, traitsAt(slab, this.foundUnit));
    const fits = units <= unitsAt(slab, this.foundUnit);
    const room = units + Math.floor((keyBytes + valueBytes + tail.length) / UNIT / ROOM_SHARE);
    const target = fits ? slab : this.resize(id, slab, room, valueBytes);
    this.setValueBytes(target, valueBytes + tail.length);
    target.bytes.latin1Write(tail, valueStartAt(target, this.foundUnit) + valueBytes, tail.length);
    if (!fits) this.moveSome(room);
  }

  /** Replaces `removed` bytes of the value, starting at `position`, with `inserted`. */
  splice(id: number, position: number, removed: number, inserted: string): void {
    let slab = this.#writable(id);
    const keyBytes = keyBytesAt(slab, this.foundUnit);
    const valueBytes = valueBytesAt(slab, this.foundUnit);
    const bytes = valueBytes - removed + inserted.length;
    const units = unitsFor(keyBytes + bytes, traitsAt(slab, this.foundUnit));
    const room = unitsAt(slab, this.foundUnit);
    const grown = withRoom(units);
    if (units > room) slab = this.resize(id, slab, grown, valueBytes);
    const start = valueStartAt(slab, this.foundUnit);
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
    if (isRoomy) this.resize(id, slab, grown, bytes);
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
    this.#length = this.#storedBytesOf(id);
    if (this.#length === STUB && this.isCold(id)) return this.#findCold(id, from, to);
    const slab = this.slabs[this.foundSlab] as Slab;
    if (slab.isCooling) this.#markUsed(slab);
    this.#start = valueStartAt(slab, this.foundUnit);
    return slab;
  }

  /** Copies a record under a new id, which is in no index. The copy shares a cold value. */
  copy(id: number): number {
    const copied = this.#takeId();
    if (this.isCold(id)) this.#runs().hold(this.place, this.position);
    if (this.foundSlab >= COLD) {
      this.addresses.set(copied, this.place, this.position);
      return copied;
    }
    const slab = this.slabOf(id);
    const from = this.foundUnit;
    const units = unitsAt(slab, from);
    this.fill(this.reserve(copied, units), units, slab, from);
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
    if (valueBytesAt(slab, this.foundUnit) !== STUB) return false;
    this.place = slab.view.getInt32(valueStartAt(slab, this.foundUnit));
    this.position = slab.view.getInt32(valueStartAt(slab, this.foundUnit) + STUB_BYTES / 2);
    return true;
  }

  /** The record must be in memory. */
  isPage(id: number): boolean {
    return (traitsAt(this.slabOf(id), this.foundUnit) & PAGE) !== 0;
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
      unit += unitsAt(slab, unit);
      yield id;
    }
  }

  /** Moves a leaving record to another slab if it was used lately or cannot be cold. Returns whether it has. */
  keepInMemory(id: number): boolean {
    const canBeCold = this.canBeCold(id);
    const slab = this.slabOf(id);
    const [number, from] = [this.foundSlab, this.foundUnit];
    if (canBeCold && !isUsed(slab, from)) return false;
    const units = unitsNeeded(slab, from);
    const target = canBeCold ? this.reserve(id, units) : this.reserveSettled(id, units);
    this.fill(target, units, slab, from);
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
        const source = slab;
        const units = unitsFor(keyBytesAt(source, from) + STUB_BYTES, traitsAt(source, from));
        slab = this.reserveSettled(id, units);
        this.fill(slab, units, source, from, 0);
        this.setValueBytes(slab, STUB);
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
    if (!this.isScanning) markUsed(slab, this.foundUnit);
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
      slab = this.#placePage(id, length, source.view.getFloat64(start - REVISION_BYTES));
    } else {
      const stub = this.slabOf(id);
      const units = unitsFor(keyBytesAt(stub, this.foundUnit) + length, traitsAt(stub, this.foundUnit));
      slab = this.resize(id, stub, units, 0);
      this.setValueBytes(slab, length);
    }
    slab.bytes.set(source.range(start, length), valueStartAt(slab, this.foundUnit));
    return slab;
  }
}

/** Adds about an eighth, rounding to one of eight sizes per power of two so that gaps can be reused. */
function withRoom(units: number): number {
  const shift = Math.max(0, 28 - Math.clz32(units));
  return (((units + (units >>> 4)) >>> shift) + 1) << shift;
}
