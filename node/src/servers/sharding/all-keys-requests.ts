/** Recognizes the requests of one connection that cover all keys, which a pending split refuses. */
import type { CommandEntry } from '../resp/commands/command-entry.ts';
import type { ConnectionParts } from '../resp/dispatch/connection-parts.ts';
import { innerRequestOf } from './inner-request.ts';

export class AllKeysRequests {
  readonly #parts: ConnectionParts;
  #transactionUsesAllKeys = false;

  constructor(parts: ConnectionParts) {
    this.#parts = parts;
  }

  /** Must be called for each request that is about to run. A queued command counts at its `EXEC`. */
  usesAllKeys(request: CommandEntry, args: readonly string[]): boolean {
    const entry = innerRequestOf(request, args)?.[0] ?? request;
    const { open } = this.#parts.transaction;
    if (entry.transaction === 'multi' && !open) this.#transactionUsesAllKeys = false;
    if (entry.transaction === 'exec') return open && this.#transactionUsesAllKeys;
    if (entry.reach !== 'database') return false;
    if (open) this.#transactionUsesAllKeys = true;
    return !open;
  }
}
