/** Converts between canonical text and what it stands for. */
import { Effort, PREPAID } from '../work/effort.ts';
import { Children, rootOf, textOf } from './nodes.ts';

/** Returns the bytes of a string. Canonical text escapes only ASCII, so `JSON.parse` keeps other bytes. */
export function stringOf(text: string): string {
  return text.includes('\\') ? (JSON.parse(text) as string) : text.slice(1, -1);
}

/** The inverse of `stringOf`, for valid UTF-8. */
export function quoted(bytes: string): string {
  return JSON.stringify(bytes);
}

/** Yields the text of each element of an array, and undefined where the caller should pause. */
export function* elementsOf(text: string): Iterable<string | undefined> {
  const elements = new Children(rootOf(text), new Effort(PREPAID));
  while (elements.next() ?? (yield* elements.resume())) yield textOf(elements.node);
}
