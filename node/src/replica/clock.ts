/** The clocks of this replica's machine, in milliseconds. */
export interface Clock {
  /** Monotonic time. It never decreases, and its origin is arbitrary. */
  nowMs(): number;
  /** Wall-clock time since the Unix epoch. It can be set forward or back. */
  clockMs(): number;
}
