/**
 * Length-prefixed byte strings, held as latin1 text with one character per byte. A length up to 127 takes one
 * byte, a length up to 16,383 takes two, and so on.
 */

/** Returns the size of the prefix that encodes `length`. */
export function lengthBytes(length: number): number {
  if (length < 0x80) return 1;
  if (length < 0x4000) return 2;
  if (length < 0x20_0000) return 3;
  return length < 0x1000_0000 ? 4 : 5;
}

/** Returns the prefix that encodes `length`. */
export function lengthText(length: number): string {
  if (length < 0x80) return String.fromCharCode(length);
  if (length < 0x4000) return String.fromCharCode((length & 0x7f) | 0x80, length >>> 7);
  return String.fromCharCode((length & 0x7f) | 0x80) + lengthText(length >>> 7);
}

/** The text with its length in front. */
export function withLength(text: string): string {
  return lengthText(text.length) + text;
}

/** Decodes the length prefix at `offset`. The content starts `lengthBytes` bytes later. */
export function lengthAt(bytes: Uint8Array, offset: number): number {
  const first = bytes[offset] as number;
  if (first < 0x80) return first;
  const second = bytes[offset + 1] as number;
  if (second < 0x80) return (first & 0x7f) | (second << 7);
  return (first & 0x7f) | ((second & 0x7f) << 7) | (lengthAt(bytes, offset + 2) << 14);
}

/** Like `lengthAt`, but reads from a string. */
export function lengthIn(text: string, offset: number): number {
  let at = offset;
  let byte = text.charCodeAt(at);
  let length = byte & 0x7f;
  for (let shift = 7; byte >= 0x80; shift += 7) {
    at += 1;
    byte = text.charCodeAt(at);
    length |= (byte & 0x7f) << shift;
  }
  return length;
}

/** Returns the end offset of the length-prefixed entry at `start`. */
export function endIn(text: string, start: number): number {
  const first = text.charCodeAt(start);
  if (first < 0x80) return start + 1 + first;
  const length = lengthIn(text, start);
  return start + lengthBytes(length) + length;
}

/**
 * Whether `entry` is at `at`, after a one-byte length. Names mostly differ at the end, so it compares
 * backwards.
 */
export function isEntryAt(text: string, at: number, entry: string): boolean {
  let left = entry.length;
  if (text.charCodeAt(at) !== left) return false;
  while (left > 0 && text.charCodeAt(at + left) === entry.charCodeAt(left - 1)) left -= 1;
  return left === 0;
}

/** Replaces the range [start, end) of a text. */
export function spliced(text: string, start: number, end: number, inserted: string): string {
  return start === text.length ? text + inserted : text.slice(0, start) + inserted + text.slice(end);
}

/** Reads consecutive length-prefixed strings. */
export class EntryReader {
  readonly #text: string;
  #at: number;

  constructor(text: string, from = 0) {
    this.#text = text;
    this.#at = from;
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#text.length;
  }

  /** Returns the next string without its first `skipped` bytes. */
  next(skipped = 0): string {
    const length = lengthIn(this.#text, this.#at);
    const start = this.#at + lengthBytes(length);
    this.#at = start + length;
    return this.#text.slice(start + skipped, this.#at);
  }

  /** Returns the remaining text, which has no length prefix. */
  rest(): string {
    const rest = this.#text.slice(this.#at);
    this.#at = this.#text.length;
    return rest;
  }
}

/** Returns all length-prefixed strings in a text. */
export function textsIn(text: string, from = 0): string[] {
  const texts: string[] = [];
  for (const reader = new EntryReader(text, from); !reader.isAtEnd;) texts.push(reader.next());
  return texts;
}
