/** Lua patterns, matched by backtracking. Each step is charged to the budget. */
import { overLimit, spendSteps } from '../budget.ts';
import { hostError } from '../call-stack.ts';
import { isDigit } from '../numbers.ts';
import { beforeZero, substring } from './text-builder.ts';

/** As in Lua 5.1. */
const CAPTURES_MAX = 32;
/** The limit on captures and repetitions in one match, each of which uses native stack. */
const DEPTH_MAX = 500;
const SETUP_STEPS = 10;
export const NO_MATCH = -1;
/** A marker that is stored instead of the end position of a capture. */
const OPEN = -1;
const POSITION = -2;
const PERCENT = 37;
const DOT = 46;
const OPENING_BRACKET = 91;

const CLASSES: Readonly<Record<string, RegExp>> = {
  a: /[A-Za-z]/,
  c: /[^ -~\x80-\xff]/,
  d: /\d/,
  l: /[a-z]/,
  p: /[!-/:-@[-`{-~]/,
  s: /[ \t-\r]/,
  u: /[A-Z]/,
  w: /[\dA-Za-z]/,
  x: /[\dA-Fa-f]/,
};

/** For each character that names a class after `%`, a table with 1 for every byte in the class. */
const MEMBERS = Array.from({ length: 256 }, (_, code): Uint8Array | undefined => {
  const name = String.fromCharCode(code | 32);
  const members = CLASSES[name];
  if (members === undefined && name !== 'z') return undefined;
  const isComplement = (code & 32) === 0;
  return new Uint8Array(256).map((_zero, byte) =>
    Number((members?.test(String.fromCharCode(byte)) ?? byte === 0) !== isComplement),
  );
});

function isInClass(byte: number, escaped: number): boolean {
  const members = MEMBERS[escaped];
  return members === undefined ? byte === escaped : members[byte] === 1;
}

/** In these methods, `at` is a position in the text and `item` is a position in the pattern. */
export class Matcher {
  readonly isAnchored: boolean;
  readonly #text: string;
  readonly #pattern: string;
  readonly #captures: { readonly start: number; end: number }[] = [];
  #start = 0;
  #end = 0;

  constructor(text: string, pattern: string, allowsAnchor: boolean) {
    spendSteps(SETUP_STEPS);
    this.#text = text;
    this.#pattern = beforeZero(pattern);
    this.isAnchored = allowsAnchor && pattern.startsWith('^');
  }

  /** An upper bound: a capture takes at least two characters of the pattern. */
  get capturesMax(): number {
    return Math.min(this.#pattern.length >> 1, CAPTURES_MAX);
  }

  /** The start of the last match. */
  get start(): number {
    return this.#start;
  }

  /** Returns the end of the first match from `from` on. */
  search(from: number): number {
    while (this.#captures.length > 0) this.#captures.pop();
    for (this.#start = from; this.#start <= this.#text.length; this.#start++) {
      this.#end = this.#match(this.#start, this.isAnchored ? 1 : 0, 0);
      if (this.#end !== NO_MATCH || this.isAnchored) return this.#end;
    }
    return NO_MATCH;
  }

  whole(): string {
    return substring(this.#text, this.#start, this.#end);
  }

  /** If a pattern has no captures, its first capture is the whole match. */
  capture(place: number): string | number {
    const capture = this.#captures[place];
    if (capture === undefined) {
      if (place === 0) return this.whole();
      throw hostError('invalid capture index');
    }
    if (capture.end === OPEN) throw hostError('unfinished capture');
    return capture.end === POSITION ? capture.start + 1 : substring(this.#text, capture.start, capture.end);
  }

  captures(): (string | number)[] {
    return this.#captures.map((_, place) => this.capture(place));
  }

  capturesOrWhole(): (string | number)[] {
    return this.#captures.length === 0 ? [this.whole()] : this.captures();
  }

  #match(from: number, firstItem: number, depth: number): number {
    if (depth > DEPTH_MAX) throw overLimit(hostError('pattern too complex'));
    const pattern = this.#pattern;
    let at = from;
    let item = firstItem;
    while (at !== NO_MATCH && item < pattern.length) {
      spendSteps(2);
      const symbol = pattern[item];
      if (symbol === '(') return this.#openCapture(at, item + 1, depth + 1);
      if (symbol === ')') return this.#closeCapture(at, item + 1, depth + 1);
      if (symbol === '$' && item + 1 === pattern.length) return at === this.#text.length ? at : NO_MATCH;
      const end = this.#classEnd(item);
      const escaped = symbol === '%' ? pattern.charAt(item + 1) : ' ';
      if (escaped === 'b') {
        at = this.#balanced(at, end);
        item = end + 2;
      } else if (escaped === 'f') {
        if (pattern[end] !== '[') throw hostError("missing '[' after '%f' in pattern");
        item = this.#classEnd(end);
        if (!this.#isFrontier(at, end, item)) return NO_MATCH;
      } else if (isDigit(escaped.charCodeAt(0))) {
        at = this.#backReference(at, Number(escaped) - 1);
        item = end;
      } else {
        const suffix = end < pattern.length ? pattern[end] : '';
        if (suffix === '-') return this.#shortest(at, item, end, depth + 1);
        if (suffix === '*' || suffix === '+' || suffix === '?')
          return this.#longest(at, item, end, depth + 1);
        at = this.#accepts(at, item, end) ? at + 1 : NO_MATCH;
        item = end;
      }
    }
    return at;
  }

  #classEnd(item: number): number {
    const pattern = this.#pattern;
    const code = pattern.charCodeAt(item);
    if (code === PERCENT && item + 1 === pattern.length) throw hostError("malformed pattern (ends with '%')");
    if (code !== OPENING_BRACKET) return item + (code === PERCENT ? 2 : 1);
    let end = item + (pattern[item + 1] === '^' ? 2 : 1);
    do end += pattern[end] === '%' ? 2 : 1;
    while (end < pattern.length && pattern[end] !== ']');
    spendSteps((end - item) >> 1);
    if (end >= pattern.length) throw hostError("malformed pattern (missing ']')");
    return end + 1;
  }

  #accepts(at: number, item: number, end: number): boolean {
    if (at >= this.#text.length) return false;
    spendSteps(1);
    const byte = this.#text.charCodeAt(at);
    const code = this.#pattern.charCodeAt(item);
    if (code === PERCENT) return isInClass(byte, this.#pattern.charCodeAt(item + 1));
    return code === OPENING_BRACKET ? this.#isInSet(byte, item, end) : code === DOT || code === byte;
  }

  #isInSet(byte: number, item: number, end: number): boolean {
    spendSteps((end - item) >> 1);
    const pattern = this.#pattern;
    const isComplement = pattern[item + 1] === '^';
    for (let place = item + (isComplement ? 2 : 1); place < end - 1; place++) {
      const code = pattern.charCodeAt(place);
      if (code === PERCENT) {
        if (isInClass(byte, pattern.charCodeAt(++place))) return !isComplement;
      } else {
        if (pattern[place + 1] === '-' && place + 3 < end) place += 2;
        if (byte >= code && byte <= pattern.charCodeAt(place)) return !isComplement;
      }
    }
    return isComplement;
  }

  /** Positions outside the text count as zero bytes. */
  #isFrontier(at: number, item: number, end: number): boolean {
    return (
      !this.#isInSet(this.#text.charCodeAt(at - 1) || 0, item, end) &&
      this.#isInSet(this.#text.charCodeAt(at) || 0, item, end)
    );
  }

  #longest(from: number, item: number, end: number, depth: number): number {
    const suffix = this.#pattern[end];
    const highest = suffix === '?' ? from + 1 : this.#text.length;
    let at = from;
    while (at < highest && this.#accepts(at, item, end)) at++;
    for (const lowest = suffix === '+' ? from + 1 : from; at >= lowest; at--) {
      const result = this.#match(at, end + 1, depth);
      if (result !== NO_MATCH) return result;
    }
    return NO_MATCH;
  }

  #shortest(from: number, item: number, end: number, depth: number): number {
    for (let at = from; ; at++) {
      const result = this.#match(at, end + 1, depth);
      if (result !== NO_MATCH || !this.#accepts(at, item, end)) return result;
    }
  }

  #openCapture(at: number, item: number, depth: number): number {
    if (this.#captures.length === CAPTURES_MAX) throw hostError('too many captures');
    const isPosition = this.#pattern[item] === ')';
    this.#captures.push({ start: at, end: isPosition ? POSITION : OPEN });
    const result = this.#match(at, isPosition ? item + 1 : item, depth);
    if (result === NO_MATCH) this.#captures.pop();
    return result;
  }

  #closeCapture(at: number, item: number, depth: number): number {
    spendSteps(this.#captures.length);
    const capture = this.#captures.findLast(({ end }) => end === OPEN);
    if (capture === undefined) throw hostError('invalid pattern capture');
    capture.end = at;
    const result = this.#match(at, item, depth);
    if (result === NO_MATCH) capture.end = OPEN;
    return result;
  }

  #balanced(from: number, item: number): number {
    const text = this.#text;
    const opening = this.#pattern[item];
    const closing = this.#pattern[item + 1];
    if (closing === undefined) throw hostError('unbalanced pattern');
    if (text[from] !== opening) return NO_MATCH;
    for (let at = from + 1, open = 1; at < text.length; at++) {
      spendSteps(1);
      if (text[at] === closing) open--;
      else if (text[at] === opening) open++;
      if (open === 0) return at + 1;
    }
    return NO_MATCH;
  }

  #backReference(at: number, place: number): number {
    const capture = this.#captures[place];
    if (capture === undefined || capture.end === OPEN) throw hostError('invalid capture index');
    const end = at + capture.end - capture.start;
    if (capture.end === POSITION || end > this.#text.length) return NO_MATCH;
    spendSteps(SETUP_STEPS + ((end - at) >> 5));
    return this.#text.slice(at, end) === this.#text.slice(capture.start, capture.end) ? end : NO_MATCH;
  }
}
