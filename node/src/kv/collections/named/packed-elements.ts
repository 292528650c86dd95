/**
 * The elements of a small hash or set, in Redis's order: that in which they came. Integers are sorted while a set holds nothing else, and fields
 * that have a deadline come first, the earliest before the others. They stay one text, since most commands look for one element, or add one:
 *
 *     name · payload, where the type has one · deadline 6 or nothing, where some field has one
 *
 * Each part has its length in front, in one byte: what is longer is in a large collection.
 */
import { parseInteger } from '../../../redis/integer.ts';
import { isPast } from '../../heap/key-record.ts';
import { integerAt, integerText, isSortedValue, packedElements, packedValue } from '../collection-value.ts';
import type { ElementRules } from './element-rules.ts';
import { DEADLINES_BYTES, deadlinesText } from './hash-deadlines.ts';
import type { NamedEntry } from './named-entries.ts';
import { isEntryAt } from '../pages/entry-text.ts';

interface PackedEntry extends NamedEntry {
  /** 0 for none. */
  readonly deadlineMs: number;
}

const MINUS = 45;

export class PackedElements {
  isChanged = false;
  /** Fields that had expired at `atMs` are left out. */
  readonly endedCount: number = 0;
  readonly #rules: ElementRules;
  #text = '';
  /** Counted when it is asked for. */
  #length: number | undefined;
  /** Whether it is a set of integers, and has never been another one. */
  #isOfIntegers: boolean;
  /** Whether deadlines are among the parts. */
  #hasDeadlines = false;

  /** Without a value there are none. */
  constructor(rules: ElementRules, value: string | undefined, atMs: number) {
    this.#rules = rules;
    const isSorted = value !== undefined && isSortedValue(value);
    this.#isOfIntegers = rules.integersMax > 0 && (value === undefined || isSorted);
    if (value === undefined) return;
    this.#text = packedElements(value) ?? '';
    if (!isSorted || !rules.hasPayload) return;
    this.#hasDeadlines = true;
    this.#text = this.#text.slice(DEADLINES_BYTES);
    let at = 0;
    for (; at < this.#text.length && isPast(this.#read(at).deadlineMs, atMs); at = this.#endOf(at)) {
      this.endedCount += 1;
    }
    this.#text = this.#text.slice(at);
  }

  get length(): number {
    if (this.#length === undefined) {
      this.#length = 0;
      for (let at = 0; at < this.#text.length; at = this.#endOf(at)) this.#length += 1;
    }
    return this.#length;
  }

  get isEmpty(): boolean {
    return this.#text === '';
  }

  /** Whether they are too many for this form. */
  get isFull(): boolean {
    return this.length > (this.#isOfIntegers ? this.#rules.integersMax : this.#rules.packedMax);
  }

  /** As Redis calls it. */
  get encoding(): string {
    if (this.#isOfIntegers) return 'intset';
    return this.#hasDeadlines ? 'listpackex' : 'listpack';
  }

  get value(): string {
    if (!this.#hasDeadlines) return packedValue(this.#text, this.#isOfIntegers);
    const entries = this.all();
    const firstMs = entries[0]?.deadlineMs ?? 0;
    const lastMs = entries.at(-1)?.deadlineMs ?? 0;
    return packedValue(deadlinesText({ firstMs, lastMs, bytes: 0 }) + this.#text, true);
  }

  get(name: string): string | undefined {
    const at = this.#find(name);
    if (at < 0) return undefined;
    return this.#rules.hasPayload ? partAt(this.#text, at + 1 + name.length) : '';
  }

  has(name: string): boolean {
    return this.#find(name) >= 0;
  }

  set(name: string, payload: string, keepsDeadline: boolean): string | undefined {
    const at = this.#find(name);
    if (at >= 0 && (!this.#hasDeadlines || keepsDeadline || this.#read(at).deadlineMs === 0))
      return this.#rules.hasPayload ? this.#replacePayload(at + 1 + name.length, payload) : '';
    this.isChanged = true;
    const before = at < 0 ? undefined : this.#removeAt(at).payload;
    this.#add({ name, payload, deadlineMs: 0 });
    return before;
  }

  #replacePayload(at: number, payload: string): string {
    const before = partAt(this.#text, at);
    if (before === payload) return before;
    this.isChanged = true;
    this.#splice(at, at + 1 + before.length, String.fromCharCode(payload.length) + payload);
    return before;
  }

  remove(name: string): string | undefined {
    const at = this.#find(name);
    if (at < 0) return undefined;
    this.isChanged = true;
    return this.#removeAt(at).payload;
  }

  at(position: number): NamedEntry {
    let at = 0;
    for (let index = 0; index < position; index += 1) at = this.#endOf(at);
    return this.#read(at);
  }

  all(): readonly PackedEntry[] {
    const entries: PackedEntry[] = [];
    for (let at = 0; at < this.#text.length; at = this.#endOf(at)) entries.push(this.#read(at));
    return entries;
  }

  /** Of an element that is there. 0 for none. */
  deadlineOf(name: string): number {
    return this.#hasDeadlines ? this.#read(this.#find(name)).deadlineMs : 0;
  }

  /** The same; 0 takes it away. */
  setDeadline(name: string, deadlineMs: number): void {
    this.isChanged = true;
    const entry = this.#removeAt(this.#find(name));
    if (deadlineMs !== 0 && !this.#hasDeadlines) this.#rewrite(true);
    this.#add({ ...entry, deadlineMs });
  }

  /** From now on elements stay in the order in which they come, integers too. */
  keepOrder(): void {
    this.#isOfIntegers = false;
  }

  /** Where an element begins in the text; −1 for nowhere. */
  #find(name: string): number {
    const text = this.#text;
    let count = 0;
    for (let at = 0; at < text.length; at = this.#endOf(at), count += 1)
      if (isEntryAt(text, at, name)) return at;
    this.#length = count;
    return -1;
  }

  #endOf(start: number): number {
    const text = this.#text;
    let at = start + 1 + text.charCodeAt(start);
    if (this.#rules.hasPayload) at += 1 + text.charCodeAt(at);
    return this.#hasDeadlines ? at + 1 + text.charCodeAt(at) : at;
  }

  #read(start: number): PackedEntry {
    const name = partAt(this.#text, start);
    if (!this.#rules.hasPayload) return { name, payload: '', deadlineMs: 0 };
    const payloadAt = start + 1 + name.length;
    const payload = partAt(this.#text, payloadAt);
    const deadline = this.#hasDeadlines ? partAt(this.#text, payloadAt + 1 + payload.length) : '';
    return { name, payload, deadlineMs: deadline === '' ? 0 : integerAt(deadline, 0, 6) };
  }

  #textOf({ name, payload, deadlineMs }: PackedEntry): string {
    let text = String.fromCharCode(name.length) + name;
    if (this.#rules.hasPayload) text += String.fromCharCode(payload.length) + payload;
    if (!this.#hasDeadlines) return text;
    return text + (deadlineMs === 0 ? '\0' : `\u0006${integerText(deadlineMs, 6)}`);
  }

  #splice(start: number, end: number, inserted: string): void {
    this.#text = this.#text.slice(0, start) + inserted + this.#text.slice(end);
  }

  #add(entry: PackedEntry): void {
    const at = this.#placeFor(entry);
    this.#splice(at, at, this.#textOf(entry));
    if (this.#length !== undefined) this.#length += 1;
  }

  #removeAt(at: number): PackedEntry {
    const entry = this.#read(at);
    this.#splice(at, this.#endOf(at), '');
    if (this.#length !== undefined) this.#length -= 1;
    // The last deadline may have gone: such a hash is like any other again.
    if (this.#hasDeadlines && at === 0 && (this.#text === '' || this.#read(0).deadlineMs === 0)) {
      this.#rewrite(false);
    }
    return entry;
  }

  #rewrite(hasDeadlines: boolean): void {
    const entries = this.all();
    this.#hasDeadlines = hasDeadlines;
    this.#text = entries.map((entry) => this.#textOf(entry)).join('');
  }

  /** The first element that is no integer ends the order of integers for good. */
  #placeFor({ name, deadlineMs }: PackedEntry): number {
    if (deadlineMs === 0 && this.#isOfIntegers) this.#isOfIntegers = parseInteger(name) !== undefined;
    const text = this.#text;
    if (deadlineMs === 0 && !this.#isOfIntegers) return text.length;
    let at = 0;
    for (; at < text.length; at = this.#endOf(at)) {
      if (deadlineMs === 0) {
        if (isHigher(text, at, name)) break;
      } else {
        const other = this.#read(at).deadlineMs;
        if (other === 0 || other > deadlineMs) break;
      }
    }
    return at;
  }
}

function partAt(text: string, at: number): string {
  return text.slice(at + 1, at + 1 + text.charCodeAt(at));
}

/** Whether the integer at a place is higher than another one. None has a leading zero, so that a longer one is farther from 0. */
function isHigher(text: string, at: number, other: string): boolean {
  const isNegative = text.charCodeAt(at + 1) === MINUS;
  if (isNegative !== (other.charCodeAt(0) === MINUS)) return !isNegative;
  const length = text.charCodeAt(at);
  if (length !== other.length) return length > other.length !== isNegative;
  return partAt(text, at) > other !== isNegative;
}
