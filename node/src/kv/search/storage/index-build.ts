/**
 * Adds the existing keys to a new index, in steps. A step may end within a document: first while its values
 * are extracted, and then, once its row is stored, while its postings are added.
 */
import { noteProgress } from '../../../../lib/progress-counter.ts';
import type { KeyRecord } from '../../heap/key-record.ts';
import type { DocumentView, StoredDocument } from '../../keyspace/index-storage.ts';
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { STEP_COST } from '../../limits.ts';
import { UNMETERED } from '../../metering/element-meter.ts';
import { COST, COST_OF_WORK, type Steps } from '../../work/long-work.ts';
import type { IndexDefinition } from '../language/definition.ts';
import { documentId } from './entries.ts';
import { extract, type Extracted } from './extraction.ts';
import { recordsUnder } from './index-lifecycle.ts';
import { pausedExtractions, replaceRow } from './index-updates.ts';
import { addPosting, IndexStep } from './postings.ts';
import { FIRST_VALUE, type Row, type ValuePosition } from './row.ts';
import { type BuildProgress, isBuilding, type PartialDocument, SearchIndex } from './search-index.ts';

/** The name must be new. This takes the first step of the build. */
export function createIndex(keyspace: Keyspace, name: string, definition: IndexDefinition): void {
  const index = SearchIndex.create(keyspace.indexes, name, definition);
  takeBuildStep(keyspace, index);
  pausedExtractions.delete(index.stored.identity);
}

/**
 * Takes a step in one of the unfinished indexes, if there are any. `random` lets them share the steps. An
 * extraction holds its document in memory, so it is finished before another one is paused.
 */
export function continueBuilding(keyspace: Keyspace, random: number): void {
  const { indexes } = keyspace;
  const unfinished = indexes.all.filter(isBuilding).map((stored) => new SearchIndex(indexes, stored));
  const index =
    unfinished.find(({ progress }) => progress?.partial?.extractionSteps !== undefined) ??
    unfinished[Math.floor(random * unfinished.length)];
  keyspace.chargeWork(unfinished.length);
  if (index !== undefined) takeBuildStep(keyspace, index);
}

function takeBuildStep(keyspace: Keyspace, index: SearchIndex): void {
  const view = keyspace.indexes.openView();
  const step = new IndexStep(index);
  let { nextKey, visitedKeys, partial } = index.progress as BuildProgress;
  let progress: BuildProgress | undefined;
  for (const record of recordsUnder(keyspace, index.schema.prefixes, nextKey)) {
    nextKey = record.key;
    const { isOver } = step;
    if (!isOver && record.type === index.schema.keyType) partial = addDocument(step, view, record, partial);
    if (isOver || partial !== undefined) {
      progress = { nextKey, visitedKeys, partial };
      break;
    }
    visitedKeys += 1;
    step.spend(COST.lookup + nextKey.length * COST.byte);
  }
  index.progress = progress;
  index.save(keyspace.indexes);
  keyspace.chargeWork(step.cost / COST_OF_WORK);
}

/** Returns how far it has come, unless the document is complete. */
function addDocument(
  step: IndexStep,
  view: DocumentView,
  record: KeyRecord,
  partial: PartialDocument | undefined,
): PartialDocument | undefined {
  const { index } = step;
  const document = documentId(record.createSequence);
  if (partial?.nextValue !== undefined)
    return addPostings(step, index.requireRow(document), partial.nextValue);
  // Writes update an unfinished index too.
  if (index.rows.has(document)) return undefined;
  let extractionSteps = partial?.extractionSteps ?? 0;
  const steps = extractionAfter(extractionSteps, index, view, record);
  for (; !step.isOver; extractionSteps += 1) {
    const { done, value } = steps.next();
    step.spend(done === true ? Math.min(value.cost, STEP_COST) : STEP_COST);
    if (done !== true) continue;
    // The TTL may have changed since the first step.
    const row = value.row.withExpiry(record.expiresAtMs);
    replaceRow(index, document, undefined, { ...value, row });
    return addPostings(step, row, FIRST_VALUE);
  }
  pausedExtractions.set(index.stored.identity, steps);
  return { extractionSteps };
}

function addPostings(step: IndexStep, row: Row, from: ValuePosition): PartialDocument | undefined {
  const nextValue = step.changePostings(row, from, addPosting);
  return nextValue && { nextValue };
}

/** A replica that does not have the paused extraction, as after loading a snapshot, repeats its steps. */
function extractionAfter(
  stepsTaken: number,
  { schema, stored: { identity } }: SearchIndex,
  view: DocumentView,
  { key, createSequence }: KeyRecord,
): Steps<Extracted> {
  const paused = pausedExtractions.get(identity);
  pausedExtractions.delete(identity);
  if (paused !== undefined) return paused;
  const stored = view.find(key, createSequence) as StoredDocument;
  const steps = extract(
    schema,
    { ...view, meter: UNMETERED },
    stored,
    { document: documentId(createSequence), key },
    0,
  );
  for (let taken = 0; taken < stepsTaken; taken += 1) {
    steps.next();
    noteProgress();
  }
  return steps;
}
