/**
 * Copies a missing script from another shard before a gateway's client calls it. The client sees one server,
 * so it may send `EVAL` for a key of one shard, and rely on `EVALSHA` for a key of another.
 */
import { SCRIPT_SUBCOMMANDS } from '../../../kv/commands/scripting/scripts.ts';
import { Failure, type Outcome } from '../../../replica/replica-api.ts';
import { isSpaceFailure } from '../../../replica/space-failures.ts';
import type { ConnectionParts } from '../../resp/dispatch/connection-parts.ts';

const SHA1 = /^[\da-f]{40}$/;

export class ScriptFetcher {
  readonly #parts: ConnectionParts;
  /** The last script that was looked for. It is not looked for again in the same request or transaction. */
  #sought: string | undefined;

  constructor(parts: ConnectionParts) {
    this.#parts = parts;
  }

  /** Called for each request. If it returns true, the request is dispatched again later. */
  holds(name: string, args: readonly string[]): boolean {
    const { server, transaction, wait } = this.#parts;
    const sought = this.#sought;
    if (!transaction.open) this.#sought = undefined;
    if ((name !== 'evalsha' && name !== 'evalsha_ro') || server.sharding === undefined) return false;
    const sha1 = args[0]?.toLowerCase() ?? '';
    const { definitions } = server.replica;
    if ((definitions.get('evaluated', sha1) ?? definitions.get('script', sha1)) !== undefined) return false;
    if (sha1 === sought || !SHA1.test(sha1)) return false;
    this.#sought = sha1;
    wait.begin('shard');
    server.sharding.directory.findScript(sha1, (source) => {
      if (source === undefined) wait.resume('shard');
      else server.replica.write(SCRIPT_SUBCOMMANDS.load.code, ['LOAD', source], this, 0);
    });
    return true;
  }

  /** If the shard has no room for the script, the client gets `NOSCRIPT`, and the reason with its `EVAL`. */
  settle(_token: number, outcome: Outcome): void {
    if (outcome instanceof Failure && !isSpaceFailure(outcome))
      this.#parts.connection.interrupt(outcome.reason);
    else this.#parts.wait.resume('shard');
  }
}
