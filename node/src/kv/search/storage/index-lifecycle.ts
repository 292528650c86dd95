/** Creates an index, adds the existing keys to it in steps, and drops it. */
import { isPast, type KeyRecord } from '../../heap/key-record.ts';
import type { StoredIndex } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { overWorkBudget } from '../../work/budgets.ts';
import { COST, COST_OF_WORK, fitsBudget } from '../../work/long-work.ts';
import type { IndexDefinition } from '../language/definition.ts';
import { documentId } from './entries.ts';
import { extract } from './extraction.ts';
import { updateDocument } from './index-updates.ts';
import { type BuildProgress, isBuilding, SearchIndex } from './search-index.ts';

/** A step of a build takes a few milliseconds, and a round of consensus. */
const BUILD_STEP_COST = 3 * STEP_COST;

/** Keys cannot be deleted during an iteration, so they are collected in batches of this size. */
const DELETED_BATCH_KEYS = 256;

export function findIndex({ indexes }: Keyspace, name: string): StoredIndex | undefined {
  return indexes.all.find((index) => index.name === name);
}

/** The name must be new. This takes the first step of the build. */
export function createIndex(keyspace: Keyspace, name: string, definition: IndexDefinition): void {
  takeBuildStep(keyspace, SearchIndex.create(keyspace.indexes, name, definition));
}

/** Takes a step in one of the unfinished indexes, if there are any. `random` lets them share the steps. */
export function continueBuilding(keyspace: Keyspace, random: number): void {
  const unfinished = keyspace.indexes.all.filter(isBuilding);
  const stored = unfinished[Math.floor(random * unfinished.length)];
  if (stored !== undefined) takeBuildStep(keyspace, new SearchIndex(keyspace.indexes, stored));
}

/** Writes update an unfinished index too, so a key that has a row needs nothing. */
function takeBuildStep(keyspace: Keyspace, index: SearchIndex): void {
  const view = keyspace.indexes.openView();
  const { nextKey, visitedKeys } = index.progress as BuildProgress;
  let progress: BuildProgress | undefined;
  let keys = 0;
  let cost = 0;
  for (const { key, type, createSequence } of recordsUnder(keyspace, index.schema.prefixes, nextKey)) {
    if (cost >= BUILD_STEP_COST) {
      progress = { nextKey: key, visitedKeys: visitedKeys + keys };
      break;
    }
    keys += 1;
    cost += COST.lookup + key.length * COST.byte;
    if (type === index.schema.keyType && !index.rows.has(documentId(createSequence)))
      cost += updateDocument(index, view, key, createSequence, 'value').cost;
  }
  index.progress = progress;
  index.save(keyspace.indexes);
  keyspace.chargeWork(cost / COST_OF_WORK);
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
    return (found && extract(index.schema, view, found, { document, key }, atMs))?.row.outcome === 'indexed';
  };
  for (let nextKey: string | undefined = ''; nextKey !== undefined;) {
    const batch: KeyRecord[] = recordsUnder(keyspace, prefixes, nextKey).take(DELETED_BATCH_KEYS).toArray();
    nextKey = batch.length === DELETED_BATCH_KEYS ? batch.pop()?.key : undefined;
    keyspace.chargeWork((batch.length * COST.change) / COST_OF_WORK);
    for (const record of batch) if (!keyspace.isExpired(record) && isIndexed(record)) keyspace.remove(record);
  }
}

/** Yields the records with one of the prefixes once each, in key order from `firstKey`. */
function* recordsUnder(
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
