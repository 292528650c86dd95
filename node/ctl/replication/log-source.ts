/** What a replicator reads from a primary or from its archive. */
import type { FollowingStatus } from '../../lib/admin-api/replication.ts';
import type { Excerpt } from '../../src/replication/excerpts.ts';
import type { TimeReading } from './current-at.ts';

export interface TimedExcerpt extends Excerpt {
  /** The latest reading of the primary's log time. */
  readonly reading: TimeReading;
}

/** Reads the entries after the standby's position. It may end when it reaches the newest one. */
export type LogSource = (start: FollowingStatus, signal: AbortSignal) => AsyncGenerator<TimedExcerpt, void>;
