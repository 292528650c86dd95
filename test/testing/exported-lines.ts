import assert from 'node:assert/strict';

/** Returns the JSON lines of a whole export between its two marks, each with its newline. */
export function withoutMarks(exported: string): string {
  const [, lines] = /^\{"export":"begin"\}\n(.*)\{"export":"end"\}\n$/s.exec(exported) ?? [];
  assert.ok(lines !== undefined, `the export lacks a mark: ${exported.slice(0, 200)}`);
  return lines;
}
