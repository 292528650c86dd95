/**
 * Chooses the revisions of a cluster that is recovered from the remains of another. Clients remember
 * revisions, as entity tags and as positions from which to resume a watch. The old cluster has issued
 * revisions that its remains do not contain. If the new cluster issued the same numbers again, a
 * compare-and-set could overwrite a value that its client never saw, and a watch could resume in the middle
 * of a different history. The new cluster therefore starts above any revision that an earlier cluster can
 * have reached, and has no history before that.
 *
 *     1 … certain │ guessed … lost │ gap │ revision: the history starts here │ new changes …
 */
import type { RecordImage } from '../../src/kv/heap/key-record.ts';
import type { RecordSource } from '../../src/kv/database/database-view.ts';
import type { ViewContent } from '../../src/kv/database/store-view.ts';

export interface Revisions {
  /** Up to this revision, the new cluster and the old one have the same history. */
  readonly certain: number;
  /** The new cluster's first changes are above this revision. */
  readonly next: number;
}

/**
 * Returns the view's content at the revision `next`. Keys that changed after `certain` appear as changed at
 * `next`.
 */
export function withRevisions(view: ViewContent, { certain, next }: Revisions): ViewContent {
  const moved = (revision: number): number => (revision > certain ? next : revision);
  const revised = (source: RecordSource): RecordSource => ({
    next(): RecordImage | undefined {
      const image = source.next();
      if (image === undefined || image.modifyRevision <= certain) return image;
      return { ...image, createRevision: moved(image.createRevision), modifyRevision: next };
    },
    entriesOf: (root) => source.entriesOf(root),
    searchIndexes: source.searchIndexes,
  });
  return {
    ...revised(view),
    // A swap counts as a change of all keys of its databases.
    header: { ...view.header, revision: next, deletedAllAt: moved(view.header.deletedAllAt) },
    otherDatabases: view.otherDatabases.map((database) => ({
      ...revised(database),
      header: { ...database.header, replacedAt: moved(database.header.replacedAt) },
    })),
    deletions: view.deletions,
    recentDeletions: view.recentDeletions,
    sessions: view.sessions,
    definitions: view.definitions,
    // The new cluster expires the holders of these, and then decides as after their death.
    deliveries: view.deliveries,
    // Blocked clients, unfinished requests and resumable connections belonged to the old cluster.
    waits: [],
    uploads: [],
    gateways: [],
  };
}
