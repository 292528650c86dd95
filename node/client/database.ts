/** Appends the parameter `db` to a path. Database 0 is the default, and needs none. */
export function pathInDatabase(path: string, database: number): string {
  return database === 0 ? path : `${path}${path.includes('?') ? '&' : '?'}db=${database}`;
}

/** Returns the option `db` if it is valid. Only the cluster knows how many databases it has. */
export function checkDatabase(db: number): number {
  if (Number.isSafeInteger(db) && db >= 0) return db;
  throw new TypeError(`db must be a whole number of at least 0: it is ${JSON.stringify(db)}`);
}
