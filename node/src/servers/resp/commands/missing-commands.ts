/** Explains why PaxosKV lacks some common administrative commands of Redis, and what to use instead. */

export const NO_REPLICATION_STREAM =
  'PaxosKV sends no replication stream, so a Redis replica cannot follow it; to copy the data once, use redis-cli --rdb';

/**
 * By name in lower case. The errors still begin like those for any unknown command, which clients look for.
 */
export const MISSING_COMMANDS: ReadonlyMap<string, string> = new Map([
  [
    'migrate',
    'PaxosKV cannot move a key to another server atomically; to copy keys, use paxosctl export --format resp | redis-cli --pipe',
  ],
  ['psync', NO_REPLICATION_STREAM],
]);
