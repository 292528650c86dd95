/**
 * The layout of a record in a slab: a header, the key and the value. A header has up to three parts.
 *
 *     always            id 4 · shape 4 · create revision, modify revision, version, create sequence 6 each
 *     timed or long     expiry time 8 · position in an expiry heap 4
 *     long              units 4 · key length 4 · value length 4
 *
 * A record is *timed* while it has an expiry time or is in an expiry heap. It is *long* if its allocation is
 * too large for the sizes in the shape. A long record has space for an expiry time, so setting one moves only
 * short records.
 *
 *     shape    value length 10 bits · key length 9 · units 6 · type 4 · `PAGE` · `LONG` · `TIMED`
 */
import { type Slab, UNIT } from './slab.ts';

/** The offsets in the header, in words of 4 bytes. The sign of the id is the mark of `markUsed`. */
const ID = 0;
const SHAPE = 1;
/** These four words hold the lower 32 bits of their numbers. The upper 16 bits of each follow them. */
export const CREATE_REVISION = 2;
export const MODIFY_REVISION = 3;
export const VERSION = 4;
export const CREATE_SEQUENCE = 5;
const EXPIRES_AT = 8;
const DUE = 10;
const UNITS = 11;
const KEY_BYTES = 12;
const VALUE_BYTES = 13;

/** Added to the offset of a number, it gives that of its upper bits, in halves of a word. */
const UPPER = 10;
const LOWER_RANGE = 2 ** 32;

const NUMBERS_START = 8;
const NUMBERS_BYTES = 24;
const SHORT_HEADER_BYTES = 32;
const TIMING_BYTES = 12;
const LONG_HEADER_BYTES = 56;

/** The *traits* of a record are the bits of its shape that do not depend on its size. */
export const TIMED = 1;
const LONG = 2;
/** A key may be empty, so that alone does not identify a page. */
export const PAGE = 4;
const TYPE_SHIFT = 3;
const TYPE_MASK = 15;
const TRAITS = TIMED | PAGE | (TYPE_MASK << TYPE_SHIFT);

const UNITS_SHIFT = 7;
const SHORT_UNITS_MAX = 63;
const KEY_SHIFT = 13;
const KEY_MASK = 511;
const VALUE_SHIFT = 22;
/** This much also fits in the smallest long record, so any allocation above the needed size is large enough. */
const SHORT_CONTENT_BYTES_MAX = (SHORT_UNITS_MAX + 1) * UNIT - LONG_HEADER_BYTES;

const USED = 1 << 31;

export const STUB_BYTES = 8;
/** The value length of a record whose value is cold. The record holds the address of the value instead. */
export const STUB = -STUB_BYTES;

/** A key's value keeps 1/32 as room even over the budget, or every short `APPEND` would move all of it. */
const KEPT_ROOM_SHARE = 32;

/** Up to this size, a loop copies faster than a native call. */
const LOOPED_BYTES_MAX = 96;

/** Returns the smallest allocation for a key and a value of this total length. */
export function unitsFor(contentBytes: number, traits: number): number {
  const headerBytes = contentBytes > SHORT_CONTENT_BYTES_MAX ? LONG_HEADER_BYTES : shortHeaderBytesOf(traits);
  return (headerBytes + contentBytes + UNIT - 1) >>> 3;
}

function shortHeaderBytesOf(traits: number): number {
  return SHORT_HEADER_BYTES + (traits & TIMED) * TIMING_BYTES;
}

/** Lays out an allocation of `units`. If it is timed, the caller must write its expiry time and position. */
export function setShape(
  { words }: Slab,
  unit: number,
  traits: number,
  units: number,
  keyBytes: number,
  valueBytes: number,
): void {
  const word = unit * 2;
  if (units <= SHORT_UNITS_MAX) {
    words[word + SHAPE] =
      traits | (units << UNITS_SHIFT) | (keyBytes << KEY_SHIFT) | (valueBytes << VALUE_SHIFT);
    return;
  }
  words[word + SHAPE] = traits | LONG;
  words[word + UNITS] = units;
  words[word + KEY_BYTES] = keyBytes;
  words[word + VALUE_BYTES] = valueBytes;
}

/**
 * Copies a record into an allocation of `units`, which keeps its id. The copy has these traits, and the first
 * `valueBytes` of the value.
 */
export function copyRecord(
  source: Slab,
  from: number,
  target: Slab,
  to: number,
  traits: number,
  units: number,
  valueBytes: number,
): void {
  const keyBytes = keyBytesAt(source, from);
  setShape(target, to, traits, units, keyBytes, valueBytes);
  copyBytes(source, from * UNIT + NUMBERS_START, target, to * UNIT + NUMBERS_START, NUMBERS_BYTES);
  if ((traits & TIMED) !== 0) {
    setExpiryAt(target, to, expiryAt(source, from));
    setDuePositionAt(target, to, duePositionAt(source, from));
  }
  copyBytes(
    source,
    keyStartAt(source, from),
    target,
    keyStartAt(target, to),
    keyBytes + Math.abs(valueBytes),
  );
}

/** Both starts are multiples of 4, and the rest of the last word may be copied too. */
function copyBytes(source: Slab, from: number, target: Slab, to: number, bytes: number): void {
  if (bytes > LOOPED_BYTES_MAX) return target.bytes.set(source.range(from, bytes), to);
  for (let at = 0; at < bytes; at += 4)
    target.words[(to + at) >>> 2] = source.words[(from + at) >>> 2] as number;
}

export function idAt({ words }: Slab, unit: number): number {
  return (words[unit * 2 + ID] as number) & ~USED;
}

export function setIdAt({ words }: Slab, unit: number, id: number): void {
  words[unit * 2 + ID] = id;
}

/** Notes that the record was used while its slab was cooling. A copy does not have the mark. */
export function markUsed({ words }: Slab, unit: number): void {
  words[unit * 2 + ID] = (words[unit * 2 + ID] as number) | USED;
}

export function isUsed({ words }: Slab, unit: number): boolean {
  return ((words[unit * 2 + ID] as number) & USED) !== 0;
}

export function traitsAt({ words }: Slab, unit: number): number {
  return (words[unit * 2 + SHAPE] as number) & TRAITS;
}

export function isLong({ words }: Slab, unit: number): boolean {
  return ((words[unit * 2 + SHAPE] as number) & LONG) !== 0;
}

/** Returns a number below 16, which is 0 in a new record. */
export function typeAt({ words }: Slab, unit: number): number {
  return ((words[unit * 2 + SHAPE] as number) >>> TYPE_SHIFT) & TYPE_MASK;
}

export function setTypeAt({ words }: Slab, unit: number, type: number): void {
  const shape = words[unit * 2 + SHAPE] as number;
  words[unit * 2 + SHAPE] = (shape & ~(TYPE_MASK << TYPE_SHIFT)) | (type << TYPE_SHIFT);
}

/** Returns the size of the allocation, including its room. */
export function unitsAt({ words }: Slab, unit: number): number {
  const shape = words[unit * 2 + SHAPE] as number;
  return (shape & LONG) === 0
    ? (shape >>> UNITS_SHIFT) & SHORT_UNITS_MAX
    : (words[unit * 2 + UNITS] as number);
}

export function keyBytesAt({ words }: Slab, unit: number): number {
  const shape = words[unit * 2 + SHAPE] as number;
  return (shape & LONG) === 0 ? (shape >>> KEY_SHIFT) & KEY_MASK : (words[unit * 2 + KEY_BYTES] as number);
}

/** The result may be `STUB`. */
export function valueBytesAt({ words }: Slab, unit: number): number {
  const shape = words[unit * 2 + SHAPE] as number;
  return (shape & LONG) === 0 ? shape >> VALUE_SHIFT : (words[unit * 2 + VALUE_BYTES] as number);
}

/** The key begins at a multiple of 4 bytes. */
export function keyStartAt({ words }: Slab, unit: number): number {
  const shape = words[unit * 2 + SHAPE] as number;
  return unit * UNIT + ((shape & LONG) === 0 ? shortHeaderBytesOf(shape) : LONG_HEADER_BYTES);
}

export function valueStartAt({ words }: Slab, unit: number): number {
  const shape = words[unit * 2 + SHAPE] as number;
  if ((shape & LONG) !== 0) return unit * UNIT + LONG_HEADER_BYTES + (words[unit * 2 + KEY_BYTES] as number);
  return unit * UNIT + shortHeaderBytesOf(shape) + ((shape >>> KEY_SHIFT) & KEY_MASK);
}

/** `field` is one of the four numbers of 48 bits. */
export function numberAt({ words, halves }: Slab, unit: number, field: number): number {
  const lower = (words[unit * 2 + field] as number) >>> 0;
  const upper = halves[unit * 4 + UPPER + field] as number;
  return upper === 0 ? lower : upper * LOWER_RANGE + lower;
}

export function setNumberAt({ words, halves }: Slab, unit: number, field: number, value: number): void {
  words[unit * 2 + field] = value;
  halves[unit * 4 + UPPER + field] = value < LOWER_RANGE ? 0 : value / LOWER_RANGE;
}

export function raiseVersionAt({ words, halves }: Slab, unit: number): void {
  const lower = ((words[unit * 2 + VERSION] as number) + 1) | 0;
  words[unit * 2 + VERSION] = lower;
  if (lower === 0) halves[unit * 4 + UPPER + VERSION] = (halves[unit * 4 + UPPER + VERSION] as number) + 1;
}

/** Returns 0 if the record has no expiry time. */
export function expiryAt({ words, numbers }: Slab, unit: number): number {
  return ((words[unit * 2 + SHAPE] as number) & TIMED) === 0 ? 0 : (numbers[unit + EXPIRES_AT / 2] as number);
}

/** The record must be timed. */
export function setExpiryAt({ numbers }: Slab, unit: number, expiresAtMs: number): void {
  numbers[unit + EXPIRES_AT / 2] = expiresAtMs;
}

/** Returns −1 if the record is in no expiry heap. */
export function duePositionAt({ words }: Slab, unit: number): number {
  return ((words[unit * 2 + SHAPE] as number) & TIMED) === 0 ? -1 : (words[unit * 2 + DUE] as number);
}

/** The record must be timed. */
export function setDuePositionAt({ words }: Slab, unit: number, position: number): void {
  words[unit * 2 + DUE] = position;
}

/** Returns the size of the record, excluding its room. */
export function unitsNeeded(slab: Slab, unit: number): number {
  return unitsFor(keyBytesAt(slab, unit) + Math.abs(valueBytesAt(slab, unit)), traitsAt(slab, unit));
}

/** Returns the space that the record can release. */
export function roomOf(slab: Slab, unit: number): number {
  return roomFor(unitsAt(slab, unit), keyBytesAt(slab, unit), valueBytesAt(slab, unit), traitsAt(slab, unit));
}

export function roomFor(units: number, keyBytes: number, valueBytes: number, traits: number): number {
  const needed = unitsFor(keyBytes + Math.abs(valueBytes), traits);
  const kept = keyBytes === 0 ? 0 : (needed / KEPT_ROOM_SHARE) | 0;
  return Math.max(0, units - needed - kept);
}
