/** Reports the search indexes of all databases. */
import type { SearchIndexStatus } from '../../../lib/admin-api/replica-status.ts';
import type { NumberedDatabase } from '../../kv/database/databases.ts';
import { indexMemory } from '../../kv/database/index-memory.ts';
import type { StoredIndex } from '../../kv/keyspace/index-storage.ts';
import { isBuilding, SearchIndex } from '../../kv/search/storage/search-index.ts';
import type { Store } from '../../kv/store.ts';

/** Longer names are cut, so that the status stays small. */
const NAME_BYTES_MAX = 100;

type Figures = Omit<SearchIndexStatus, 'db' | 'state'>;

/** Some requests read the status, so only the indexes that have changed are decoded again. */
const knownFigures = new WeakMap<StoredIndex, Figures>();

export function searchStatus({ databases }: Store): SearchIndexStatus[] {
  return databases.hasIndexes ? databases.all.flatMap(indexesOf) : [];
}

function indexesOf({ storage, keyspace: { indexes } }: NumberedDatabase): SearchIndexStatus[] {
  return indexes.all.map((stored) => {
    let figures = knownFigures.get(stored);
    if (figures === undefined) {
      figures = figuresOf(new SearchIndex({ sequence: storage.records.readSequence }, stored));
      knownFigures.set(stored, figures);
    }
    const state = !isBuilding(stored) ? 'ready' : indexes.growthRefusal === undefined ? 'building' : 'paused';
    return { db: storage.index, ...figures, state };
  });
}

function figuresOf({ stored, schema, documents, statistics }: SearchIndex): Figures {
  return {
    name: Buffer.from(stored.name.slice(0, NAME_BYTES_MAX), 'latin1').toString(),
    keyType: schema.keyType,
    documents,
    failedDocuments: statistics.failedRows,
    bytes: indexMemory(stored),
  };
}
