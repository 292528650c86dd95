/**
 * The value that the record of a collection has. A small collection is *packed*: its elements stand in the value one behind the other, in
 * the order in which they came. The elements of a large one are in sequences (`sequence.ts`), and the value says where:
 *
 *     packed       0 · elements, as the type writes them; 2 · elements in a sorted order, where a type has one
 *     sequences    1 · bytes of all elements 6 · number of sequences 1 · sequences, each: page 4 · height 1 · length 4 · what the type adds
 *
 * Pages mean nothing outside of this process: a snapshot has zeros there, and the elements in a section of their own.
 */
import type { ValueType } from '../heap/value-type.ts';
import type { SequenceRoot } from './pages/sequence.ts';

const PACKED = '\0';
const SEQUENCES = '\u0001';
const PACKED_SORTED = '\u0002';
const COUNT_AT = 7;
const ROOTS_AT = 8;
/** Page, height and length. */
const ROOT_BYTES = 9;
/** Of the 7 or 8 bytes that lists and streams count for an element besides its own. */
const FULL_PAGE_SAVING_BYTES = 6;

/** What a collection with sequences consists of. */
export interface ElementPlaces {
  /** Of the elements, with a fixed part for each: see `elementMemory`. */
  readonly bytes: number;
  readonly roots: readonly SequenceRoot[];
  /** What the type keeps besides, if anything. */
  readonly own?: string;
}

export function packedValue(elements: string, isSorted = false): string {
  return (isSorted ? PACKED_SORTED : PACKED) + elements;
}

/** The packed elements; undefined when they are in sequences. */
export function packedElements(value: string): string | undefined {
  return value.startsWith(SEQUENCES) ? undefined : value.slice(1);
}

/** Whether the elements are packed in a sorted order: a set of integers, or a hash whose fields have deadlines. */
export function isSortedValue(value: string): boolean {
  return value.startsWith(PACKED_SORTED);
}

export function placesValue({ bytes, roots, own = '' }: ElementPlaces): string {
  // Each change of a large collection writes it: few pieces are much faster than one for each byte.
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

/** The same with sequences that have a length and no pages: as a snapshot holds it. Of any other value, itself. */
export function withoutPages(value: string): string {
  const places = elementPlaces(value);
  if (places === undefined) return value;
  return placesValue({
    ...places,
    roots: places.roots.map(({ length }) => ({ page: 0, height: 0, length })),
  });
}

/** How many sequences it has; 0 when it is packed. */
export function sequenceCount(value: string): number {
  return value.startsWith(SEQUENCES) ? value.charCodeAt(COUNT_AT) : 0;
}

/** Where that stands which the type adds. */
export function ownPartAt(sequences: number): number {
  return ROOTS_AT + sequences * ROOT_BYTES;
}

/** Undefined when the collection is packed. */
export function elementPlaces(value: string): ElementPlaces | undefined {
  if (!value.startsWith(SEQUENCES)) return undefined;
  const roots = [rootAt(value, ROOTS_AT)];
  const end = ownPartAt(value.charCodeAt(COUNT_AT));
  for (let at = ROOTS_AT + ROOT_BYTES; at < end; at += ROOT_BYTES) roots.push(rootAt(value, at));
  return { bytes: integerAt(value, 1, 6), roots, own: value.slice(end) };
}

/**
 * The memory of the pages of a collection, as it counts in the size of the data; 0 when it is packed. The pages themselves differ between
 * replicas, so it is an estimate, which `element-memory.test.ts` holds against them.
 */
export function elementMemory(type: ValueType, value: string): number {
  if (!value.startsWith(SEQUENCES)) return 0;
  const bytes = integerAt(value, 1, 6);
  // Where elements come in at any place, each page keeps room to grow.
  if (type !== 'list' && type !== 'stream') return bytes + Math.floor(bytes / 5);
  // Full pages take less than the fixed part for each element.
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
