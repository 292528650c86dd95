/**
 * Loads the records that the next commands of a batch will need into the CPU cache. See `KeyIndex.prefetch`.
 */
import type { ArgumentCursor } from '../../codec/argument-cursor.ts';
import type { BatchReader } from '../../codec/command-batch.ts';
import type { Store } from '../../kv/store.ts';
import { PREFETCH_KEYS_MIN } from '../../kv/limits.ts';
import { namesDatabase } from '../../kv/wrappers/in-database.ts';
import { runsScript } from '../../kv/wrappers/internal-codes.ts';
import { leadingArguments } from '../../kv/wrappers/wrapped-commands.ts';

export function prefetchKeys(store: Store, batch: BatchReader): void {
  if (batch.hasUnseenKeys && store.databases.size >= PREFETCH_KEYS_MIN) prefetchNext(store, batch);
}

function prefetchNext(store: Store, batch: BatchReader): void {
  const { keys, databases } = batch.likelyKeys(skipToKey);
  const isOneDatabase = databases.every((database) => database === databases[0]);
  if (isOneDatabase) return store.databases.find(databases[0] ?? 0)?.storage.records.prefetch(keys);
  for (const database of new Set(databases))
    store.databases
      .find(database)
      ?.storage.records.prefetch(keys.filter((_, index) => databases[index] === database));
}

/** Advances to the argument that is typically a key, and returns the database of the command. */
export function skipToKey(outerCode: number, args: ArgumentCursor): number {
  let code = outerCode;
  let database = 0;
  for (let count = leadingArguments(code); count > 0; count = leadingArguments(code)) {
    if (namesDatabase(code)) database = args.nextNumber();
    else args.skip(count - 1);
    code = args.nextNumber();
  }
  // The first key of a script follows its name and the number of keys.
  if (runsScript(code)) args.skip(2);
  return database;
}
