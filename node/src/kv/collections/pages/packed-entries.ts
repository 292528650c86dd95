/**
 * A few ordered entries, stored as consecutive length-prefixed strings (`entry-text.ts`). The class is used
 * like a sequence, but needs no pages.
 */
import { endIn, EntryReader, withLength } from './entry-text.ts';

export class PackedEntries {
  #text: string;
  /** The length is computed lazily. */
  #length: number | undefined;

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
    for (let index = position; index >= 0 && index < starts.length; index += direction)
      yield new EntryReader(text, starts[index]).next();
  }

  insert(position: number, entry: string): void {
    const length = this.length + 1;
    this.#splice(this.#startOf(position), 0, withLength(entry));
    this.#length = length;
  }

  replace(position: number, entry: string): void {
    const { length } = this;
    const start = this.#startOf(position);
    this.#splice(start, this.#startOf(position + 1) - start, withLength(entry));
    this.#length = length;
  }

  /** Removes the entries in the range [from, to). */
  remove(from: number, to: number): void {
    const length = this.length - (to - from);
    const start = this.#startOf(from);
    this.#splice(start, this.#startOf(to) - start, '');
    this.#length = length;
  }

  #splice(start: number, removed: number, inserted: string): void {
    this.#text = this.#text.slice(0, start) + inserted + this.#text.slice(start + removed);
  }

  /** Returns the offset of the entry at a position, or the end of the text for `length`. */
  #startOf(position: number): number {
    if (position === this.#length) return this.#text.length;
    let at = 0;
    for (let index = 0; index < position; index += 1) at = endIn(this.#text, at);
    return at;
  }
}

function countIn(text: string): number {
  let count = 0;
  for (let at = 0; at < text.length; at = endIn(text, at)) count += 1;
  return count;
}
