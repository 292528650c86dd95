/** Reads the parts of the entries of a sequence without copying long ones. */
import type { Text } from '../../../lib/redis/rdb/encoder/pieces.ts';
import type { Counted } from '../../../lib/redis/rdb/encoder/source-value.ts';
import { lengthBytes, lengthIn } from '../pages/entry-text.ts';
import { SHORT_ENTRY_BYTES_MAX, type StoredEntry } from '../pages/long-entry.ts';
import type { Sequence } from '../pages/sequence.ts';

export function countedIn<Item>(sequence: Sequence, read: (entry: StoredEntry) => Item): Counted<Item> {
  return { length: sequence.length, all: () => sequence.from(0).map(read) };
}

/** Returns the range [start, end). A short one is always a string, so that it can be compared. */
export function rangeOf(entry: StoredEntry, start: number, end: number): Text {
  if (end - start <= SHORT_ENTRY_BYTES_MAX) return entry.slice(start, end);
  return { length: end - start, slice: (from, to) => entry.slice(start + from, start + to) };
}

/** Returns the length-prefixed text at an offset, and the offset after it. */
export function prefixedAt(entry: StoredEntry, at: number): { readonly text: Text; readonly end: number } {
  const length = typeof entry === 'string' ? lengthIn(entry, at) : entry.lengthAt(at);
  const start = at + lengthBytes(length);
  return { text: rangeOf(entry, start, start + length), end: start + length };
}
