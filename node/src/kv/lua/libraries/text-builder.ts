/** Builds a string from pieces. Each piece is charged to the budget before it is added. */
import { checkStringLength, spendBytes, spendScan, spendSteps, spendString } from '../budget.ts';
import { cut, owned } from '../shared-strings.ts';

const PIECE_STEPS = 4;
export const SUBSTRING_STEPS = 2;
/** Pieces are joined at this count, so that they take no more memory than their bytes. */
const PIECES_MAX = 1024;

export class TextBuilder {
  length = 0;
  #longestPiece = 0;
  #joined = '';
  #pieces: string[] = [];

  add(piece: string): void {
    spendSteps(PIECE_STEPS);
    spendScan(piece.length);
    spendBytes(piece.length);
    this.length += piece.length;
    this.#longestPiece = Math.max(this.#longestPiece, piece.length);
    checkStringLength(this.length);
    if (this.#pieces.push(piece) < PIECES_MAX) return;
    this.#joined += this.#pieces.join('');
    this.#pieces = [];
  }

  text(): string {
    spendString(0);
    const text = this.#joined + this.#pieces.join('');
    // Joining may return a single piece as it is, and a piece may be a substring.
    if (this.#longestPiece < this.length && this.#joined === '') return text;
    return owned(text);
  }
}

/** V8 copies at most a few bytes. A longer substring is a reference into the text. */
export function substring(text: string, start: number, end: number): string {
  spendSteps(SUBSTRING_STEPS);
  if (end - start > 1) spendString(0);
  return cut(text, start, end);
}

/** A string that Lua passes to C ends at the first zero byte. */
export function beforeZero(text: string): string {
  spendScan(text.length);
  const end = text.indexOf('\0');
  return end < 0 ? text : cut(text, 0, end);
}

/** The escape sequence of each byte, or undefined if it needs none. */
export type Escapes = readonly (string | undefined)[];

export function escapeTable(escapes: Readonly<Record<string, string>>): Escapes {
  return Array.from({ length: 256 }, (_, code) => escapes[String.fromCharCode(code)]);
}

export function addQuoted(output: TextBuilder, text: string, escapes: Escapes): void {
  spendSteps(text.length >> 1);
  output.add('"');
  let copied = 0;
  for (let at = 0; at < text.length; at++) {
    const escape = escapes[text.charCodeAt(at)];
    if (escape === undefined) continue;
    output.add(text.slice(copied, at));
    output.add(escape);
    copied = at + 1;
  }
  output.add(`${text.slice(copied)}"`);
}
