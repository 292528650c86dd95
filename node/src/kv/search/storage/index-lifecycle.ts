/** Finds an index and the keys that it covers, and drops it. */
import { isPast, type KeyRecord } from '../../heap/key-record.ts';
import type { StoredIndex } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { overWorkBudget } from '../../work/budgets.ts';
import { withoutPauses } from '../../work/effort.ts';
import { COST, COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';
import { documentId } from './entries.ts';
import { extract } from './extraction.ts';
import { isBuilding, SearchIndex } from './search-index.ts';

/** Keys cannot be deleted during an iteration, so they are collected in batches of this size. */
const DELETED_BATCH_KEYS = 256;

export function findIndex({ indexes }: Keyspace, name: string): StoredIndex | undefined {
  return indexes.all.find((index) => index.name === name);
}

/** Drops an index and deletes its documents, including those that its build has not reached. */
export function dropWithDocuments(keyspace: Keyspace, stored: StoredIndex): void {
  // The pages of a dropped index are freed only after the command.
  const index = new SearchIndex(keyspace.indexes, stored);
  const { prefixes, keyType } = index.schema;
  if (!fitsBudget(keyspace, (isBuilding(stored) ? keyspace.size : index.rows.length) * COST_OF_WORK))
    throw new RefusedCommand(overWorkBudget(keyspace));
  keyspace.indexes.drop(stored);
  const view = keyspace.indexes.openView();
  const isIndexed = ({ key, type, createSequence }: KeyRecord): boolean => {
    if (type !== keyType) return false;
    const document = documentId(createSequence);
    const row = index.rowOf(document);
    const atMs = keyspace.expiryCutoffMs;
    // A search finds a hash again once its wrongly typed field has expired.
    const isOutdated = row?.outcome === 'wrongType' && isPast(row.fieldsDueMs, atMs);
    if (row !== undefined && !isOutdated) return row.outcome === 'indexed';
    const found = view.find(key, createSequence);
    if (found === undefined) return false;
    return (
      withoutPauses(extract(index.schema, view, found, { document, key }, atMs)).row.outcome === 'indexed'
    );
  };
  for (let nextKey: string | undefined = ''; nextKey !== undefined;) {
    const batch: KeyRecord[] = recordsUnder(keyspace, prefixes, nextKey).take(DELETED_BATCH_KEYS).toArray();
    nextKey = batch.length === DELETED_BATCH_KEYS ? batch.pop()?.key : undefined;
    keyspace.chargeWork((batch.length * COST.change) / COST_OF_WORK);
    for (const record of batch) if (!keyspace.isExpired(record) && isIndexed(record)) keyspace.remove(record);
  }
}

/** Yields the records with one of the prefixes once each, in key order from `firstKey`. */
export function* recordsUnder(
  keyspace: Keyspace,
  prefixes: readonly string[],
  firstKey: string,
): Generator<KeyRecord> {
  let covered: string | undefined;
  for (const prefix of prefixes.toSorted()) {
    if (covered !== undefined && prefix.startsWith(covered)) continue;
    covered = prefix;
    for (const record of keyspace.recordsFrom(prefix > firstKey ? prefix : firstKey)) {
      if (!record.key.startsWith(prefix)) break;
      yield record;
    }
  }
}
