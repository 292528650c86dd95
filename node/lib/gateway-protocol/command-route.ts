/** What a gateway must know about a command to choose a shard. `route-table.ts` has the values. */

/** How the replies of all shards become one. */
export type Merge = 'last' | 'sum' | 'concatenation' | 'conjunction' | 'any';

/**
 * How a command with keys in several hash slots is divided, and how the replies of its parts become one.
 *
 * - `values`: each key has one element of the reply.
 * - `valuesAtPath`: like `values`, but the last argument is a path, which each part repeats.
 * - `pairs`: each key is followed by its value, and the reply is `OK`.
 * - `triples`: like `pairs`, with a path between each key and its value.
 * - `removal`: the parts write, and their replies are added up.
 * - `count`: the parts only read, and their replies are added up.
 */
export type Division = 'values' | 'valuesAtPath' | 'pairs' | 'triples' | 'removal' | 'count';

/** Concurrent commands of this kind can leave a lasting mix of their values if they are divided. */
export function setsValues(division: Division | undefined): boolean {
  return division === 'pairs' || division === 'triples';
}

/**
 * - `key`: the shard of the key at `position`.
 * - `countedKey`: the shard of the key that follows the number of keys at `position`, unless that is 0.
 * - `stream`: the shard of the key that follows `STREAMS`, which is at `position` or later.
 * - `channel`: the shard of the channel at `position`, whichever database is selected.
 * - `anyShard`: whichever shard the connection is using, because all of them give the same reply.
 * - `firstShard`: shard 0, even if the request has to wait for it.
 * - `server`: shard 0 while it is available, so that replies about the server are consistent.
 */
export type Destination = 'key' | 'countedKey' | 'stream' | 'channel' | 'anyShard' | 'firstShard' | 'server';

export interface CommandRoute {
  readonly to: Destination;
  /** The command's name is at position 0, which is also the value if no argument matters. */
  readonly position: number;
}

/** The route of most commands, and of those that the gateway does not know. */
export const BY_FIRST_ARGUMENT: CommandRoute = { to: 'key', position: 1 };
