/**
 * How V8 shares the memory of strings. A substring points into its source and keeps all of it alive, even
 * after the budget has been credited for the source. The host must therefore copy the strings that it keeps,
 * but only once the run has cut one from a long source. Code that gives a script such a string must call
 * `owned`. The collector counts a string by its length, so a script that needs it gets copies too.
 */
import { spendString } from './budget.ts';
import { generations } from './generations.ts';

/** V8 copies shorter substrings and concatenations. */
const SLICE_LENGTH_MIN = 13;
/** A source up to this length takes about as much memory as the record of the change that keeps it alive. */
const SHORT_SOURCE_LENGTH_MAX = 256;

/** Whether a string of the current run may point into a long one. */
export const substrings = { mayHoldSource: false };

/** Returns the text, which may point into another one, in a form that the script may get. */
export function owned(text: string, sourceLength: number = Infinity): string {
  if (text.length < SLICE_LENGTH_MIN) return text;
  if (generations.copiesParts) return detached(text);
  if (sourceLength > SHORT_SOURCE_LENGTH_MAX) substrings.mayHoldSource = true;
  return text;
}

/** Like `slice`, for a string that the script gets. */
export function cut(text: string, start: number, end: number): string {
  const part = text.slice(start, end);
  if (generations.copiesParts && part.length >= SLICE_LENGTH_MIN) spendString(part.length);
  return owned(part, text.length);
}

/** Returns an equal string that keeps no other one alive. */
export function detached(text: string): string {
  // To take a substring of a concatenation, V8 first copies its parts into one new string.
  return text.length < SLICE_LENGTH_MIN ? text : ` ${text}`.slice(1);
}

/** It matches no byte, so V8 does not remember a text as the input of the last match. */
const NO_TEXT = /^\u0100/;

/**
 * V8 represents a concatenation as a tree, whose leaves may be slices of far longer strings. Searching it
 * replaces the tree with a copy of the characters.
 */
export function flattened(text: string): string {
  if (text.length >= SLICE_LENGTH_MIN) NO_TEXT.test(text);
  return text;
}

/** Returns an equal string that V8 compares by address, as it does with the names of properties. */
export function interned(text: string): string {
  return Object.keys({ __proto__: null, [text]: true })[0] ?? text;
}
