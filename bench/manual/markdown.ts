/** Builds Markdown tables, and replaces the generated parts of a page. */

export interface Column<Row> {
  readonly title: string;
  /** Returns undefined if the figure was not measured. */
  readonly cell: (row: Row) => string | undefined;
}

/**
 * `rows` maps each row to its label. Rows and columns without any figure are omitted, and a table without any
 * figure is the empty string.
 */
export function markdownTable<Row extends string>(
  title: string,
  rows: Readonly<Partial<Record<Row, string>>>,
  columns: readonly Column<Row>[],
): string {
  const filledRows = (Object.keys(rows) as Row[]).filter((row) =>
    columns.some(({ cell }) => cell(row) !== undefined),
  );
  if (filledRows.length === 0) return '';
  const filled = columns.filter(({ cell }) => filledRows.some((row) => cell(row) !== undefined));
  return [
    [title, ...filled.map((column) => column.title)],
    ['---', ...filled.map(() => '---:')],
    ...filledRows.map((row) => [rows[row], ...filled.map(({ cell }) => cell(row) ?? '–')]),
  ]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}

/** Replaces the text between the two markers of each part. Throws if a marker is missing. */
export function withGeneratedParts(page: string, parts: Readonly<Record<string, string>>): string {
  let result = page;
  for (const [name, text] of Object.entries(parts)) {
    const [opening, closing] = [`<!-- generated: ${name} -->`, `<!-- end of generated: ${name} -->`];
    const start = result.indexOf(opening);
    const end = result.indexOf(closing, start);
    if (start < 0 || end < 0) throw new Error(`the page must contain ${opening}, followed by ${closing}`);
    const body = text === '' ? '\n' : `\n\n${text}\n\n`;
    result = result.slice(0, start + opening.length) + body + result.slice(end);
  }
  return result;
}
