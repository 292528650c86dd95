/**
 * The entries of an index, apart from its rows. Snapshots hold them, so they can change only with the
 * cluster version.
 *
 *     posting    field · value · 0 · document
 *     term       field · stem · 0 · word · 0
 *     vector     document · field · the little-endian components of each of its vectors
 *
 * A field is its position in the schema, encoded like a length. A value is a tag, a word, or a number in the
 * encoding of scores. The bytes 0 and 1 in it are escaped, which keeps the order. Words have neither.
 */
import { lengthText } from '../../pages/entry-text.ts';
import { wordIn, wordText } from '../../pages/page-layout.ts';

export const DOCUMENT_BYTES = 6;
const END = '\0';
const ESCAPE = '\u0001';
const WORD_VALUES = 2 ** 32;

/** Encodes a creation sequence number. The low word comes first, because lookups compare that fastest. */
export function documentId(createSequence: number): string {
  return wordText(createSequence) + wordText(createSequence / WORD_VALUES).slice(2);
}

/** Decodes the document at the beginning of a text. */
export function createSequenceIn(text: string): number {
  return (wordIn(text, 0) >>> 0) + (wordIn(text, 2) & 0xffff) * WORD_VALUES;
}

/** Returns the beginning of the postings of all values that begin with the text. */
export function postingsFrom(field: number, text: string): string {
  if (!text.includes(END) && !text.includes(ESCAPE)) return lengthText(field) + text;
  return lengthText(field) + text.replaceAll(ESCAPE, `${ESCAPE}\u0002`).replaceAll(END, ESCAPE + ESCAPE);
}

/** Returns the beginning of the postings of one value. */
export function postingsOf(field: number, value: string): string {
  return postingsFrom(field, value) + END;
}

/** Returns the beginning of the terms of a stem, or of all terms of the field. */
export function termsOf(field: number, stem?: string): string {
  return stem === undefined ? lengthText(field) : lengthText(field) + stem + END;
}

export function termOf(field: number, stem: string, word: string): string {
  return termsOf(field, stem) + word + END;
}

export function wordOfTerm(term: string): string {
  return term.slice(term.lastIndexOf(END, term.length - 2) + 1, -1);
}

export function vectorHead(document: string, field: number): string {
  return document + lengthText(field);
}
