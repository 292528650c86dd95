/**
 * An entry that is longer than a leaf has a leaf of its own, which never changes: replacing the entry
 * replaces the leaf. Views, paused reads and rollbacks therefore need no copy of it, and changes to its
 * neighbours do not touch it. It is written once, and only the parts that a command needs are read.
 */
import type { ElementMeter } from '../metering/element-meter.ts';
import { lengthAt, lengthBytes } from './entry-text.ts';
import { HEAD_BYTES } from './page-layout.ts';

/** An entry with more bytes than this is long. */
export const SHORT_ENTRY_BYTES_MAX = 4096;

/** An entry that has been found in a sequence. */
export type StoredEntry = string | LongEntry;

/** An entry to be stored. A long one may come in parts, because joining them would copy them. */
export type NewEntry = string | readonly string[];

export function newEntry(head: string, body: string, tail = ''): NewEntry {
  const isShort = body.length + tail.length <= SHORT_ENTRY_BYTES_MAX;
  return isShort ? head + body + tail : [head, body, tail];
}

export function entryLength(entry: NewEntry): number {
  return typeof entry === 'string' ? entry.length : entry.reduce((sum, part) => sum + part.length, 0);
}

/** See `RecordHeap.locatePart`. */
export interface PageSource {
  readonly start: number;
  readonly end: number;
  locatePart(page: number, from: number, to: number): Buffer;
}

export function isLongLeaf(pages: PageSource, leaf: number, shortBytesMax = SHORT_ENTRY_BYTES_MAX): boolean {
  const bytes = pages.locatePart(leaf, 0, HEAD_BYTES);
  return pages.end - pages.start > shortBytesMax && lengthAt(bytes, pages.start) > shortBytesMax;
}

/** Refers to a long entry without reading it. It must not be read after the entry has been removed. */
export class LongEntry {
  readonly length: number;
  readonly #pages: PageSource;
  readonly #page: number;
  readonly #meter: ElementMeter;
  /** The offset within the page. */
  readonly #offset: number;

  /** Refers to the entry of a leaf without its first `skipped` bytes. */
  constructor(pages: PageSource, page: number, meter: ElementMeter, skipped = 0) {
    const length = lengthAt(pages.locatePart(page, 0, HEAD_BYTES), pages.start);
    this.length = length - skipped;
    this.#pages = pages;
    this.#page = page;
    this.#meter = meter;
    this.#offset = lengthBytes(length) + skipped;
  }

  /** Copies the bytes in the range [from, to). Neither position may be negative. */
  slice(from: number, to = this.length): string {
    const end = Math.min(to, this.length);
    if (from >= end) return '';
    this.#meter.copied(end - from);
    const bytes = this.#pages.locatePart(this.#page, this.#offset + from, this.#offset + end);
    const start = this.#pages.start + this.#offset;
    return bytes.latin1Slice(start + from, start + end);
  }

  /** Decodes the length prefix at an offset within the entry. */
  lengthAt(offset: number): number {
    const at = this.#offset + offset;
    return lengthAt(this.#pages.locatePart(this.#page, at, at + HEAD_BYTES), this.#pages.start + at);
  }

  /** Compares the bytes from `from` on with a text. See `compareBytes`. */
  compare(from: number, text: string): number {
    this.#meter.copied(Math.min(this.length - from, text.length));
    const bytes = this.#pages.locatePart(this.#page, this.#offset + from, this.#offset + from + text.length);
    const start = this.#pages.start + this.#offset;
    return compareBytes(bytes, start + from, start + this.length, text);
  }
}

export function textOf(entry: StoredEntry): string {
  return typeof entry === 'string' ? entry : entry.slice(0);
}

/** Reads the long entries of an array, in place. */
export function textsOf(entries: StoredEntry[]): string[] {
  for (let index = 0; index < entries.length; index += 1)
    entries[index] = textOf(entries[index] as StoredEntry);
  return entries as string[];
}

/** Reads a long entry only if it has the length of the text. */
export function isSameEntry(entry: StoredEntry, text: string): boolean {
  if (typeof entry === 'string') return entry === text;
  return entry.length === text.length && entry.compare(0, text) === 0;
}

/** Most texts differ or end within this many bytes, where a loop is faster than a call into the runtime. */
const LOOPED_BYTES = 128;
/** The rest is compared in blocks that are small enough for the young generation of the JavaScript heap. */
const BLOCK_BYTES = 16 * 1024;

/** The result is negative if the bytes in [start, end) sort before the text, and 0 if they equal it. */
export function compareBytes(bytes: Buffer, start: number, end: number, text: string): number {
  const common = Math.min(end - start, text.length);
  const looped = Math.min(common, LOOPED_BYTES);
  for (let index = 0; index < looped; index += 1) {
    const order = (bytes[start + index] as number) - text.charCodeAt(index);
    if (order !== 0) return order;
  }
  for (let from = looped; from < common; from += BLOCK_BYTES) {
    const to = Math.min(common, from + BLOCK_BYTES);
    const block = bytes.latin1Slice(start + from, start + to);
    const other = text.slice(from, to);
    if (block !== other) return block < other ? -1 : 1;
  }
  return end - start - text.length;
}
