/** Assigns the calls of a client to databases, and generates the calls that involve several databases. */
import { knownCommand } from '../../src/kv/execution/registry.ts';
import { inDatabase } from '../../src/kv/wrappers/in-database.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import type { Random } from '../random.ts';
import { call } from './collection-calls.ts';
import type { Call } from './session-client.ts';

/** The prefixes of the workload's keys, each of which has its own type. */
const KEY_PREFIXES = ['', '', 'l', 'h', 'n', 'a'];

/** Draws from its own random numbers, so that a run with one database is not affected. */
export class DatabaseCalls {
  readonly #random: Random;
  readonly #databases: readonly number[];
  #selected = 0;

  constructor(random: Random, databases: readonly number[]) {
    this.#random = random;
    this.#databases = databases;
  }

  /** Called before each turn of the client, which sometimes selects another database. */
  beginTurn(): void {
    if (this.#databases.length > 1 && this.#random.chance(0.2))
      this.#selected = this.#random.pick(this.#databases);
  }

  inSelected({ code, args }: Call): Call {
    return inDatabase(this.#selected, knownCommand(code).access, code, args);
  }

  /** Sometimes returns a write that concerns a whole database, or two. */
  drawWrite(key: string): Call | undefined {
    if (this.#databases.length === 1 || !this.#random.chance(0.12)) return undefined;
    const name = this.#random.pick(KEY_PREFIXES) + key;
    const kind = this.#random.integer(0, 9);
    if (kind === 0) return call('FLUSHDB');
    if (kind === 1) return call('SWAPDB', this.#index(), this.#index());
    return kind < 6
      ? call('MOVE', name, this.#index())
      : call('COPY', name, name, 'DB', this.#index(), 'REPLACE');
  }

  /**
   * Returns the commands of a transaction, sometimes with a `SELECT` or one of the writes above among them.
   */
  vary(commands: readonly Call[], key: string): Call[] {
    if (this.#databases.length === 1) return [...commands];
    return commands.flatMap((command) => {
      const select = { code: INTERNAL.select, args: [this.#index()] };
      const added = this.#random.chance(0.15) ? select : this.drawWrite(key);
      return added === undefined ? [command] : [added, command];
    });
  }

  #index(): string {
    return String(this.#random.pick(this.#databases));
  }
}
