/** The timeouts of consensus, in milliseconds of the monotonic clock that ticks carry. */
export interface Timing {
  /** The maximum interval between two heartbeats of a leader. */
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
   * The duration of a leader's lease. A replica also waits this long after each start before it makes a
   * promise, because it has forgotten what it granted. The value is below `electionMinMs`, so that this wait
   * delays no election, and spans several heartbeats, so that losing one does not end the lease.
   */
  readonly leaseMs: number;
  /**
   * After this many quick rounds in a row, a leader defers proposals to members outside of the quorum. See
   * `ReplicationStream`.
   */
  readonly quickRoundsMin: number;
  /**
   * How long a copy waits for peers that may not exist. A running peer dials at least every two seconds. See
   * `Quarantine`.
   */
  readonly peerWaitMs: number;
}

export const TIMING: Timing = {
  heartbeatMs: 100,
  electionMinMs: 600,
  electionMaxMs: 1200,
  repeatMs: 300,
  leaseMs: 500,
  quickRoundsMin: 4,
  peerWaitMs: 4_000,
};
