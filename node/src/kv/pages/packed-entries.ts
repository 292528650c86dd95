/**
 * A few ordered entries, stored as consecutive length-prefixed strings (`entry-text.ts`). The class is used
 * like a sequence, but needs no pages.
 */
import { endIn, EntryReader, spliced, withLength } from './entry-text.ts';

export class PackedEntries {
  #text: string;
  /** The length is computed lazily. */
  #length: number | undefined;
  /** The offsets of all entries, if an iteration has found them since the last change. */
  #starts: readonly number[] | undefined;

  constructor(text = '') {
    this.#text = text;
  }

  get text(): string {
    return this.#text;
  }

  get length(): number {
    this.#length ??= countIn(this.#text);
    return this.#length;
  }

  /** The entry at a position below `length`. */
  get(position: number): string {
    return new EntryReader(this.#text, this.#startOf(position)).next();
  }

  /** Returns the entries in the range [from, to). */
  slice(from: number, to: number): string[] {
    const entries: string[] = [];
    const reader = new EntryReader(this.#text, this.#startOf(from));
    while (entries.length < to - from) entries.push(reader.next());
    return entries;
  }

  /** Iterates from a position in the given direction. */
  *from(position: number, direction: 1 | -1 = 1): Generator<string> {
    // Decode lazily, because most callers need only a few entries.
    const text = this.#text;
    const starts: number[] = [];
    for (let at = 0; at < text.length; at = endIn(text, at)) starts.push(at);
    this.#starts = starts;
    for (let index = position; index >= 0 && index < starts.length; index += direction)
      yield new EntryReader(text, starts[index]).next();
  }

  insert(position: number, entry: string): void {
    this.#splice(position, 0, withLength(entry), 1);
  }

  replace(position: number, entry: string): void {
    this.#splice(position, 1, withLength(entry), 1);
  }

  /** Removes the entries in the range [from, to). */
  remove(from: number, to: number): void {
    this.#splice(from, to - from, '', 0);
  }

  /** Replaces `removed` entries with a text of `added` entries. */
  #splice(position: number, removed: number, inserted: string, added: number): void {
    const start = this.#startOf(position);
    this.#text = spliced(this.#text, start, skip(this.#text, start, removed), inserted);
    this.#starts = undefined;
    if (this.#length !== undefined) this.#length += added - removed;
  }

  /** Returns the offset of the entry at a position, or the end of the text for `length`. */
  #startOf(position: number): number {
    if (position === this.#length) return this.#text.length;
    return this.#starts?.[position] ?? skip(this.#text, 0, position);
  }
}

function skip(text: string, start: number, count: number): number {
  let at = start;
  for (let index = 0; index < count; index += 1) at = endIn(text, at);
  return at;
}

function countIn(text: string): number {
  let count = 0;
  for (let at = 0; at < text.length; at = endIn(text, at)) count += 1;
  return count;
}
