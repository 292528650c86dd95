/** The reasons why a watch ends, each with a message that says what to do next. */
import type { WatchEnd } from './watch.ts';

export function compacted(resumeFrom: number): WatchEnd {
  const detail =
    `the history of this replica does not contain all changes before revision ${resumeFrom}: ` +
    `read the keys again, then watch from the revision of that read plus one`;
  return { code: 'compacted', detail, resumeFrom };
}

/** A swap changes all keys of a database without an event for any of them. */
export function swapped(database: number, revision: number): WatchEnd {
  const detail =
    `SWAPDB replaced all keys of database ${database} at revision ${revision}: ` +
    `read the keys again, then watch from the revision of that read plus one`;
  return { code: 'compacted', detail, resumeFrom: revision + 1 };
}

/** `revision` is the cluster's current revision, which covers everything that has been chosen. */
export function futureRevision(from: number, revision: number): WatchEnd {
  const detail =
    `this cluster is at revision ${revision}, so revision ${from} is in the future: it came from another cluster, or from before a restore. ` +
    `Read the keys again, then watch from the revision of that read plus one`;
  return { code: 'compacted', detail, resumeFrom: revision + 1 };
}

export function slow(resumeFrom: number): WatchEnd {
  const detail = `the client did not read changes fast enough: watch again from revision ${resumeFrom} before it leaves the history`;
  return { code: 'slow', detail, resumeFrom };
}

export function closing(resumeFrom: number): WatchEnd {
  const detail = `this replica is shutting down: watch from revision ${resumeFrom} on another replica to continue without a gap`;
  return { code: 'closing', detail, resumeFrom };
}

/** A new shard has replayed the history of its source, so the revision is valid at both. */
export function moved(resumeFrom: number): WatchEnd {
  const detail = `the hash slots of this shard have changed: watch again from revision ${resumeFrom}, and the response will say where to continue without a gap`;
  return { code: 'moved', detail, resumeFrom };
}

/**
 * The reason for ending all watches of a connection. It is not a `WatchEnd`, since the hub knows no
 * passwords.
 */
export interface Revoked {
  readonly code: 'unauthorized';
  readonly detail: string;
  readonly resumeFrom: number;
}

export function revoked(resumeFrom: number): Revoked {
  const detail = `the password or permission that opened this watch has been revoked: watch from revision ${resumeFrom} with valid credentials`;
  return { code: 'unauthorized', detail, resumeFrom };
}

export function tooMany(detail: string, resumeFrom: number): WatchEnd {
  return { code: 'too-many', detail: `${detail}: use another replica`, resumeFrom };
}
