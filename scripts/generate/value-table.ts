/**
 * Generates the table of values for a chart's README from the comments in `values.yaml`. A comment that
 * starts with `# --` describes the next value, and may span several lines.
 */
import { load } from 'js-yaml';
import { withGeneratedParts } from './generated-parts.ts';

export interface ValueRow {
  /** For example, `image.tag`. */
  readonly path: string;
  readonly fallback: unknown;
  readonly meaning: string;
}

const COMMENT = /^\s*# -- (.*)$/;
const COMMENT_CONTINUED = /^\s*# (.*)$/;
/** A key in block style. */
const KEY = /^(\s*)([A-Za-z][\w.-]*):(?:\s|$)/;

/** @throws {Error} if a comment is not followed by a value */
export function valueRows(text: string): ValueRow[] {
  const values: unknown = load(text);
  const rows: ValueRow[] = [];
  /** The keys that enclose the current line, with their indentation. */
  const path: { name: string; indentation: number }[] = [];
  let meaning: string | undefined;
  for (const line of text.split('\n')) {
    const begun = COMMENT.exec(line);
    const continued = COMMENT_CONTINUED.exec(line);
    const key = KEY.exec(line);
    if (begun !== null) meaning = begun[1] ?? '';
    else if (continued !== null && meaning !== undefined) meaning = `${meaning} ${continued[1]}`;
    else if (key !== null) {
      const indentation = key[1]?.length ?? 0;
      while ((path.at(-1)?.indentation ?? -1) >= indentation) path.pop();
      path.push({ name: key[2] ?? '', indentation });
      if (meaning === undefined) continue;
      const names = path.map(({ name }) => name);
      rows.push({ path: names.join('.'), fallback: valueAt(values, names), meaning });
      meaning = undefined;
    } else if (meaning !== undefined) throw new Error(`"${meaning}" explains nothing: "${line}" follows it`);
  }
  return rows;
}

function valueAt(values: unknown, names: readonly string[]): unknown {
  return names.reduce(
    (value, name) => (value as Record<string, unknown> | null | undefined)?.[name] ?? undefined,
    values,
  );
}

/** Returns the values that have no description, either of their own or on an enclosing key. */
export function unexplained(text: string): string[] {
  const explained = valueRows(text).map(({ path }) => path);
  return leavesOf(load(text)).filter(
    (leaf) => !explained.some((path) => leaf === path || leaf.startsWith(`${path}.`)),
  );
}

/** Returns the paths of all values except non-empty maps. */
export function leavesOf(value: unknown, path: readonly string[] = []): string[] {
  const isMap = typeof value === 'object' && value !== null && !Array.isArray(value);
  const entries = isMap ? Object.entries(value) : [];
  if (entries.length === 0) return [path.join('.')];
  return entries.flatMap(([name, each]) => leavesOf(each, [...path, name]));
}

/** Returns the README with an up-to-date table of values. */
export function readmeWith(readme: string, rows: readonly ValueRow[]): string {
  const lines = rows.map(
    ({ path, fallback, meaning }) => `| \`${path}\` | ${cell(fallback)} | ${escaped(meaning)} |`,
  );
  const table = ['| Value | Default | Meaning |', '| --- | --- | --- |', ...lines].join('\n');
  return withGeneratedParts(readme, { values: table });
}

function cell(fallback: unknown): string {
  return fallback === undefined ? '' : `\`${escaped(JSON.stringify(fallback))}\``;
}

function escaped(text: string): string {
  return text.replaceAll('|', String.raw`\|`).replaceAll('<', '&lt;');
}
