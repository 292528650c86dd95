/**
 * The strings of some keys as they are now, for a read in steps. Nothing is copied unless one of the keys
 * changes before the read has finished.
 */
import type { PinnedStrings, StringSource } from '../../keyspace/keyspace.ts';
import type { Records } from '../records.ts';
import { LongStringRecord } from './long-string-record.ts';

/** Stands for a key that is absent or not a string. */
export const NO_STRING = -1;

/** `ids` are those of the records. The strings may be read only in the steps of the current command. */
export function pinStrings(records: Records, ids: Int32Array): PinnedStrings {
  const { pageHistory } = records;
  for (const id of ids) pageHistory.pin(id);
  return {
    at(index): string | StringSource | null {
      const id = ids[index] as number;
      if (id === NO_STRING) return null;
      const record = records.read(pageHistory.idOf(id));
      if (!(record instanceof LongStringRecord)) return record.value;
      const pieces = records.readPieces(record.place);
      return { length: record.valueBytes, read: (start, end) => pieces.read(start, end) };
    },
    release(): void {
      for (const id of ids) pageHistory.unpin(id);
    },
  };
}
