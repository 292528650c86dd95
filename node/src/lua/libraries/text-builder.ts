/** A string that is made of pieces, each paid for before it is added. */
import { checkStringLength, spendBytes, spendScan, spendSteps, spendString } from '../budget.ts';

const PIECE_STEPS = 4;
/** Joined this often, pieces take no more memory than their bytes. */
const PIECES_MAX = 1024;

export class TextBuilder {
  length = 0;
  #joined = '';
  #pieces: string[] = [];

  add(piece: string): void {
    spendSteps(PIECE_STEPS);
    spendScan(piece.length);
    spendBytes(piece.length);
    this.length += piece.length;
    checkStringLength(this.length);
    if (this.#pieces.push(piece) < PIECES_MAX) return;
    this.#joined += this.#pieces.join('');
    this.#pieces = [];
  }

  text(): string {
    spendString(0);
    return this.#joined + this.#pieces.join('');
  }
}

/** V8 copies a few bytes at most, and otherwise points into the text. */
export function substring(text: string, start: number, end: number): string {
  spendSteps(2);
  if (end - start > 1) spendString(0);
  return text.slice(start, end);
}

/** Where Lua hands a string to C, it ends at the first zero byte. */
export function beforeZero(text: string): string {
  spendScan(text.length);
  const end = text.indexOf('\0');
  return end < 0 ? text : text.slice(0, end);
}

/** By byte: what stands for it between quotes, if not itself. */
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
