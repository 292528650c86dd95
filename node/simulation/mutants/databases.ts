/** Mutants of numbered databases. */
import type { Mutant } from './mutant.ts';

export const DATABASE_MUTANTS: readonly Mutant[] = [
  {
    name: 'snapshot of database 0 only',
    file: 'src/kv/database/store-view.ts',
    replace: '!storage.records.isEmpty || storage.replacedAt > 0',
    by: 'storage.records.size === 0 && storage.replacedAt > 0',
    why: 'acknowledged writes of other databases are lost at a restart',
  },
  {
    name: 'swap not rolled back',
    file: 'src/kv/database/databases.ts',
    replace: 'this.#journal?.onUndo(() => this.#exchange(first, second));',
    by: '',
    why: 'a transaction that was rolled back has exchanged two databases',
  },
  {
    name: 'journal covers one database',
    file: 'src/kv/database/databases.ts',
    replace: 'if (this.#journal !== undefined) this.#cover(database.storage, this.#journal);',
    by: '',
    why: 'a rollback leaves the changes in other databases',
  },
  {
    name: 'swap keeps the revisions of keys',
    file: 'src/kv/database/database.ts',
    replace: 'return Math.max(record.modifyRevision, this.#storage.replacedAt);',
    by: 'return record.modifyRevision;',
    why: 'a WATCH misses that its key has been exchanged',
  },
];
