/**
 * The records themselves, as bytes outside of the JavaScript heap, so that V8 has nothing to mark however many there are.
 *
 * A record has an id while it is present, and `RecordAddresses` says where its bytes lie. They lie one behind the other in slabs, as in a log: a
 * new one comes to the end of the newest slab. What was deleted or has outgrown its place leaves a gap there. When the gaps are more
 * than a twelfth of everything, the records of the slab with the largest gaps are moved to the end of the newest, a few with each change, and the
 * slab is given back. So memory is used again whatever the sizes, no step takes long, and a store that shrinks returns what it took.
 *
 * A value that grows keeps room behind it. While the heap is over its `budgetBytes`, that room counts as gaps, and records that are moved
 * leave most of it behind.
 */
import assert from 'node:assert/strict';
import { KeyRecord } from './key-record.ts';
import { RecentGaps } from './recent-gaps.ts';
import { RecordAddresses } from './record-addresses.ts';
import { VALUE_TYPES, type ValueType } from './value-type.ts';

/** Everything is aligned to units of 8 bytes. */
const UNIT = 8;

/** A record begins with these numbers, in units … */
const CREATE_REVISION = 0;
const MODIFY_REVISION = 1;
const VERSION = 2;
const EXPIRES_AT = 3;
const CREATE_SEQUENCE = 4;
/** … and these integers, in half units; its key and its value follow. */
const ID = 10;
/** The type in the highest bits, and below the position among the deadlines, counted from 1. */
const TYPE_AND_DUE = 11;
const KEY_BYTES = 12;
const VALUE_BYTES = 13;
/** What the record takes altogether, in units. */
const UNITS = 14;
const HASH = 15;
const TYPE_SHIFT = 28;
const DUE_MASK = (1 << TYPE_SHIFT) - 1;
const HEADER_UNITS = 8;
const HEADER_BYTES = HEADER_UNITS * UNIT;

/** In a small store a slab is an eighth of all there is, within these bounds. */
const SLAB_UNITS_MIN = 1024;
const SLAB_UNITS_MAX = 131_072;
const SLAB_SHARE = 8;
/**
 * The unused end of the newest is memory that the size of the data does not count. So this share will do, if it holds so many records like
 * the first one.
 */
const SMALL_SLAB_SHARE = 64;
/** From so much on, which is 128 MiB, each slab is a large one. */
const LARGE_FROM_UNITS = 16 * 1024 * 1024;
/**
 * 33 MiB: the C library asks the system for each piece of more than 32 MiB, and gives it back at once. Smaller ones may come from
 * memory that it keeps for ever. A slab takes only what has been written to.
 */
const LARGE_SLAB_UNITS = 33 * 131_072;
/** A record that takes a larger part of a slab has one of its own, which goes with it: so little is left over at the end of each. */
const OWN_SLAB_SHARE = 16;
/** So has each record of more than 64 KiB, because moving it would take long. */
const OWN_SLAB_UNITS = SLAB_UNITS_MAX / OWN_SLAB_SHARE;

/** Gaps up to this share of everything are left as they are. */
const GAPS_SHARE = 12;
/** The same for gaps and room over the budget. To close the last ones would cost ever more. */
const WASTE_SHARE = 24;
/** A value that grows gets this share of its size as room for more. */
const ROOM_SHARE = 16;
/** The value of a key keeps this share even over the budget: without any, each short `APPEND` would move all of it. */
const KEPT_ROOM_SHARE = 32;
/** A value that shrinks moves when its place is so much larger than a new one would be: the size of the data does not count that room. */
const SHRUNK_SHARE = 1.125;
/** With a change of so many units, this many times as many are moved: more than gaps can come up meanwhile. */
const MOVED_PER_CHANGE = WASTE_SHARE;
/** But no more than half a mebibyte: some tenths of a millisecond. Longer values have slabs of their own, and leave no gaps. */
const MOVED_UNITS_MAX = 65_536;

/** On x64 and most arm64 processors. */
const CACHE_LINE_BYTES = 64;
const CACHE_LINE_WORDS = CACHE_LINE_BYTES / 4;
/** A header, a key and a short value. The processor reads ahead in longer ones by itself. */
const PREFETCHED_WORDS = 6 * CACHE_LINE_WORDS;

const NONE = -1;

class Slab {
  readonly bytes: Buffer;
  readonly view: DataView;
  readonly numbers: Float64Array;
  readonly words: Int32Array;
  readonly units: number;
  /** It was made for one record. */
  readonly isOwn: boolean;
  /** See `Gap`. */
  serial = 0;
  /** Where the next record comes. */
  end = 0;
  /** What the records in it take that are present. */
  live = 0;
  /** What of that they can give up: see `roomOf`. Not counted in a slab of one record. */
  room = 0;

  constructor(units: number, isOwn: boolean) {
    const memory = new ArrayBuffer(units * UNIT);
    this.bytes = Buffer.from(memory);
    this.view = new DataView(memory);
    this.numbers = new Float64Array(memory);
    this.words = new Int32Array(memory);
    this.units = units;
    this.isOwn = isOwn;
  }
}

export class RecordHeap {
  /** What the records should take at most. */
  budgetBytes = Number.POSITIVE_INFINITY;
  #slabs: (Slab | undefined)[] = [];
  readonly #freeSlabs: number[] = [];
  #newest = NONE;
  /** What was taken when it was begun, which its size suits. */
  #takenAtNewest = 0;
  #serial = 0;
  readonly #gaps = new RecentGaps();
  readonly #addresses = new RecordAddresses();
  /** In units: up to the ends of all slabs, and of that, what records take, and their room. */
  #taken = 0;
  #live = 0;
  #room = 0;
  /** A large slab that waits for its next use, so that a store whose values change does not ask the system each time. */
  #spare: Slab | undefined;
  /** The slab that is being emptied, and how far. */
  #emptying = NONE;
  #emptiedTo = 0;
  /** Its records lose their room. */
  #trims = false;
  /** Where the record begins whose slab was looked up last. */
  #unit = 0;
  /** See `locate`. */
  start = 0;
  end = 0;

  /** All memory that is taken for records. */
  get capacityBytes(): number {
    return (this.#taken + (this.#spare?.units ?? 0)) * UNIT;
  }

  /** What it takes beside that to find records by their ids. */
  get addressBytes(): number {
    return this.#addresses.bytes;
  }

  /** A record whose value is still to be written: by `setValue`, or where `locate` says. */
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
    const units = unitsFor(key.length + valueBytes);
    const slab = this.#reserve(id, units);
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
    slab.bytes.latin1Write(key, unit * UNIT + HEADER_BYTES, key.length);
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

  /** The id may be given to another record from now on. What gap is left is the work of later changes, or of `tidy`. */
  remove(id: number): void {
    const number = this.#addresses.slabOf(id);
    this.#release(number, this.#addresses.unit);
    this.#addresses.free(id);
  }

  /** Does some of the work against gaps: half a mebibyte at most is moved. True when more is left. */
  tidy(): boolean {
    this.#moveSome(MOVED_UNITS_MAX);
    return this.#emptying !== NONE || this.#chooseSlab();
  }

  /** The record as it is now; its key where that is known already. */
  read(id: number, key = this.keyOf(id)): KeyRecord {
    const slab = this.#slabOf(id);
    const unit = this.#unit;
    const { numbers } = slab;
    return new KeyRecord(
      this,
      id,
      key,
      VALUE_TYPES[(slab.words[unit * 2 + TYPE_AND_DUE] as number) >>> TYPE_SHIFT] as ValueType,
      slab.words[unit * 2 + VALUE_BYTES] as number,
      numbers[unit + CREATE_REVISION] as number,
      numbers[unit + MODIFY_REVISION] as number,
      numbers[unit + VERSION] as number,
      numbers[unit + EXPIRES_AT] as number,
      numbers[unit + CREATE_SEQUENCE] as number,
    );
  }

  /** Reads the addresses of records, then their first bytes: see `KeyIndex.prefetch`. Negative ids are skipped. */
  prefetch(ids: Int32Array, count: number): void {
    let read = 0;
    for (let index = 0; index < count; index += 1) {
      const id = ids[index] as number;
      if (id >= 0) read ^= this.#addresses.slabOf(id);
    }
    for (let index = 0; index < count; index += 1) {
      const id = ids[index] as number;
      if (id < 0) continue;
      const { words } = this.#slabOf(id);
      const end = Math.min(words.length, this.#unit * 2 + PREFETCHED_WORDS);
      for (let word = this.#unit * 2; word < end; word += CACHE_LINE_WORDS) read ^= words[word] as number;
    }
    // The compiler leaves out reads whose result goes nowhere.
    this.#unit = read;
  }

  /** The same for a value that consists of so many parts, each of which says where the next one begins. */
  prefetchParts(id: number, parts: number): void {
    const bytes = this.locate(id);
    const { start, end } = this;
    const step = Math.max(CACHE_LINE_BYTES, ((end - start) / parts) | 0);
    let read = 0;
    for (let at = start; at < end; at += step) read ^= bytes[at] as number;
    this.#unit = read;
  }

  keyOf(id: number): string {
    const slab = this.#slabOf(id);
    const start = this.#unit * UNIT + HEADER_BYTES;
    return slab.bytes.latin1Slice(start, start + (slab.words[this.#unit * 2 + KEY_BYTES] as number));
  }

  /** Four bytes of the key from a position on, the first one being the highest; 0 for those behind its end. */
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

  /** A part of the value, both positions being in it. */
  partOf(id: number, start: number, end: number): string {
    const slab = this.#slabOf(id);
    const base = this.#unit * UNIT + HEADER_BYTES + (slab.words[this.#unit * 2 + KEY_BYTES] as number);
    return slab.bytes.latin1Slice(base + start, base + end);
  }

  /** Writes the value into `target`, from `position` on. */
  copyValue(id: number, target: Buffer, position: number): void {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2;
    const start = this.#unit * UNIT + HEADER_BYTES + (slab.words[word + KEY_BYTES] as number);
    slab.bytes.copy(target, position, start, start + (slab.words[word + VALUE_BYTES] as number));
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

  /** Where it stands among those that have a deadline, −1 for nowhere. */
  duePositionOf(id: number): number {
    const slab = this.#slabOf(id);
    return ((slab.words[this.#unit * 2 + TYPE_AND_DUE] as number) & DUE_MASK) - 1;
  }

  setDuePosition(id: number, position: number): void {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2 + TYPE_AND_DUE;
    slab.words[word] = ((slab.words[word] as number) & ~DUE_MASK) | (position + 1);
  }

  typeOf(id: number): ValueType {
    const slab = this.#slabOf(id);
    return VALUE_TYPES[(slab.words[this.#unit * 2 + TYPE_AND_DUE] as number) >>> TYPE_SHIFT] as ValueType;
  }

  /** A new record has a string. */
  setType(id: number, type: ValueType): void {
    const slab = this.#slabOf(id);
    const word = this.#unit * 2 + TYPE_AND_DUE;
    slab.words[word] = ((slab.words[word] as number) & DUE_MASK) | (VALUE_TYPES.indexOf(type) << TYPE_SHIFT);
  }

  setExpiresAtMs(id: number, expiresAtMs: number): void {
    const slab = this.#slabOf(id);
    slab.numbers[this.#unit + EXPIRES_AT] = expiresAtMs;
  }

  /** Notes a change. */
  touch(id: number, revision: number): void {
    const slab = this.#slabOf(id);
    slab.numbers[this.#unit + MODIFY_REVISION] = revision;
    slab.numbers[this.#unit + VERSION] = (slab.numbers[this.#unit + VERSION] as number) + 1;
  }

  /** False for an id that is free, or was given to another record since. */
  isSame(id: number, createSequence: number, modifyRevision: number): boolean {
    if (this.#addresses.slabOf(id) === NONE) return false;
    const slab = this.#slabOf(id);
    return (
      slab.numbers[this.#unit + CREATE_SEQUENCE] === createSequence &&
      slab.numbers[this.#unit + MODIFY_REVISION] === modifyRevision
    );
  }

  /** Negative, 0 or positive as the record's key comes before `key`, is it, or comes after it. */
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

  /** The same with the key of another record. */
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

  hasKey(id: number, key: string): boolean {
    const slab = this.#slabOf(id);
    if (slab.words[this.#unit * 2 + KEY_BYTES] !== key.length) return false;
    const start = this.#unit * UNIT + HEADER_BYTES;
    for (let index = 0; index < key.length; index += 1) {
      if (slab.bytes[start + index] !== key.charCodeAt(index)) return false;
    }
    return true;
  }

  setValue(id: number, value: string): void {
    const slab = this.#slabOf(id);
    const keyBytes = slab.words[this.#unit * 2 + KEY_BYTES] as number;
    const units = unitsFor(keyBytes + value.length);
    const room = slab.words[this.#unit * 2 + UNITS] as number;
    const fits = units <= room && room - units <= room / GAPS_SHARE;
    const target = fits ? slab : this.#resize(id, slab, units, keyBytes);
    const unit = this.#unit;
    this.#setValueBytes(target, value.length);
    target.bytes.latin1Write(value, unit * UNIT + HEADER_BYTES + keyBytes, value.length);
    if (!fits) this.#moveSome(units);
  }

  /** Where there is no room behind the value, it gets some for the next times, too. */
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

  /** Puts `inserted` in the place of `removed` bytes of the value, from `position` on. */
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

  /** The memory in which the value lies, for those who read it byte by byte: from `start` to `end`, until something changes. */
  locate(id: number): Buffer {
    return this.#locate(id).bytes;
  }

  /** The same for those who read it word by word. */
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

  /** A record like this one, under an id of its own, that no index knows. */
  copy(id: number): number {
    const slab = this.#slabOf(id);
    const from = this.#unit;
    const units = slab.words[from * 2 + UNITS] as number;
    const copied = this.#addresses.take();
    this.#fill(this.#reserve(copied, units), slab, from, units * UNIT);
    this.#moveSome(units);
    return copied;
  }

  /** Sets `#unit`, too. */
  #slabOf(id: number): Slab {
    const number = this.#addresses.slabOf(id);
    this.#unit = this.#addresses.unit;
    return this.#slabs[number] as Slab;
  }

  /** A new place for a record, which is noted as its place. Sets `#unit`, too. */
  #reserve(id: number, units: number): Slab {
    let number = this.#newest;
    let slab = this.#slabs[number];
    if (slab === undefined || slab.end + units > slab.units) {
      const usual =
        this.#taken >= LARGE_FROM_UNITS
          ? LARGE_SLAB_UNITS
          : Math.min(SLAB_UNITS_MAX, Math.max(SLAB_UNITS_MIN, Math.floor(this.#taken / SLAB_SHARE)));
      const isOwn = units > Math.min(OWN_SLAB_UNITS, usual / OWN_SLAB_SHARE);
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

  /** The same, in a gap if one of that size is known. */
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
    this.#unit = unit;
    return slab;
  }

  /** Gives a record another place with so much room, and takes its first bytes along. Sets `#unit`, too. */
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

  /** Copies the first bytes of a record to the place that was reserved last, which keeps its id and its size. */
  #fill(target: Slab, source: Slab, from: number, bytes: number): void {
    const word = this.#unit * 2;
    const id = target.words[word + ID] as number;
    const units = target.words[word + UNITS] as number;
    source.bytes.copy(target.bytes, this.#unit * UNIT, from * UNIT, from * UNIT + bytes);
    target.words[word + ID] = id;
    target.words[word + UNITS] = units;
    this.#addRoom(target, roomOf(target, this.#unit));
  }

  /** Of the record at `#unit`. */
  #setValueBytes(slab: Slab, bytes: number): void {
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
    const spare = units === LARGE_SLAB_UNITS ? this.#spare : undefined;
    if (spare !== undefined) this.#spare = undefined;
    const slab = spare ?? new Slab(units, isOwn);
    this.#serial += 1;
    slab.serial = this.#serial;
    this.#slabs[number] = slab;
    return number;
  }

  #changeNewest(number: number): void {
    const before = this.#newest;
    this.#newest = number;
    this.#takenAtNewest = this.#taken;
    if (before !== NONE && this.#slabs[before]?.live === 0) this.#dropSlab(before);
  }

  /** The record that began at this unit of a slab has left it. */
  #release(number: number, unit: number): void {
    const slab = this.#slabs[number] as Slab;
    const units = slab.words[unit * 2 + UNITS] as number;
    this.#addRoom(slab, -roomOf(slab, unit));
    slab.live -= units;
    this.#live -= units;
    if (slab.live === 0 && number !== this.#newest) this.#dropSlab(number);
  }

  #dropSlab(number: number): void {
    const slab = this.#slabs[number] as Slab;
    assert(slab.room === 0, 'gaps-are-counted: a slab without records has no room behind them');
    this.#taken -= slab.end;
    slab.end = 0;
    if (this.#taken < LARGE_FROM_UNITS) this.#spare = undefined;
    else if (slab.units === LARGE_SLAB_UNITS) this.#spare = slab;
    this.#slabs[number] = undefined;
    this.#freeSlabs.push(number);
    if (this.#emptying === number) this.#emptying = NONE;
  }

  /** Does its part against gaps, after a change of so many units. */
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

  /** The one with the largest gaps, once there are too many. */
  #chooseSlab(): boolean {
    const newest = this.#slabs[this.#newest];
    if (newest !== undefined && newest.units > SLAB_UNITS_MIN && this.#taken < this.#takenAtNewest / 2) {
      // Its unused end is too large for a heap that has shrunk so much.
      this.#emptying = this.#newest;
      this.#emptiedTo = 0;
      this.#trims = false;
      this.#changeNewest(NONE);
      return this.#emptying !== NONE || this.#chooseSlab();
    }
    // What is gone from the newest counts only when it is most of it: it is being filled.
    const isSparse = newest !== undefined && newest.end > newest.units / 2 && newest.live < newest.end / 2;
    const trims = this.#taken * UNIT > this.budgetBytes;
    const all = this.#taken - this.#live + (trims ? this.#room : 0);
    const gaps = newest === undefined || isSparse ? all : all - gapsIn(newest, trims);
    if (gaps <= this.#taken / (trims ? WASTE_SHARE : GAPS_SHARE)) return false;
    if (isSparse) this.#changeNewest(NONE);
    let largest = 0;
    for (const [number, slab] of this.#slabs.entries()) {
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
  return HEADER_UNITS + Math.ceil(contentBytes / UNIT);
}

/** About an eighth more, and one of eight sizes between two powers of two, so that gaps fit. */
function withRoom(units: number): number {
  const shift = 28 - Math.clz32(units);
  return (((units + (units >>> 4)) >>> shift) + 1) << shift;
}

/** Of the record at that unit, without its room. */
function unitsNeeded({ words }: Slab, unit: number): number {
  return unitsFor((words[unit * 2 + KEY_BYTES] as number) + (words[unit * 2 + VALUE_BYTES] as number));
}

/** The room that the record at that unit can give up. */
function roomOf(slab: Slab, unit: number): number {
  const needed = unitsNeeded(slab, unit);
  const kept = slab.words[unit * 2 + KEY_BYTES] === 0 ? 0 : Math.floor(needed / KEPT_ROOM_SHARE);
  return Math.max(0, (slab.words[unit * 2 + UNITS] as number) - needed - kept);
}

function gapsIn(slab: Slab, countsRoom: boolean): number {
  return slab.end - slab.live + (countsRoom ? slab.room : 0);
}
