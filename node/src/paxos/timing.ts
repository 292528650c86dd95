/** The times that consensus runs by, in milliseconds of the monotonic clock that ticks bring. */
export interface Timing {
  /** A leader is heard of at least this often. */
  readonly heartbeatMs: number;
  /**
   * A follower that has heard no leader for a random time between these two becomes a candidate. The spread
   * keeps two candidates from interrupting each other. The lower bound is several heartbeats, so that one
   * lost frame or one pause of the garbage collector causes no election.
   */
  readonly electionMinMs: number;
  readonly electionMaxMs: number;
  /** Unanswered requests (prepare, fetch, the stream's tail) are repeated after this time. */
  readonly repeatMs: number;
  /**
   * A leader's lease, if it asks for one, and what a replica waits after each start before it promises anything, since it
   * does not know what it had granted. Below `electionMinMs`, so that this wait delays no election; several
   * heartbeats, so that a lost one costs nothing.
   */
  readonly leaseMs: number;
  /** After so many quick rounds in a row a leader defers proposals to members outside of the quorum: see `ReplicationStream`. */
  readonly quickRoundsMin: number;
}

export const TIMING: Timing = {
  heartbeatMs: 100,
  electionMinMs: 600,
  electionMaxMs: 1200,
  repeatMs: 300,
  leaseMs: 500,
  quickRoundsMin: 4,
};
