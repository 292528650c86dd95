/** A buffer of records, and the layout of a record. See `RecordHeap`. */

/** Everything is aligned to units of 8 bytes. */
const UNIT_SHIFT = 3;
export const UNIT = 1 << UNIT_SHIFT;

/** The offsets of the doubles at the start of a record's header, in units. */
export const CREATE_REVISION = 0;
export const MODIFY_REVISION = 1;
export const VERSION = 2;
export const EXPIRES_AT = 3;
export const CREATE_SEQUENCE = 4;
/**
 * The offsets of the header's integers, in half units. The key and the value follow the header. The sign of
 * the id is set when the record is used while its slab is cooling.
 */
export const ID = 10;
/** The highest bits hold the type, and the others the position in the expiry heap plus 1. */
export const TYPE_AND_DUE = 11;
export const KEY_BYTES = 12;
/** It is `STUB` if the value is cold. The record then holds the address of the value instead. */
export const VALUE_BYTES = 13;
/** The total size of the record, in units. */
export const UNITS = 14;
export const HASH = 15;
export const HEADER_UNITS = 8;
export const HEADER_BYTES = HEADER_UNITS * UNIT;

export const USED = 1 << 31;
export const STUB_BYTES = 8;
export const STUB = -STUB_BYTES;
/** The creation sequence number of a page. A key may be empty, so that alone does not identify a page. */
export const PAGE_SEQUENCE = -1;

/** A key's value keeps 1/32 as room even over the budget, or every short `APPEND` would move all of it. */
const KEPT_ROOM_SHARE = 32;

let lastSerial = 0;

export class Slab {
  readonly memory: ArrayBuffer;
  readonly bytes: Buffer;
  readonly view: DataView;
  readonly numbers: Float64Array;
  readonly words: Int32Array;
  readonly units: number;
  /** Whether the slab was allocated for a single record. */
  readonly isOwn: boolean;
  /** Orders the slabs of all heaps by the time at which they were last taken into use. See also `Gap`. */
  serial = 0;
  /** The unit at which the next record is written. */
  end = 0;
  /** The units that live records occupy. */
  live = 0;
  /** The part of `live` that can be trimmed (see `roomOf`). It is not counted in a single-record slab. */
  room = 0;
  /** Whether the slab is so old that its records go to disk unless they are used. */
  isCooling = false;
  /** Whether its records are going to disk now. */
  isLeaving = false;
  /** Whether it holds records that have nothing left to move to disk. */
  isSettled = false;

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

  static ofBytes(bytes: number): Slab {
    return new Slab(Math.ceil(bytes / UNIT), true);
  }

  beginUse(): void {
    this.serial = lastSerial += 1;
  }

  endUse(): void {
    this.end = 0;
    this.isCooling = this.isLeaving = this.isSettled = false;
  }

  /** Copying from this view takes half as long as `Buffer.copy` or `subarray`. */
  range(start: number, length: number): Uint8Array {
    return new Uint8Array(this.memory, start, length);
  }
}

export function unitsFor(contentBytes: number): number {
  return HEADER_UNITS + ((contentBytes + UNIT - 1) >>> UNIT_SHIFT);
}

export function idAt({ words }: Slab, unit: number): number {
  return (words[unit * 2 + ID] as number) & ~USED;
}

export function valueStartAt({ words }: Slab, unit: number): number {
  return unit * UNIT + HEADER_BYTES + (words[unit * 2 + KEY_BYTES] as number);
}

/** Returns the size of the record at `unit`, excluding its room. */
export function unitsNeeded({ words }: Slab, unit: number): number {
  return unitsFor(
    (words[unit * 2 + KEY_BYTES] as number) + Math.abs(words[unit * 2 + VALUE_BYTES] as number),
  );
}

/** The space that the record at that unit can release. */
export function roomOf(slab: Slab, unit: number): number {
  const needed = unitsNeeded(slab, unit);
  const kept = slab.words[unit * 2 + KEY_BYTES] === 0 ? 0 : (needed / KEPT_ROOM_SHARE) | 0;
  return Math.max(0, (slab.words[unit * 2 + UNITS] as number) - needed - kept);
}
