/** Loads the records of the next reads into the CPU cache. See `KeyIndex.prefetch`. */
import type { Store } from '../../kv/store.ts';
import { namesDatabase } from '../../kv/wrappers/in-database.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import { leadingNumber } from '../../kv/wrappers/wrapped-arguments.ts';
import { clientArgumentsStart } from '../../kv/wrappers/wrapped-commands.ts';

/** The records of this many reads are still in the cache when the last of them runs. */
export const PREFETCHED_READS = 32;

/** A longer argument is unlikely to be a key. */
const KEY_BYTES_MAX = 128;

/** Covers the reads from `first` on that use the same database as that one. */
export function prefetchKeys(store: Store, reads: readonly QueuedCommand[], first: number): void {
  const end = Math.min(reads.length, first + PREFETCHED_READS);
  if (end - first < 2) return;
  const database = databaseOf(reads[first] as QueuedCommand);
  const records = store.databases.find(database)?.storage.records;
  if (records?.gainsByPrefetch !== true) return;
  const keys: string[] = [];
  for (let index = first; index < end; index += 1) {
    const read = reads[index] as QueuedCommand;
    const key = read.args[clientArgumentsStart(read.code, read.args)];
    if (key !== undefined && key.length <= KEY_BYTES_MAX && databaseOf(read) === database) keys.push(key);
  }
  records.prefetch(keys);
}

function databaseOf({ code, args }: QueuedCommand): number {
  return namesDatabase(code) ? leadingNumber(args[0]) : 0;
}
