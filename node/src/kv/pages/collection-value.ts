/**
 * The record value of a collection. A small collection is *packed*: the value holds its elements
 * consecutively, in insertion order. A large one keeps its elements in sequences (`sequence.ts`), and the
 * value points to them:
 *
 *     packed       0 · elements, as the type writes them;
 *                  2 · elements in a sorted order, where a type has one
 *     sequences    1 · bytes of all elements 6 · number of sequences 1 · sequences, each: page 4 ·
 *                  height 1 · length 4 · what the type adds
 *
 * Page numbers are meaningless outside this process. A snapshot stores zeros in their place, and keeps the
 * elements in a separate section.
 */
import { SEQUENCES_TAG, type StoredType } from '../heap/value-type.ts';
import type { SequenceRoot } from './sequence.ts';

const PACKED = '\0';
const SEQUENCES = String.fromCharCode(SEQUENCES_TAG);
const PACKED_SORTED = '\u0002';
const COUNT_AT = 7;
const ROOTS_AT = 8;
/** Page, height and length. */
export const ROOT_BYTES = 9;
/** Full pages save this much of the 7 or 8 bytes of overhead that lists and streams count per element. */
const FULL_PAGE_SAVING_BYTES = 6;
/** Each piece of a Bloom filter has a page, which has a header, an address and an entry in its parent. */
const FILTER_PAGE_OVERHEAD_BYTES = 96;

/** The parts of a collection that is stored in sequences. */
export interface ElementPlaces {
  /** The size of the elements, including a fixed overhead for each. See `elementMemory`. */
  readonly bytes: number;
  readonly roots: readonly SequenceRoot[];
  /** Additional data of the type, which may be empty. */
  readonly own: string;
}

/**
 * The value of a collection in the form that commands use: a packed value as it is, and any other decoded.
 */
export type Contents = string | ElementPlaces;

export function contentsOfValue(value: string): Contents {
  return elementPlaces(value) ?? value;
}

export function valueOfContents(contents: Contents): string {
  return typeof contents === 'string' ? contents : placesValue(contents);
}

/** Returns the length of `valueOfContents`. */
export function encodedBytes(contents: Contents): number {
  return typeof contents === 'string'
    ? contents.length
    : ownPartAt(contents.roots.length) + contents.own.length;
}

function hasSequences(value: string): boolean {
  return value[0] === SEQUENCES;
}

export function packedValue(elements: string, isSorted = false): string {
  return (isSorted ? PACKED_SORTED : PACKED) + elements;
}

/** The packed elements; undefined when they are in sequences. */
export function packedElements(value: string): string | undefined {
  return hasSequences(value) ? undefined : value.slice(1);
}

/**
 * Whether the elements are packed in sorted order, as in a set of integers or a hash whose fields have TTLs.
 */
export function isSortedValue(value: string): boolean {
  return value[0] === PACKED_SORTED;
}

/** Has room for any number of sequences that the format allows. */
const SCRATCH = Buffer.alloc(ownPartAt(0xff));
const SCRATCH_VIEW = new DataView(SCRATCH.buffer, SCRATCH.byteOffset);

export function placesValue(places: ElementPlaces): string {
  return SCRATCH.latin1Slice(0, writePlaces(SCRATCH_VIEW, 0, places)) + places.own;
}

/** Writes the value up to the type's additional data, and returns the offset at which that data belongs. */
export function writePlaces(target: DataView, start: number, { bytes, roots }: ElementPlaces): number {
  target.setUint8(start, SEQUENCES_TAG);
  target.setUint32(start + 1, bytes, true);
  target.setUint16(start + 5, bytes / 2 ** 32, true);
  target.setUint8(start + COUNT_AT, roots.length);
  let at = start + ROOTS_AT;
  for (let index = 0; index < roots.length; index += 1, at += ROOT_BYTES) {
    const { page, height, length } = roots[index] as SequenceRoot;
    target.setUint32(at, page, true);
    target.setUint8(at + 4, height);
    target.setUint32(at + 5, length, true);
  }
  return at;
}

/**
 * Returns the value as a snapshot stores it: sequences have a length but no pages. Other values are
 * unchanged.
 */
export function withoutPages(value: string): string {
  const places = elementPlaces(value);
  if (places === undefined) return value;
  return placesValue({
    ...places,
    roots: places.roots.map(({ length }) => ({ page: 0, height: 0, length })),
  });
}

/** Returns the number of sequences, which is 0 for a packed collection. */
export function sequenceCount(value: string): number {
  return hasSequences(value) ? value.charCodeAt(COUNT_AT) : 0;
}

/** Returns the offset of the type's additional data. */
export function ownPartAt(sequences: number): number {
  return ROOTS_AT + sequences * ROOT_BYTES;
}

/** Undefined when the collection is packed. */
export function elementPlaces(value: string): ElementPlaces | undefined {
  if (!hasSequences(value)) return undefined;
  const roots = [rootAt(value, ROOTS_AT)];
  const end = ownPartAt(value.charCodeAt(COUNT_AT));
  for (let at = ROOTS_AT + ROOT_BYTES; at < end; at += ROOT_BYTES) roots.push(rootAt(value, at));
  return { bytes: integerAt(value, 1, 6), roots, own: value.slice(end) };
}

/**
 * Estimates the memory of a collection's pages for the data size, or returns 0 if it is packed. The actual
 * pages differ between replicas. `element-memory.test.ts` compares the estimate with them.
 */
export function elementMemory(type: StoredType, value: string): number {
  return contentsMemory(type, contentsOfValue(value));
}

/** Like `elementMemory`, for a value that is already decoded. */
export function contentsMemory(type: StoredType, contents: Contents): number {
  return typeof contents === 'string' ? 0 : placesMemory(type, contents);
}

function placesMemory(type: StoredType, places: ElementPlaces): number {
  const { bytes, roots } = places;
  // A string counts its length, however it is stored.
  if (type === 'pieces') return bytes - encodedBytes(places);
  if (type === 'bloom') return bytes + (roots[0] as SequenceRoot).length * FILTER_PAGE_OVERHEAD_BYTES;
  // These types insert at any position, so each page keeps spare capacity.
  if (type !== 'list' && type !== 'stream' && type !== 'json') return bytes + Math.floor(bytes / 5);
  // Full pages use less than the fixed overhead per element.
  return bytes + Math.floor(bytes / 11) - (roots[0] as SequenceRoot).length * FULL_PAGE_SAVING_BYTES;
}

export function rootAt(value: string, at: number): SequenceRoot {
  return {
    page: integerAt(value, at, 4),
    height: value.charCodeAt(at + 4),
    length: integerAt(value, at + 5, 4),
  };
}

export function integerText(value: number, bytes: number): string {
  let text = '';
  for (let index = 0, left = value; index < bytes; index += 1, left = Math.floor(left / 256)) {
    text += String.fromCharCode(left % 256);
  }
  return text;
}

export function integerAt(text: string, at: number, bytes: number): number {
  let value = 0;
  for (let index = bytes - 1; index >= 0; index -= 1) value = value * 256 + text.charCodeAt(at + index);
  return value;
}
