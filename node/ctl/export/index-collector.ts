/** Collects the definitions of search indexes while backups or archives are read, which happens twice. */
import type { Keyspace } from '../../src/kv/keyspace/keyspace.ts';
import { createArguments } from '../../src/kv/search/language/create-arguments.ts';
import { schemaOfIndex } from '../../src/kv/search/storage/search-index.ts';
import type { IndexCommand } from '../records/index-command.ts';

export class IndexCollector {
  readonly #byDatabase = new Map<number, IndexCommand[]>();

  /** Shard 0 is read last, so its indexes replace any copies at the target of a split. */
  add(database: number, { indexes }: Keyspace): void {
    const commands = indexes.all.map((stored) => ({
      database,
      name: stored.name,
      args: createArguments(schemaOfIndex(indexes, stored)),
    }));
    this.#byDatabase.set(database, commands);
  }

  readonly all = (): IndexCommand[] =>
    [...this.#byDatabase.values()].flat().toSorted((a, b) => a.database - b.database);
}
