/** The results of the search benchmark, and their report. */
import { format, textOf } from '../report.ts';

/** Numbers by their names, which end with the unit. */
export type Figures = Readonly<Record<string, number>>;
/** Columns by their headings. All have the same figures. */
export type Table = Readonly<Record<string, Figures>>;
/** Tables by their titles. */
export type SearchFigures = Readonly<Record<string, Table>>;

export function ratiosBetween(smaller: Figures, larger: Figures): Figures {
  return Object.fromEntries(
    Object.entries(smaller).map(([name, value]) => [name, (larger[name] as number) / value]),
  );
}

export function describeSearch(figures: SearchFigures): string {
  const tables = Object.entries(figures).map(([title, table]) => {
    const columns = Object.values(table);
    const rows = Object.keys(columns[0] ?? {}).map((name) => [
      name,
      ...columns.map((each) => format(each[name])),
    ]);
    return textOf([[title, ...Object.keys(table)], ...rows]);
  });
  return tables.join('\n\n');
}
