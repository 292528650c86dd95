/** Prints results to standard output, as text or as JSON. Notes and warnings go to standard error. */
import { escapeControls, escapeControlsInLines } from '../control-characters.ts';

export type Row = Readonly<Record<string, unknown>>;

export interface Column {
  /** The property of the row that the column shows. */
  readonly field: string;
  /** The default is the name of the field in upper case. */
  readonly heading?: string;
  readonly align?: 'right';
  /** Maps values to the labels that a table shows for them. JSON keeps the values. */
  readonly names?: Readonly<Record<string, string>>;
}

export interface Streams {
  out(text: string | Uint8Array): void;
  error(text: string): void;
  readonly outIsTerminal: boolean;
  readonly errorIsTerminal: boolean;
}

/** Completes the commands that a text suggests with the options that select the cluster. */
export type Advice = (text: string) => string;

/** The separator between two columns. */
const GAP = '  ';
/** A long value is printed in pieces, because with its escapes it might not fit into one string. */
const PIECE_BYTES = 64 * 1024;

export class Output {
  readonly json: boolean;
  readonly streams: Streams;
  /** Notes and warnings pass through it. Results may contain data, and so do not. */
  readonly advice: Advice;

  constructor(json: boolean, streams: Streams, advice: Advice = (text) => text) {
    this.advice = advice;
    this.json = json;
    this.streams = streams;
  }

  /** Prints text or JSON with its control characters escaped. */
  print(text: string): void {
    this.streams.out(escapeControlsInLines(text));
  }

  /** Like `print`, for standard error. */
  printError(text: string): void {
    this.streams.error(escapeControlsInLines(text));
  }

  /** Prints the exact bytes to a pipe or a file, and their text to a terminal. */
  bytes(bytes: Uint8Array): void {
    if (!this.streams.outIsTerminal) return this.streams.out(bytes);
    const decoder = new TextDecoder();
    for (let start = 0; start < bytes.length; start += PIECE_BYTES)
      this.print(decoder.decode(bytes.subarray(start, start + PIECE_BYTES), { stream: true }));
    this.print(`${decoder.decode()}\n`);
  }

  /** Prints rows as a table or as a JSON array. */
  rows(rows: readonly Row[], columns: readonly Column[]): void {
    if (this.json) this.value(rows);
    else this.print(tableOf(rows, columns));
  }

  /** Prints one row of a stream, as a line of text or JSON. */
  row(row: Row, text: string): void {
    this.print(this.json ? `${JSON.stringify(row)}\n` : `${text}\n`);
  }

  /** Prints a result that is not a table. */
  result(value: Row, text: string): void {
    if (this.json) this.value(value);
    else this.print(text.endsWith('\n') ? text : `${text}\n`);
  }

  /** Prints a negative result: as a note on standard error, or as a JSON object. */
  no(value: Row, text: string): void {
    if (this.json) this.value(value);
    else this.note(text);
  }

  /** Prints additional information, unless the output is JSON. */
  note(text: string): void {
    if (!this.json) this.printError(`${this.advice(text)}\n`);
  }

  /** Prints a warning. Unlike a note, it is also printed when the output is JSON. */
  warn(text: string): void {
    const message = this.advice(text);
    this.printError(`${this.json ? JSON.stringify({ warning: { message } }) : `warning: ${message}`}\n`);
  }

  value(value: unknown): void {
    this.print(`${JSON.stringify(value, undefined, 2)}\n`);
  }
}

export function tableOf(rows: readonly Row[], columns: readonly Column[]): string {
  const cells = [
    columns.map((column) => column.heading ?? column.field.toUpperCase()),
    ...rows.map((row) => columns.map((column) => escapeControls(cellText(row[column.field], column.names)))),
  ];
  const widths = columns.map((_, index) =>
    cells.reduce((widest, line) => Math.max(widest, line[index]?.length ?? 0), 0),
  );
  const lines = cells.map((line) =>
    line
      .map((cell, index) =>
        columns[index]?.align === 'right'
          ? cell.padStart(widths[index] ?? 0)
          : cell.padEnd(widths[index] ?? 0),
      )
      .join(GAP)
      .trimEnd(),
  );
  return `${lines.join('\n')}\n`;
}

function cellText(value: unknown, names: Readonly<Record<string, string>> = {}): string {
  if (value === null || value === undefined) return '-';
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (Array.isArray(value)) return value.length === 0 ? '' : value.map(String).join('; ');
  if (typeof value === 'string') return Object.hasOwn(names, value) ? (names[value] as string) : value;
  return typeof value === 'number' ? String(value) : JSON.stringify(value);
}

/** Formats a size in binary units, such as `1.5 MiB`. */
export function bytesText(bytes: number): string {
  const units = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];
  let value = bytes;
  let unit = 0;
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024;
    unit += 1;
  }
  return unit === 0 || value >= 100
    ? `${Math.round(value)} ${units[unit]}`
    : `${value.toFixed(1)} ${units[unit]}`;
}

/** Formats a time in UTC, as ISO 8601. */
export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
