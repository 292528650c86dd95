/** The options that a client has set with `REPLCONF`, for its next `SYNC`. */
import { RDB_TARGETS } from '../../../../lib/redis/rdb/versions.ts';

const SYNC_OPTION_VALUES = {
  'rdb-only': ['0', '1'],
  /** If it is set, the file has no keys. */
  'rdb-filter-only': ['functions', ''],
  'rdb-target': RDB_TARGETS,
} as const;

type Name = keyof typeof SYNC_OPTION_VALUES;

export type SyncOptions = { readonly [Each in Name]?: (typeof SYNC_OPTION_VALUES)[Each][number] };

/** Returns undefined if there is no such option. */
export function valuesOfSyncOption(name: string): readonly string[] | undefined {
  return Object.hasOwn(SYNC_OPTION_VALUES, name) ? SYNC_OPTION_VALUES[name as Name] : undefined;
}

export function isSyncOptions(options: unknown): options is SyncOptions {
  if (typeof options !== 'object' || options === null) return false;
  return Object.entries(options).every(
    ([name, value]) => valuesOfSyncOption(name)?.includes(value as string) === true,
  );
}
