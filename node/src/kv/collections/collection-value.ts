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
import type { StoredType } from '../heap/value-type.ts';
import type { SequenceRoot } from './pages/sequence.ts';

const PACKED = '\0';
const SEQUENCES = '\u0001';
const PACKED_SORTED = '\u0002';
const COUNT_AT = 7;
const ROOTS_AT = 8;
/** Page, height and length. */
const ROOT_BYTES = 9;
/** Full pages save this much of the 7 or 8 bytes of overhead that lists and streams count per element. */
const FULL_PAGE_SAVING_BYTES = 6;

/** The parts of a collection that is stored in sequences. */
export interface ElementPlaces {
  /** The size of the elements, including a fixed overhead for each. See `elementMemory`. */
  readonly bytes: number;
  readonly roots: readonly SequenceRoot[];
  /** Additional data of the type, if any. */
  readonly own?: string;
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

export function placesValue({ bytes, roots, own = '' }: ElementPlaces): string {
  // This runs on every change of a large collection. A few concatenations are much faster than one per byte.
  const high = Math.floor(bytes / 2 ** 32);
  let text = String.fromCharCode(
    SEQUENCES.charCodeAt(0),
    bytes & 0xff,
    (bytes >>> 8) & 0xff,
    (bytes >>> 16) & 0xff,
    bytes >>> 24,
    high & 0xff,
    high >>> 8,
    roots.length,
  );
  for (const { page, height, length } of roots) {
    text += String.fromCharCode(
      page & 0xff,
      (page >>> 8) & 0xff,
      (page >>> 16) & 0xff,
      page >>> 24,
      height,
      length & 0xff,
      (length >>> 8) & 0xff,
      (length >>> 16) & 0xff,
      length >>> 24,
    );
  }
  return text + own;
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
  if (!hasSequences(value)) return 0;
  const bytes = integerAt(value, 1, 6);
  // A string counts its length, however it is stored.
  if (type === 'pieces') return bytes - value.length;
  // These types insert at any position, so each page keeps spare capacity.
  if (type !== 'list' && type !== 'stream') return bytes + Math.floor(bytes / 5);
  // Full pages use less than the fixed overhead per element.
  return bytes + Math.floor(bytes / 11) - integerAt(value, ROOTS_AT + 5, 4) * FULL_PAGE_SAVING_BYTES;
}

function rootAt(value: string, at: number): SequenceRoot {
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
