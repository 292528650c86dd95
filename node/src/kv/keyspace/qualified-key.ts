/** Keys consist of bytes, so no key begins with a character at or above this one. */
const FIRST_MARK = 0x100;

/**
 * Returns a text that identifies a key among all databases, for use in maps and hashes. For database 0 it is
 * the key itself. It preserves prefixes within a database, and is never stored or shown.
 */
export function qualifiedKey(database: number, key: string): string {
  return database === 0 ? key : String.fromCharCode(FIRST_MARK + database) + key;
}

/** Undoes `qualifiedKey`. */
export function splitQualifiedKey(name: string): { readonly database: number; readonly key: string } {
  const database = name.charCodeAt(0) - FIRST_MARK;
  return database > 0 ? { database, key: name.slice(1) } : { database: 0, key: name };
}
