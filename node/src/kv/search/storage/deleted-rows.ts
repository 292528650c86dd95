/**
 * A command that deletes many documents only marks their rows, which hides them from searches. The leader
 * then proposes steps that remove their postings. The sequence `deletions` lists these rows, each with the
 * position of its first value that may still have a posting.
 */
import type { Keyspace } from '../../keyspace/keyspace.ts';
import { COST_OF_WORK } from '../../work/long-work.ts';
import { DOCUMENT_BYTES } from './entries.ts';
import { IndexStep, removeIfPosted } from './postings.ts';
import { FIRST_VALUE, type ValuePosition } from './row.ts';
import { hasDeletedRows, SearchIndex } from './search-index.ts';

/** Takes a step in one of the indexes that have deleted rows. Returns false if there are none. */
export function purgeDeletedRows(keyspace: Keyspace, random: number): boolean {
  const due = keyspace.indexes.all.filter(hasDeletedRows);
  const stored = due[Math.floor(random * due.length)];
  if (stored === undefined) return false;
  const index = new SearchIndex(keyspace.indexes, stored);
  const { deletions, rows } = index;
  const step = new IndexStep(index);
  while (deletions.length > 0 && !step.isOver) {
    const [entry = ''] = deletions.within({ from: 0, to: 1 });
    const document = entry.slice(0, DOCUMENT_BYTES);
    const from =
      entry === document ? FIRST_VALUE : (JSON.parse(entry.slice(DOCUMENT_BYTES)) as ValuePosition);
    const next = step.changePostings(index.requireRow(document), from, removeIfPosted);
    if (next === undefined) {
      deletions.remove(document);
      rows.remove(document);
    } else deletions.set(document, JSON.stringify(next));
  }
  index.save(keyspace.indexes);
  keyspace.chargeWork(step.cost / COST_OF_WORK);
  return true;
}
