/** Validates the strings, numbers and literals of JSON input, and copies them in their canonical form. */
import { COST } from '../work/long-work.ts';
import { BACKSLASH, QUOTE } from './characters.ts';
import type { Effort } from '../work/effort.ts';
import { DOCUMENT_BYTES_MAX, DOCUMENT_TOO_LARGE, NUMBER_BYTES_MAX } from './limits.ts';
import { canonicalNumber } from './numbers.ts';
import { codePointAt, utf8Bytes, writeCodePoint } from './utf8.ts';
import { quoted } from './values.ts';

/** The message is the violated rule, in the words of Redis. */
export class MalformedJson extends Error {
  /** The offset of the offending byte, or the length of the input if it ends too early. */
  readonly at: number;

  constructor(rule: string, at: number) {
    super(rule);
    this.at = at;
  }
}

/** A decimal of at most this many characters is the shortest text of its double, apart from its zeros. */
const EXACT_NUMBER_BYTES_MAX = 16;
/** Only numbers can grow. This much room spares most inputs a second buffer. */
const SPARE_BYTES = 64;
const ZERO = 0x30;

export class TokenCopier {
  readonly input: string;
  /** It always has room for the rest of the input. */
  output: Buffer;
  at = 0;
  written = 0;
  readonly #effort: Effort;

  constructor(input: string, effort: Effort) {
    effort.hold(input.length + SPARE_BYTES);
    this.input = input;
    this.output = Buffer.allocUnsafe(input.length + SPARE_BYTES);
    this.#effort = effort;
  }

  /** Returns the output, which remains held. */
  finish(): string {
    if (this.written > DOCUMENT_BYTES_MAX) throw DOCUMENT_TOO_LARGE;
    this.#effort.hold(this.written);
    this.#effort.release(this.output.length);
    return this.output.latin1Slice(0, this.written);
  }

  /** `code` must be the next byte of the input. */
  copyByte(code: number): void {
    this.output[this.written] = code;
    this.written += 1;
    this.at += 1;
  }

  /** Continues a string up to about `limit`, and returns true if it has copied the closing quote. */
  copyString(limit: number): boolean {
    const { input, output } = this;
    while (this.at < limit) {
      let { at, written } = this;
      let code = 0;
      for (; at < limit; at += 1, written += 1) {
        code = input.charCodeAt(at);
        if (code === QUOTE || code === BACKSLASH || code < 0x20 || code >= 0x80) break;
        output[written] = code;
      }
      this.at = at;
      this.written = written;
      if (at === limit) break;
      if (code === QUOTE) {
        this.copyByte(code);
        return true;
      }
      if (code === BACKSLASH) this.#copyEscape();
      else this.#copyCharacter();
    }
    return false;
  }

  /** Copies a number or a literal. */
  copyScalar(first: number): void {
    if (first === 0x2d || isDigit(first)) this.#copyNumber();
    else if (first === 0x74) this.#copyLiteral('true');
    else if (first === 0x66) this.#copyLiteral('false');
    else if (first === 0x6e) this.#copyLiteral('null');
    else this.#fail('expected value');
  }

  #copyLiteral(literal: string): void {
    for (let index = 0; index < literal.length; index += 1) {
      if (this.#codeAt(this.at) !== literal.charCodeAt(index)) this.#fail('expected ident');
      this.copyByte(literal.charCodeAt(index));
    }
  }

  #copyCharacter(): void {
    const point = codePointAt(this.input, this.at);
    if (point < 0) this.#fail("Couldn't parse as UTF-8 string");
    if (point < 0x20) this.#fail(String.raw`control character (\u0000-\u001F) found while parsing a string`);
    this.at += utf8Bytes(point);
    this.written = writeCodePoint(this.output, this.written, point);
  }

  #copyEscape(): void {
    this.at += 1;
    const letter = this.input.charAt(this.at);
    if (letter === 'u') return this.#copyUnicodeEscape();
    if (letter === '' || !'"n\\/trbf'.includes(letter)) this.#fail('invalid escape', 'string');
    if (letter !== '/') this.#write('\\');
    this.copyByte(letter.charCodeAt(0));
  }

  #copyUnicodeEscape(): void {
    let point = this.#readCodeUnit();
    if (point >> 10 === 0xd8_00 >> 10) {
      if (!this.input.startsWith('\\u', this.at)) this.#fail('unexpected end of hex escape', 'string');
      this.at += 1;
      const low = this.#readCodeUnit();
      if (low >> 10 === 0xdc_00 >> 10) point = 0x1_00_00 + ((point & 0x3_ff) << 10) + (low & 0x3_ff);
    }
    if (point >= 0xd8_00 && point <= 0xdf_ff)
      throw new MalformedJson('lone leading surrogate in hex escape', this.at - 1);
    if (point < 0x80) this.#write(quoted(String.fromCharCode(point)).slice(1, -1));
    else this.written = writeCodePoint(this.output, this.written, point);
    this.#effort.spend(COST.read / 4);
  }

  /** Reads the letter `u` and four hexadecimal digits. */
  #readCodeUnit(): number {
    let unit = 0;
    this.at += 1;
    for (const end = this.at + 4; this.at < end; this.at += 1) {
      const code = this.#codeAt(this.at);
      const letter = (code | 0x20) - 0x61;
      if (!isDigit(code) && (letter < 0 || letter > 5)) this.#fail('invalid escape', 'string');
      unit = unit * 16 + (isDigit(code) ? code - ZERO : letter + 10);
    }
    return unit;
  }

  #copyNumber(): void {
    const { input, at: start } = this;
    if (input[start] === '-') this.copyByte(0x2d);
    const first = this.at;
    this.#copyDigits(start);
    const isBelowOne = input[first] === '0';
    if (isBelowOne && this.at > first + 1) throw new MalformedJson('invalid number', first + 1);
    let isCanonical = !isBelowOne || first === start;
    if (this.#codeAt(this.at) === 0x2e) {
      this.copyByte(0x2e);
      this.#copyDigits(start);
      const isPadded = input[this.at - 1] === '0' && input[this.at - 2] !== '.';
      isCanonical = !isPadded && !(isBelowOne && input.startsWith('0.00000', first));
    }
    if ((this.#codeAt(this.at) | 0x20) === 0x65) {
      this.copyByte(this.#codeAt(this.at));
      if (input[this.at] === '+' || input[this.at] === '-') this.copyByte(this.#codeAt(this.at));
      this.#copyDigits(start);
      isCanonical = false;
    }
    if (!isCanonical || this.at - first > EXACT_NUMBER_BYTES_MAX) this.#rewriteNumber(start);
  }

  #copyDigits(numberStart: number): void {
    let code = this.#codeAt(this.at);
    if (!isDigit(code)) this.#fail('invalid number');
    for (; isDigit(code); code = this.#codeAt(this.at)) {
      if (this.at - numberStart >= NUMBER_BYTES_MAX)
        this.#fail(`number longer than ${NUMBER_BYTES_MAX} characters`);
      this.copyByte(code);
    }
  }

  #rewriteNumber(start: number): void {
    this.#effort.spend(COST.lookup);
    const given = this.input.slice(start, this.at);
    const text = canonicalNumber(given);
    if (text === undefined) throw new MalformedJson('number out of range', this.at - 1);
    if (text === given) return;
    this.written -= given.length;
    if (this.written + text.length + this.input.length - this.at > this.output.length) this.#grow();
    this.#write(text);
  }

  #grow(): void {
    if (this.written > DOCUMENT_BYTES_MAX) throw DOCUMENT_TOO_LARGE;
    const { output } = this;
    const length = output.length + (output.length >>> 2) + SPARE_BYTES;
    this.#effort.hold(length);
    this.output = Buffer.allocUnsafe(length);
    output.copy(this.output, 0, 0, this.written);
    this.#effort.release(output.length);
  }

  #write(text: string): void {
    for (let index = 0; index < text.length; index += 1)
      this.output[this.written + index] = text.charCodeAt(index);
    this.written += text.length;
  }

  /** Reading beyond the end of a string would deoptimize the caller. */
  #codeAt(at: number): number {
    return at < this.input.length ? this.input.charCodeAt(at) : 0;
  }

  #fail(rule: string, token = 'value'): never {
    throw new MalformedJson(this.at < this.input.length ? rule : `EOF while parsing a ${token}`, this.at);
  }
}

function isDigit(code: number): boolean {
  return code >= ZERO && code <= ZERO + 9;
}
