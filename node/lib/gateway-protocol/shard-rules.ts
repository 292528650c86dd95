/** What a gateway and a replica must agree on to present the shards of a cluster as one server. */
import type { Merge } from './command-route.ts';
import { CLUSTER_MERGES, DATABASE_MERGES } from './route-table.ts';
import type { Topic } from './topics.ts';

export { DIVIDED_COMMANDS } from './route-table.ts';

/** A gateway counts a pipeline as slowed when it has waited this often for a change of shard. */
export const SLOW_PIPELINE_WAITS = 32;

/** Takes a full name, such as `script|load`. Returns undefined unless the command visits all shards. */
export function mergeOf(command: string, database: number): Merge | undefined {
  return CLUSTER_MERGES.get(command) ?? (database === 0 ? DATABASE_MERGES.get(command) : undefined);
}

/** A cursor of `SCAN` is the shard times this number, plus the shard's own cursor. It stays below 2^53. */
export const CURSORS_PER_SHARD = 2 ** 48;

/** Shard 0 gets the cursors that are not numbers, and reports the error. */
export function shardOfCursor(cursor = ''): number {
  return /^\d{1,20}$/.test(cursor) ? Math.floor(Number(cursor) / CURSORS_PER_SHARD) : 0;
}

/** The subscriptions in a state whose topics the gateway keeps apart from it. */
export interface CountedTopics {
  readonly topics?: undefined;
  readonly topicCount: number;
  readonly shardChannels: number;
}

/** The subscriptions in the state of an opening that lists them, so that the replica need not fetch them. */
export interface ListedTopics {
  readonly topics: readonly Topic[];
}

/** What a gateway reads of the saved subscriptions. It passes their position on unchanged. */
export type SavedTopics = CountedTopics | ListedTopics;

/** The fields of a connection's state that a gateway reads. `SavedState` describes them. */
export interface StateFields {
  readonly user: string | null;
  readonly password: string | null;
  readonly protocol: 2 | 3;
  readonly database: number;
  readonly name: string;
  readonly replyMode: 'on' | 'off' | 'skipNext';
  readonly readOnly: boolean;
  readonly tracking: readonly string[] | null;
  readonly isCachingException: boolean;
  readonly isWatching: boolean;
  readonly sessionId: number | null;
  readonly choices: readonly (readonly [position: number, words: readonly string[]])[];
  readonly subscriptions: SavedTopics | null;
  /** Set if the client gets pushes that only the present replica has, such as keyspace notifications. */
  readonly isAnchored?: true | undefined;
  /** The number of shard channels of an anchored client, whose `subscriptions` are not saved. */
  readonly anchoredChannels?: number | undefined;
}
