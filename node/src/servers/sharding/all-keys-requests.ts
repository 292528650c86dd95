/** Recognizes the requests of one connection that cover all keys of database 0, which a split refuses. */
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import { innerRequestOf } from './inner-request.ts';
import { currentDatabase, placeOf } from './request-place.ts';

export class AllKeysRequests {
  readonly #parts: ConnectionParts;
  #transactionUsesAllKeys = false;

  constructor(parts: ConnectionParts) {
    this.#parts = parts;
  }

  /** Must be called for each request that is about to run. A queued command counts at its `EXEC`. */
  usesAllKeys(entry: CommandEntry, args: readonly string[]): boolean {
    const inner = innerRequestOf(entry, args);
    if (inner !== undefined) return this.usesAllKeys(...inner);
    const { open } = this.#parts.transaction;
    if (entry.transaction === 'multi' && !open) this.#transactionUsesAllKeys = false;
    if (entry.transaction === 'exec') return open && this.#transactionUsesAllKeys;
    if (entry.reach !== 'database') return false;
    if (placeOf(entry, args, currentDatabase(this.#parts)) !== 'thisShard') return false;
    // A database with an index cannot be sharded, so later requests need not wait for a search.
    if (entry.data?.group === 'search' && this.#parts.server.sharding?.isSharded !== true) return false;
    if (open) this.#transactionUsesAllKeys = true;
    return !open;
  }
}
