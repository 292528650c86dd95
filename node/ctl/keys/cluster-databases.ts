/** Finds out which numbered databases a cluster has. */
import { pathInDatabase } from '../../client/database.ts';
import type { Transport } from '../../client/transport.ts';
import { refused } from '../../lib/cli/failure.ts';
import { DATABASES_MAX } from '../../src/kv/limits.ts';
import { isRefusal } from '../client/problem.ts';

/**
 * Asks whether a database exists, with a linearizable read. The setting `databases` would not do: a replica
 * may show an old value.
 */
export type DatabaseProbe = (database: number) => Promise<boolean>;

export class ClusterDatabases {
  readonly #probe: DatabaseProbe;
  /** The highest database that is known to exist. */
  #highest = 0;

  constructor(probe: DatabaseProbe) {
    this.#probe = probe;
  }

  async has(database: number): Promise<boolean> {
    if (database <= this.#highest) return true;
    if (database >= DATABASES_MAX || !(await this.#probe(database))) return false;
    this.#highest = database;
    return true;
  }

  /** Returns the numbers of all databases, in ascending order. */
  async all(): Promise<number[]> {
    for (let absent = DATABASES_MAX; this.#highest + 1 < absent;) {
      const middle = Math.min(2 * this.#highest + 1, (this.#highest + absent) >> 1);
      if (!(await this.has(middle))) absent = middle;
    }
    return Array.from({ length: this.#highest + 1 }, (_, database) => database);
  }

  /** Throws `CommandFailure` unless the cluster has a database that an import is about to write to. */
  async require(database: number): Promise<void> {
    if (await this.has(database)) return;
    const { length } = await this.all();
    const choose = 'choose one database with --database and --to-database';
    throw refused(
      `the import needs database ${database}, but the cluster has only ${length === 1 ? 'database 0' : `databases 0 to ${length - 1}`}`,
      database < DATABASES_MAX ? `run CONFIG SET databases ${database + 1}, or ${choose}` : choose,
    );
  }
}

/** A probe for commands that only read. */
export function httpProbe(transport: Transport): DatabaseProbe {
  return async (database) => {
    try {
      await transport.read({ path: pathInDatabase('/v1/kv?limit=1', database) });
      return true;
    } catch (error) {
      if (isRefusal(error, 400) && error.problem === 'no-such-database') return false;
      throw error;
    }
  };
}
