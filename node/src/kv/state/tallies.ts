/** Counts events for the metrics of this replica. The counts are not part of the state. */
import type { Fate } from './deliveries.ts';

export class Tallies {
  /** The transactions of this replica's clients that were aborted because their `WATCH` was too old. */
  outdatedWatches = 0;
  /** The elements of pops whose deliveries have ended, whichever replica served them. */
  readonly poppedElements: Record<Fate, number> = {
    written: 0,
    returned: 0,
    requeued: 0,
    dropped: 0,
    discarded: 0,
  };
  /** By database, the flushes that have deleted keys since the replica began to serve. */
  readonly flushes = new Map<number, { commands: number; keys: number }>();
}
