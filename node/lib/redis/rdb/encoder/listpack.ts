/** Encodes a listpack: size 4 · number of items 2 · items, each followed by its own size · end marker 1. */
import type { Integer } from '../../integer.ts';
import { END_OF_SEQUENCE, UNCOUNTED } from '../packed-sequences.ts';
import { encodeLength, framed, littleEndian, type Pieces, type Text } from './pieces.ts';

export type ListpackItem = Integer | Text;

/** The header and the end marker. */
const FIXED_BYTES = 7;

/**
 * Redis up to 8.6 and Valkey up to 9.0 pad these item sizes with a leading zero, and later releases do not.
 * A server computes the width instead of reading it, whatever the RDB version, and crashes on the other form.
 * No encoding suits both, because a string of such a length has only one possible head.
 */
const BOUNDARY_SIZES: ReadonlySet<number> = new Set([2 ** 14 - 1, 2 ** 21 - 1, 2 ** 28 - 1]);

/** Yields the listpack as an RDB string. Returns whether an item has one of the `BOUNDARY_SIZES`. */
export function* encodeListpack(items: readonly ListpackItem[], padsBoundaries: boolean): Pieces<boolean> {
  let bytes = FIXED_BYTES;
  let hasBoundarySize = false;
  for (const item of items) {
    const itemBytes = headOf(item).length + bodyOf(item).length;
    bytes += itemBytes + tailOf(itemBytes, padsBoundaries).length;
    hasBoundarySize ||= BOUNDARY_SIZES.has(itemBytes);
    yield '';
  }
  yield encodeLength(bytes) + littleEndian(bytes, 4) + littleEndian(Math.min(items.length, UNCOUNTED), 2);
  for (const item of items) {
    const [head, body] = [headOf(item), bodyOf(item)];
    yield* framed(head, body, tailOf(head.length + body.length, padsBoundaries));
  }
  yield String.fromCharCode(END_OF_SEQUENCE);
  return hasBoundarySize;
}

function isInteger(item: ListpackItem): item is Integer {
  return typeof item === 'number' || typeof item === 'bigint';
}

function bodyOf(item: ListpackItem): Text {
  return isInteger(item) ? '' : item;
}

function headOf(item: ListpackItem): string {
  if (isInteger(item)) return encodeInteger(item);
  const { length } = item;
  if (length < 0x40) return String.fromCharCode(0x80 | length);
  if (length < 0x1000) return String.fromCharCode(0xe0 | (length >> 8), length & 0xff);
  return `\u00f0${littleEndian(length, 4)}`;
}

function encodeInteger(integer: Integer): string {
  if (integer >= 0 && integer < 0x80) return String.fromCharCode(Number(integer));
  if (integer >= -(2 ** 15) && integer < 2 ** 15) return `\u00f1${littleEndian(integer, 2)}`;
  if (integer >= -(2 ** 31) && integer < 2 ** 31) return `\u00f3${littleEndian(integer, 4)}`;
  return `\u00f4${littleEndian(integer, 8)}`;
}

function tailOf(bytes: number, padsBoundaries: boolean): string {
  const tail = backLength(bytes);
  return padsBoundaries && BOUNDARY_SIZES.has(bytes) ? `\0${'\u00ff'.repeat(tail.length)}` : tail;
}

/** The size is read backwards, seven bits per byte. The highest bit says that another byte precedes. */
function backLength(bytes: number): string {
  if (bytes < 0x80) return String.fromCharCode(bytes);
  return backLength(bytes >>> 7) + String.fromCharCode((bytes & 0x7f) | 0x80);
}
