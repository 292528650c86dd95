/** Proposes the steps that add existing keys to new indexes, one at a time, to leave room for clients. */
import type { NumberedDatabase } from '../../kv/database/databases.ts';
import { isBuilding } from '../../kv/search/storage/search-index.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import type { QueuedCommand } from '../../kv/wrappers/multi-exec.ts';
import type { Slot } from '../../paxos/ballot.ts';
import type { Applier } from '../apply/applier.ts';
import type { LeaderCommandSource, NextBatch } from '../bundles/leader-commands.ts';

export class IndexBuildProposer implements LeaderCommandSource {
  readonly #applier: Applier;
  /** The slot in which this leadership last proposed a step. */
  #slot: Slot = 0;
  #steps = 0;

  constructor(applier: Applier) {
    this.#applier = applier;
  }

  begin(): void {
    this.#slot = 0;
  }

  isDue(): boolean {
    const { store, applied } = this.#applier;
    return store.databases.hasIndexes && applied >= this.#slot && store.databases.all.some(canBuild);
  }

  commandsFor({ slot }: NextBatch): QueuedCommand[] {
    if (!this.isDue()) return [];
    this.#slot = slot;
    this.#steps += 1;
    const databases = this.#applier.store.databases.all.filter(canBuild);
    const { storage } = databases[this.#steps % databases.length] as NumberedDatabase;
    return [inDatabase(storage.index, 'write', INTERNAL.buildIndex, [])];
  }
}

function canBuild({ keyspace: { indexes } }: NumberedDatabase): boolean {
  return indexes.all.some(isBuilding) && indexes.growthRefusal === undefined;
}
