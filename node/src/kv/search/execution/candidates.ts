/** Finds the rows that a search must test, as they are at its time. */
import { isPast } from '../../heap/key-record.ts';
import { HEAP_BYTES } from '../../work/budgets.ts';
import { COST, type Steps } from '../../work/long-work.ts';
import { createSequenceIn, DOCUMENT_BYTES } from '../storage/entries.ts';
import { extract } from '../storage/extraction.ts';
import { Row } from '../storage/row.ts';
import type { Postings } from './matcher.ts';
import { type SearchContext, SEEK_COST } from './search-context.ts';

/** A search that would have to remember more documents in order to visit each once reads all rows instead. */
const REMEMBERED_MAX = 65_536;

/** Yields each document once. It yields undefined for a skipped one, so that the caller can end its step. */
export function* candidateRows(
  context: SearchContext,
  postings: Postings | undefined,
): Generator<Row | undefined> {
  const { index } = context;
  if (postings === undefined || (!postings.areDistinct && postings.count > REMEMBERED_MAX)) {
    for (const text of index.rows.within({ from: 0, to: index.rows.length })) yield new Row(text);
    return;
  }
  const visited = postings.areDistinct ? undefined : new Set<number>();
  if (visited !== undefined) context.hold(2 * postings.count * HEAP_BYTES.number);
  for (const span of postings.spans) {
    context.spend(SEEK_COST);
    for (const posting of index.postings.within(span)) {
      context.spend(SEEK_COST + posting.length * COST.byte);
      const document = posting.slice(-DOCUMENT_BYTES);
      const createSequence = createSequenceIn(document);
      yield visited?.has(createSequence) === true ? undefined : index.requireRow(document);
      visited?.add(createSequence);
    }
  }
}

/** Expired keys and hash fields stay in the index until they are deleted. */
export function* liveRow(context: SearchContext, stored: Row): Steps<Row | undefined> {
  const { index, view, atMs } = context;
  context.spend(COST.lookup + stored.text.length * COST.byte);
  if (isPast(stored.expiresAtMs, atMs) || stored.outcome === 'tooLarge' || stored.outcome === 'deleted')
    return undefined;
  if (!isPast(stored.fieldsDueMs, atMs)) return stored.outcome === 'indexed' ? stored : undefined;
  const document = context.documentOf(stored);
  if (document === undefined || document.hash.length === 0) return undefined;
  const { row, cost } = yield* extract(index.schema, view, document.stored, stored, atMs);
  context.spend(cost);
  return row.outcome === 'indexed' ? row : undefined;
}
