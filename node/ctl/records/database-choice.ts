/** Which databases of a source are imported, and where their keys go. */
import type { CommandLine } from '../../lib/cli/command-line.ts';
import { EXIT } from '../../lib/cli/exit-code.ts';
import { CommandFailure } from '../../lib/cli/failure.ts';
import { DATABASES_MAX } from '../../src/kv/limits.ts';

export const SOURCE_DATABASE_MAX = 2 ** 31 - 1;

export interface OneDatabase {
  /** If this is undefined, database 0 is imported, and the source must have no keys in any other. */
  readonly source: number | undefined;
  readonly target: number;
}

/** With `all`, every database keeps its number. */
export type DatabaseChoice = OneDatabase | 'all';

/** `inUrl` is the database in the URL of the source. Throws `InvalidInput`. */
export function databaseChoiceOf(line: CommandLine, inUrl?: number): DatabaseChoice {
  const source = line.has('database') ? line.integer('database', 0, SOURCE_DATABASE_MAX) : inUrl;
  if (line.has('to-database')) return { source, target: line.integer('to-database', 0, DATABASES_MAX - 1) };
  return source === undefined ? 'all' : { source, target: 0 };
}

/**
 * Returns the database of the cluster that gets the keys of a source database, or undefined if they are not
 * imported. Throws `CommandFailure` rather than leave out keys without the user's choice.
 */
export function targetOf(database: number, choice: DatabaseChoice): number | undefined {
  if (choice === 'all') return database;
  if (database === (choice.source ?? 0)) return choice.target;
  if (choice.source !== undefined) return undefined;
  throw new CommandFailure(
    EXIT.no,
    `the source has keys in database ${database}, but only its database 0 is imported`,
    'choose the one to import with --database',
  );
}
