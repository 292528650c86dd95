/**
 * Bytes in front of which their length stands, as latin1 text, one character a byte: up to 127 in one byte, up to 16,383 in two, and so on.
 */

/** What a length takes. */
export function lengthBytes(length: number): number {
  if (length < 0x80) return 1;
  if (length < 0x4000) return 2;
  return length < 0x20_0000 ? 3 : 4;
}

/** The text with its length in front. */
export function withLength(text: string): string {
  const { length } = text;
  if (length < 0x80) return String.fromCharCode(length) + text;
  if (length < 0x4000) return String.fromCharCode((length & 0x7f) | 0x80, length >>> 7) + text;
  if (length < 0x20_0000) {
    return String.fromCharCode((length & 0x7f) | 0x80, ((length >>> 7) & 0x7f) | 0x80, length >>> 14) + text;
  }
  return (
    String.fromCharCode(
      (length & 0x7f) | 0x80,
      ((length >>> 7) & 0x7f) | 0x80,
      ((length >>> 14) & 0x7f) | 0x80,
      length >>> 21,
    ) + text
  );
}

/** The length that stands at a place in bytes. Behind it, after `lengthBytes`, is what it is the length of. */
export function lengthAt(bytes: Uint8Array, offset: number): number {
  const first = bytes[offset] as number;
  if (first < 0x80) return first;
  const second = bytes[offset + 1] as number;
  if (second < 0x80) return (first & 0x7f) | (second << 7);
  const third = bytes[offset + 2] as number;
  if (third < 0x80) return (first & 0x7f) | ((second & 0x7f) << 7) | (third << 14);
  return (
    (first & 0x7f) | ((second & 0x7f) << 7) | ((third & 0x7f) << 14) | ((bytes[offset + 3] as number) << 21)
  );
}

/** The same in a text. */
function lengthIn(text: string, offset: number): number {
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

/** Where what begins at a place in a text ends, with its length in front. */
export function endIn(text: string, start: number): number {
  const length = lengthIn(text, start);
  return start + lengthBytes(length) + length;
}

/** Whether a text stands at a place, with its length in one byte in front. Names mostly differ at their end, so that is compared first. */
export function isEntryAt(text: string, at: number, entry: string): boolean {
  let left = entry.length;
  if (text.charCodeAt(at) !== left) return false;
  while (left > 0 && text.charCodeAt(at + left) === entry.charCodeAt(left - 1)) left -= 1;
  return left === 0;
}

/** Reads such texts one after the other. */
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

  /** Without so many of its first bytes. */
  next(skipped = 0): string {
    const length = lengthIn(this.#text, this.#at);
    const start = this.#at + lengthBytes(length);
    this.#at = start + length;
    return this.#text.slice(start + skipped, this.#at);
  }

  /** What follows, without a length in front. */
  rest(): string {
    const rest = this.#text.slice(this.#at);
    this.#at = this.#text.length;
    return rest;
  }
}

/** All that stand in a text. */
export function textsIn(text: string, from = 0): string[] {
  const texts: string[] = [];
  for (const reader = new EntryReader(text, from); !reader.isAtEnd;) texts.push(reader.next());
  return texts;
}
