/** Builds Markdown tables and paragraphs. */
import { wordWrap } from '../../node/lib/cli/word-wrap.ts';

const PAGE_COLUMNS = 110;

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

export function count(value: number): string {
  return value.toLocaleString('en');
}

export function paragraph(text: string): string {
  return wordWrap(text, PAGE_COLUMNS);
}

/** Returns the empty string if the table is empty. */
export function introduced(introduction: string, table: string): string {
  return table === '' ? '' : `${paragraph(introduction)}\n\n${table}`;
}
