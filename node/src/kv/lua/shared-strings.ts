/**
 * How V8 shares the memory of strings. A substring points into its source and keeps all of it alive, even
 * after the budget has been credited for the source. The host must therefore copy the strings that it keeps,
 * but only once the run has cut one from a long source. Code that gives a script such a string must call
 * `noteCut`.
 */

/** V8 copies shorter substrings. */
const SLICE_LENGTH_MIN = 13;
/** A source up to this length takes about as much memory as the record of the change that keeps it alive. */
const SHORT_SOURCE_LENGTH_MAX = 256;

/** Whether a string of the current run may point into a long one. */
export const substrings = { mayHoldSource: false };

export function noteCut(length: number, sourceLength: number = Infinity): void {
  if (length >= SLICE_LENGTH_MIN && sourceLength > SHORT_SOURCE_LENGTH_MAX) substrings.mayHoldSource = true;
}

/** Like `slice`, for a string that the script gets. */
export function cut(text: string, start: number, end: number): string {
  noteCut(end - start, text.length);
  return text.slice(start, end);
}

/** Returns an equal string that keeps no other one alive. */
export function detached(text: string): string {
  // To take a substring of a concatenation, V8 first copies its parts into one new string.
  return text.length < SLICE_LENGTH_MIN ? text : ` ${text}`.slice(1);
}

/** Returns an equal string that V8 compares by address, as it does with the names of properties. */
export function interned(text: string): string {
  return Object.keys({ __proto__: null, [text]: true })[0] ?? text;
}
