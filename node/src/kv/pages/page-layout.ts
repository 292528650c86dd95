/**
 * The bytes of the pages of a sequence. Runs and local snapshots store them, but they never leave the replica.
 *
 *     leaf    the entries, each with its length in front (`entry-text.ts`)
 *     node    its children, each: page 4 · first leaf below it 4 · entries below it 4 ·
 *             prefix of its first entry 4
 *
 * A *prefix* is the first four bytes of an entry as a signed number in the same order. Where prefixes differ,
 * a search reads no other page.
 */
import { lengthAt, lengthBytes } from './entry-text.ts';

/** The layout above. */
export const CHILD_BYTES = 16;
export const FIRST_LEAF = 4;
export const COUNT = 8;
export const PREFIX = 12;
export const WORD_BYTES = 4;
/** The length and the prefix of a leaf's first entry lie within this many bytes. */
export const HEAD_BYTES = 16;
const SIGN = 1 << 31;

export interface Child {
  readonly page: number;
  readonly firstLeaf: number;
  readonly count: number;
  /** If it is undefined, it has to be read from the first leaf, which may be on disk. */
  readonly prefix?: number | undefined;
}

/** Reads a big-endian word. The methods of `Buffer` are several times slower because of their checks. */
export function wordAt(bytes: Uint8Array, at: number): number {
  return (
    ((bytes[at] as number) << 24) |
    ((bytes[at + 1] as number) << 16) |
    ((bytes[at + 2] as number) << 8) |
    (bytes[at + 3] as number)
  );
}

export function wordText(word: number): string {
  return String.fromCharCode(word >>> 24, (word >>> 16) & 0xff, (word >>> 8) & 0xff, word & 0xff);
}

export function wordIn(text: string, at: number): number {
  return (
    (text.charCodeAt(at) << 24) |
    (text.charCodeAt(at + 1) << 16) |
    (text.charCodeAt(at + 2) << 8) |
    text.charCodeAt(at + 3)
  );
}

/** Returns the prefix of an entry that starts with this word. */
export function prefixOf(word: number): number {
  return word ^ SIGN;
}

/**
 * Returns the prefix of the entry at `at`. Only lists have entries under 4 bytes, and they are never
 * searched.
 */
export function prefixAt(bytes: Uint8Array, at: number): number {
  const length = lengthAt(bytes, at);
  return length < 4 ? 0 : prefixOf(wordAt(bytes, at + lengthBytes(length)));
}

/** Returns the offset of the entry that is `position` entries after the one at `start`. */
export function entryAt(bytes: Uint8Array, start: number, position: number): number {
  let at = start;
  for (let index = 0; index < position; index += 1) {
    const length = lengthAt(bytes, at);
    at += lengthBytes(length) + length;
  }
  return at;
}

export function readChild(bytes: Uint8Array, at: number): Child {
  return {
    page: wordAt(bytes, at),
    firstLeaf: wordAt(bytes, at + FIRST_LEAF),
    count: wordAt(bytes, at + COUNT),
    prefix: wordAt(bytes, at + PREFIX),
  };
}

/** The pages directly below a node. */
export function childPages(node: string): number[] {
  const pages: number[] = [];
  for (let at = 0; at < node.length; at += CHILD_BYTES) pages.push(wordIn(node, at));
  return pages;
}
