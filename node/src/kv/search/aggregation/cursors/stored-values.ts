/** Encodes what a cursor keeps. A value is a letter for its type, followed by its text or by its items. */
import { textsIn, withLength } from '../../../pages/entry-text.ts';
import type { Shown } from '../values.ts';

export function encodeValue(value: Shown): string {
  if (value === null) return 'n';
  return typeof value === 'string'
    ? `s${value}`
    : `l${value.map((item) => withLength(encodeValue(item))).join('')}`;
}

/** The rows of a chunk follow each other in this form. */
export function encodeRow(fields: Shown): string {
  return withLength(encodeValue(fields));
}

export function decodeValue(text: string): Shown {
  if (text.startsWith('s')) return text.slice(1);
  return text.startsWith('l') ? textsIn(text, 1).map(decodeValue) : null;
}
