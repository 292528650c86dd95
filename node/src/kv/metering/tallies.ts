/** Counts events for the metrics of this replica. The counts are not part of the state. */
export class Tallies {
  /** The transactions of this replica's clients that were aborted because their `WATCH` was too old. */
  outdatedWatches = 0;
}
