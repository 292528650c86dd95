/** Which databases a request uses, for the ACL rule `db=`. */
import { categoriesOf, fullName, keysOfCommand, targetDatabaseOf } from './catalog.ts';

/** Stands for every database. No list of databases includes it. */
export const ALL_DATABASES = -1;

/** A malformed index yields a number that is either denied, or refused when the command is executed. */
export function databasesOf(name: string, args: readonly string[], database: number): readonly number[] {
  if (name === 'flushall') return [ALL_DATABASES];
  if (name === 'select' || name === 'swapdb') return args.map(Number);
  const target = targetDatabaseOf(name, args);
  if (target !== undefined) return [database, target];
  const usesKeys =
    categoriesOf(fullName(name, args)).some((category) => category === 'keyspace' || category === 'search') ||
    keysOfCommand(name, args).length > 0;
  return usesKeys ? [database] : [];
}

export function databaseText(database: number): string {
  return database === ALL_DATABASES ? '*' : String(database);
}
