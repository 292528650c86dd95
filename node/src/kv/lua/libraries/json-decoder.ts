/** `cjson.decode`, which takes bytes and more kinds of numbers than `JSON.parse`. */
import { overLimit, spendSteps } from '../budget.ts';
import { hostError, type LuaError } from '../call-stack.ts';
import { readNumber } from '../numbers.ts';
import { LuaTable, type LuaValue } from '../values.ts';
import { JSON_DEPTH_MAX, JSON_NULL, type JsonSettings } from './json-settings.ts';
import { substring, TextBuilder } from './text-builder.ts';

const TOKEN_STEPS = 6;
const NUMBER_STEPS = 15;
const UNICODE_STEPS = 60;
const SYMBOLS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    '{': 'T_OBJ_BEGIN',
    '}': 'T_OBJ_END',
    '[': 'T_ARR_BEGIN',
    ']': 'T_ARR_END',
    ',': 'T_COMMA',
    ':': 'T_COLON',
    '\0': 'T_END',
  }),
);
const WORDS = [
  { word: 'true', kind: 'T_BOOLEAN', value: true },
  { word: 'false', kind: 'T_BOOLEAN', value: false },
  { word: 'null', kind: 'T_NULL', value: JSON_NULL },
] as const;
const ESCAPES: Readonly<Record<string, string>> = {
  '"': '"',
  '\\': '\\',
  '/': '/',
  b: '\b',
  t: '\t',
  n: '\n',
  f: '\f',
  r: '\r',
};
/** Matches a surrogate pair, or a single code unit that is not a surrogate. */
const UNICODE_ESCAPE =
  /^(?:\\u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|\\u(?![dD][89a-fA-F])[\da-fA-F]{4})/;

export function decodeJson(text: string, settings: JsonSettings): LuaValue {
  if (text.length >= 2 && (text[0] === '\0' || text[1] === '\0'))
    throw hostError('JSON parser does not support UTF-16 or UTF-32');
  spendSteps(text.length >> 1);
  return new Decoder(text, settings).document();
}

class Decoder {
  readonly #text: string;
  readonly #settings: JsonSettings;
  #at = 0;
  /**
   * The current token: its name in messages (or why it is invalid), its start, and its value if it has one.
   */
  #kind = '';
  #start = 0;
  #scalar: LuaValue = undefined;

  constructor(text: string, settings: JsonSettings) {
    this.#text = text;
    this.#settings = settings;
  }

  document(): LuaValue {
    this.#next();
    const value = this.#value(1);
    if (this.#next() !== 'T_END') throw this.#expected('the end');
    return value;
  }

  #value(depth: number): LuaValue {
    if (this.#scalar !== undefined) return this.#scalar;
    const isObject = this.#kind === 'T_OBJ_BEGIN';
    if (!isObject && this.#kind !== 'T_ARR_BEGIN') throw this.#expected('value');
    if (depth > Math.min(this.#settings.decodeDepthMax, JSON_DEPTH_MAX)) {
      const error = hostError(`Found too many nested data structures (${depth}) at character ${this.#at}`);
      throw depth > this.#settings.decodeDepthMax ? error : overLimit(error);
    }
    const end = isObject ? 'T_OBJ_END' : 'T_ARR_END';
    const table = new LuaTable();
    if (this.#next() === end) return table;
    for (;;) {
      if (isObject) table.set(this.#key(), this.#value(depth + 1));
      else table.append(this.#value(depth + 1));
      const behind = this.#next();
      if (behind === end) return table;
      if (behind !== 'T_COMMA') throw this.#expected(`comma or ${isObject ? 'object' : 'array'} end`);
      this.#next();
    }
  }

  #key(): LuaValue {
    const key = this.#scalar;
    if (typeof key !== 'string') throw this.#expected('object key string');
    if (this.#next() !== 'T_COLON') throw this.#expected('colon');
    this.#next();
    return key;
  }

  #expected(what: string): LuaError {
    return hostError(`Expected ${what} but found ${this.#kind} at character ${this.#start + 1}`);
  }

  #peek(): string {
    return this.#at < this.#text.length ? this.#text.charAt(this.#at) : '\0';
  }

  #next(): string {
    spendSteps(TOKEN_STEPS);
    let first = this.#peek();
    for (; first === ' ' || first === '\n' || first === '\t' || first === '\r'; first = this.#peek())
      this.#at++;
    this.#start = this.#at;
    this.#scalar = undefined;
    const symbol = SYMBOLS.get(first);
    if (symbol !== undefined) {
      this.#at++;
      return (this.#kind = symbol);
    }
    this.#kind = first === '"' ? this.#string() : this.#wordOrNumber(first);
    if (this.#scalar === undefined) this.#start = this.#at;
    return this.#kind;
  }

  #wordOrNumber(first: string): string {
    spendSteps(NUMBER_STEPS);
    const isStrict = this.#settings.decodeInvalidNumbers === 0;
    const head = this.#text.slice(this.#at, this.#at + 5);
    if (first !== '-' && (first < '0' || first > '9')) {
      const known = WORDS.find(({ word }) => head.startsWith(word));
      if (known !== undefined) {
        this.#at += known.word.length;
        this.#scalar = known.value;
        return known.kind;
      }
      if (isStrict || !/^(?:\+|inf|nan)/i.test(head)) return 'invalid token';
    }
    const number = readNumber(this.#text, this.#at);
    if (number === undefined || (isStrict && /^-?(?:0[\dx]|inf|nan)/i.test(head))) return 'invalid number';
    this.#at = number.end;
    this.#scalar = number.value;
    return 'T_NUMBER';
  }

  #string(): string {
    let output: TextBuilder | undefined;
    let copied = ++this.#at;
    for (let character = this.#peek(); character !== '"'; character = this.#peek()) {
      if (character === '\0') return 'unexpected end of string';
      if (character !== '\\') {
        this.#at++;
        continue;
      }
      (output ??= new TextBuilder()).add(this.#text.slice(copied, this.#at));
      const letter = this.#text.charAt(this.#at + 1);
      const bytes = letter === 'u' ? this.#unicodeEscape() : ESCAPES[letter];
      if (bytes === undefined) return letter === 'u' ? 'invalid unicode escape code' : 'invalid escape code';
      if (letter !== 'u') this.#at += 2;
      output.add(bytes);
      copied = this.#at;
    }
    const rest = substring(this.#text, copied, this.#at++);
    output?.add(rest);
    this.#scalar = output?.text() ?? rest;
    return 'T_STRING';
  }

  #unicodeEscape(): string | undefined {
    spendSteps(UNICODE_STEPS);
    const escape = UNICODE_ESCAPE.exec(this.#text.slice(this.#at, this.#at + 12))?.[0];
    if (escape === undefined) return undefined;
    this.#at += escape.length;
    return Buffer.from(JSON.parse(`"${escape}"`) as string).latin1Slice();
  }
}
