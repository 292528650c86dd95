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
import { InvalidInput } from '../../lib/errors.ts';
import type { RecordImage } from '../../src/kv/heap/key-record.ts';
import type { RecordSource } from '../../src/kv/database/database-view.ts';
import type { ViewContent } from '../../src/kv/database/store-view.ts';

/**
 * The minimum gap, which matters if a clock is wrong. It is more changes than a cluster can make in half a
 * day.
 */
const GAP_MIN = 1_000_000_000;
/**
 * A cluster starts at revision 0 or at one derived from its creation time, and averages fewer changes per
 * millisecond than this over its life. A cluster that is created later therefore starts above it, even if one
 * backup is restored twice. At this rate 48 bits last until the year 2108.
 */
const PER_MILLISECOND = 64;
/** Snapshots store revisions in 48 bits, and about 10^12 of them must remain for the new cluster. */
const REVISION_MAX = 2 ** 48 - 2 ** 40;

/**
 * Returns the first revision of a cluster that is created at `nowMs` from a state at `revision`. Throws
 * `InvalidInput` if the revisions are exhausted.
 */
export function revisionAfter(revision: number, nowMs: number): number {
  const least = revision + GAP_MIN;
  const byTime = nowMs * PER_MILLISECOND;
  // A clock that is far ahead must not use up the revisions of all later clusters.
  const next = byTime > REVISION_MAX ? least : Math.max(least, byTime);
  if (next > REVISION_MAX) {
    throw new InvalidInput(
      'revision',
      revision,
      `must leave room for another ${GAP_MIN} up to ${REVISION_MAX}`,
    );
  }
  return next;
}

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
    sessions: view.sessions,
    definitions: view.definitions,
    // Blocked clients, unfinished requests and resumable connections belonged to the old cluster.
    waits: [],
    uploads: [],
    gateways: [],
  };
}
