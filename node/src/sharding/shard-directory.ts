/** What a replica knows about the other shards. It may be outdated, and gives no right to serve. */
import type { HttpRequest } from '../../lib/admin-api/http-client.ts';
import type { ShardView } from '../../lib/admin-api/shards.ts';
import type { Spread } from './change-spreading.ts';

export interface ShardDirectory {
  /**
   * All shards in the order of their hash slots, including this one and the target of a split that is given.
   * It is empty if the cluster is not sharded, and it always agrees with this replica's own range.
   */
  readonly shards: readonly ShardView[];
  ownerOf(slot: number): ShardView | undefined;
  /** Calls `listener` after a range, a leader or an address has changed. */
  onChange(listener: () => void): void;
  /** Asks the other shards for a script. `done` gets undefined if none of them provides it in time. */
  findScript(sha1: string, done: (source: string | undefined) => void): void;
  /** Passes on a change that this shard has made. Simulated clients change no users, so theirs lack it. */
  spread?(request: HttpRequest): Promise<Spread>;
}
