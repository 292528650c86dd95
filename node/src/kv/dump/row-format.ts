/**
 * A value as rows of texts, numbers being decimal. Rows say what the value holds and nothing of how it is stored, and it is built from them as
 * commands would build it: so no payload can make a value that commands could not.
 */
import { type Integer, parseInteger } from '../../redis/integer.ts';
import type { Keyspace } from '../keyspace/keyspace.ts';

export type Row = readonly string[];

export interface RowFormat {
  /** Opens the value at once; its rows are read later. */
  read(keyspace: Keyspace, key: string): Iterable<Row>;
  /** Makes a function that gets all rows in their order, and says whether each is right. */
  checker(): (row: Row) => boolean;
  /** Takes rows that are right. Saving puts the value in the place of what the key has. */
  builder(keyspace: Keyspace, key: string): { add(row: Row): void; save(): void };
}

/** Whether a text is an integer from 0 to `max`. */
export function isCount(text: string | undefined, max: Integer = Number.POSITIVE_INFINITY): boolean {
  const count = parseInteger(text ?? '');
  return count !== undefined && count >= 0 && count <= max;
}
