/**
 * Keeps indexes equal to their documents (invariant IndexMatchesData). It compares the values of a changed
 * key with its row, and changes only the entries that differ.
 */
import { IndexingRefusal, quotable } from '../../error-replies.ts';
import type { DocumentView, IndexUpdater, KeyChange } from '../../keyspace/index-storage.ts';
import { RefusedCommand } from '../../refused-command.ts';
import { COST, COST_OF_WORK } from '../../work/long-work.ts';
import { stemOf } from '../language/words.ts';
import { DOCUMENT_BYTES, documentId, postingsOf, termOf, vectorHead } from './entries.ts';
import { extract, type Extracted } from './extraction.ts';
import type { Row } from './row.ts';
import { coversKey, SearchIndex } from './search-index.ts';

/** Entries have long common beginnings, so a change costs twice as much as in a sorted set. */
const ENTRY_COST = 2 * COST.sortedChange;

export const updateIndexes: IndexUpdater = (storage, key, createSequence, change) => {
  const view = storage.openView();
  view.meter.visited(storage.all.length);
  for (const stored of storage.all) {
    if (!coversKey(storage, stored, key)) continue;
    const index = new SearchIndex(storage, stored);
    const { cost, excess } = updateDocument(index, view, key, createSequence, change);
    index.save(storage);
    view.meter.changed(cost / COST_OF_WORK);
    if (excess !== undefined && storage.isReversible) throw tooLarge(key, stored.name, excess);
    if (change === 'value' && index.changes > 0) storage.checkBudgets();
  }
};

function tooLarge(key: string, name: string, reason: string): RefusedCommand {
  return new RefusedCommand(
    new IndexingRefusal(
      `ERR the key ${quotable(key)} is too large for the index ${quotable(name)}: ${reason}; split the document, or index fewer of its fields`,
    ),
  );
}

interface Update {
  readonly cost: number;
  /** The limit that the document exceeds, unless it was too large before. */
  readonly excess: string | undefined;
}

export function updateDocument(
  index: SearchIndex,
  view: DocumentView,
  key: string,
  createSequence: number,
  change: KeyChange,
): Update {
  const { schema, changes } = index;
  const document = documentId(createSequence);
  const before = index.rowOf(document);
  const stored = change === 'removal' ? undefined : view.find(key, createSequence);
  let after: Extracted | undefined;
  if (change !== 'expiry') {
    if (stored?.type === schema.keyType) after = extract(schema, view, stored, { document, key }, 0);
    replaceEntries(index, document, before, after);
    updateStatistics(index, before, after);
  } else if (before !== undefined && stored !== undefined)
    setRow(index, before.withExpiry(stored.expiresAtMs));
  const readCost = COST.change + (before?.text.length ?? 0) * COST.byte + (after?.cost ?? 0);
  const hasOutgrown = after?.row.outcome === 'tooLarge' && before?.outcome !== 'tooLarge';
  return {
    cost: readCost + (index.changes - changes) * ENTRY_COST,
    excess: hasOutgrown ? after?.failure : undefined,
  };
}

function setRow(index: SearchIndex, { document, text }: Row): void {
  index.rows.set(document, text.slice(DOCUMENT_BYTES));
}

function replaceEntries(
  index: SearchIndex,
  document: string,
  before: Row | undefined,
  after: Extracted | undefined,
): void {
  if (before === undefined && after === undefined) return;
  for (const [field, { type }] of index.schema.fields.entries()) {
    const oldCell = before?.cellText(field) ?? '';
    const newCell = after?.row.cellText(field) ?? '';
    if (type === 'VECTOR') {
      const head = vectorHead(document, field);
      const vector = newCell === '' ? undefined : after?.vectors[field];
      if (vector !== undefined && index.vectors.get(head) !== head + vector) index.vectors.set(head, vector);
      else if (vector === undefined && oldCell !== '') index.vectors.remove(head);
    } else if (oldCell !== newCell) {
      const outdated = new Set(before?.valuesOf(field));
      for (const value of after?.row.valuesOf(field) ?? [])
        if (!outdated.delete(value)) addPosting(index, field, value, document);
      for (const value of outdated) removePosting(index, field, value, document);
    }
  }
  if (after === undefined) index.rows.remove(document);
  else if (after.row.text !== before?.text) setRow(index, after.row);
}

function addPosting(index: SearchIndex, field: number, value: string, document: string): void {
  if (isUnusedWord(index, field, value)) index.terms.set(termOf(field, stemOf(value), value));
  index.postings.set(postingsOf(field, value) + document);
}

function removePosting(index: SearchIndex, field: number, value: string, document: string): void {
  index.postings.remove(postingsOf(field, value) + document);
  if (isUnusedWord(index, field, value)) index.terms.remove(termOf(field, stemOf(value), value));
}

function isUnusedWord({ schema, postings }: SearchIndex, field: number, value: string): boolean {
  return schema.fields[field]?.type === 'TEXT' && !postings.has(postingsOf(field, value));
}

function updateStatistics(index: SearchIndex, before: Row | undefined, after: Extracted | undefined): void {
  const addedWords = (after?.row.words ?? 0) - (before?.words ?? 0);
  const hadFailed = before !== undefined && before.outcome !== 'indexed';
  const failure = after?.failure === undefined ? null : { key: after.row.key, reason: after.failure };
  if (addedWords === 0 && !hadFailed && failure === null) return;
  const { words, failedRows, failures, lastFailure } = index.statistics;
  index.statistics = {
    words: words + addedWords,
    failedRows: failedRows + Number(failure !== null) - Number(hadFailed),
    failures: failures + Number(failure !== null),
    lastFailure: failure ?? lastFailure,
  };
}
