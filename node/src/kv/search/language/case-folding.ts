/** Folds case with a table of our own, because that of `toLowerCase` depends on the release of Node.js. */
import { CASE_RUNS } from './case-table.ts';

const NOT_ASCII = /[\u0080-\u00ff]/;

/** The folded form of a letter is at most this much longer. */
const GROWTH_MAX = 1.5;

/** The folded bytes of each letter, by its bytes as one big-endian integer. It is built on first use. */
let foldings: ReadonlyMap<number, Buffer> | undefined;

export function isAscii(text: string): boolean {
  return !NOT_ASCII.test(text);
}

/** Folds the case of UTF-8 bytes. Bytes that are not valid UTF-8 stay as they are. */
export function foldCase(text: string): string {
  if (isAscii(text)) return text.toLowerCase();
  foldings ??= buildFoldings();
  const folded = Buffer.allocUnsafe(Math.ceil(text.length * GROWTH_MAX));
  let length = 0;
  for (let index = 0; index < text.length;) {
    const first = text.charCodeAt(index);
    const end = index + (first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4);
    const letter = first >= 0xc2 && end <= text.length ? foldings.get(packed(text, index, end)) : undefined;
    if (letter === undefined) {
      folded[length++] = first >= 0x41 && first <= 0x5a ? first + 0x20 : first;
      index += 1;
    } else {
      for (const byte of letter) folded[length++] = byte;
      index = end;
    }
  }
  return folded.latin1Slice(0, length);
}

function packed(text: string, start: number, end: number): number {
  let bytes = 0;
  for (let index = start; index < end; index += 1) bytes = (bytes << 8) | text.charCodeAt(index);
  return bytes;
}

function buildFoldings(): Map<number, Buffer> {
  const table = new Map<number, Buffer>();
  for (let run = 0; run < CASE_RUNS.length; run += 4) {
    const [first, last, step, shift] = CASE_RUNS.slice(run, run + 4) as [number, number, number, number];
    for (let point = first; point <= last; point += step) {
      const letter = Buffer.from(String.fromCodePoint(point)).latin1Slice();
      table.set(packed(letter, 0, letter.length), Buffer.from(String.fromCodePoint(point + shift)));
    }
  }
  return table;
}
