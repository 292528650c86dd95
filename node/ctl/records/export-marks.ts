/**
 * An export begins and ends with a mark, so that an import notices a file that was cut off between two lines.
 * A file without marks is an export of an older release, or was written by other means.
 */
import { badLine } from './line-fields.ts';

export const MARK_FIELD = 'export';

export type Mark = 'begin' | 'end';

const ECHOED: Readonly<Record<Mark, string>> = {
  begin: 'paxosctl export: begin',
  end: 'paxosctl export: end',
};

/** In a file of commands, a mark is a command that has no effect in Redis. */
export function markCommand(mark: Mark): string[] {
  return ['ECHO', ECHOED[mark]];
}

export function markOfCommand([name, text]: readonly string[]): Mark | undefined {
  return name === 'ECHO' ? (['begin', 'end'] as const).find((mark) => ECHOED[mark] === text) : undefined;
}

/** Follows the marks of a file, which may consist of several exports. Its methods throw `CommandFailure`. */
export class ExportMarks {
  #beginLine: number | undefined;

  get isWithinExport(): boolean {
    return this.#beginLine !== undefined;
  }

  add(line: number, mark: Mark): void {
    if (mark === 'begin') this.finish();
    else if (!this.isWithinExport)
      throw badLine(
        line,
        'it ends an export whose beginning is missing: copy the whole file, or remove this line',
      );
    this.#beginLine = mark === 'begin' ? line : undefined;
  }

  finish(): void {
    if (this.#beginLine === undefined) return;
    throw badLine(
      this.#beginLine,
      'it begins an export whose end is missing, so the file is truncated: export again, or remove this line to import the part that is there',
    );
  }
}
