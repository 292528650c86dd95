/** The error of every request that fails. */

/** Whether a write took effect. `done`: it did, but its reply is lost. */
export type Outcome = 'not-done' | 'unknown' | 'done';

export class PaxosKVError extends Error {
  override readonly name = 'PaxosKVError';
  /** The name of the replica's problem, such as `unauthorized` or `compacted`; or `unavailable`, `closed` or `lock-lost`. */
  readonly code: string;
  readonly outcome: Outcome;

  constructor(code: string, message: string, outcome: Outcome = 'not-done') {
    super(message);
    this.code = code;
    this.outcome = outcome;
  }
}

export function hasCode(error: unknown, code: string): error is PaxosKVError {
  return error instanceof PaxosKVError && error.code === code;
}

/** Throws `RangeError`. */
export function checkDuration(name: string, milliseconds: number, min: number): number {
  // A timer that is any longer fires at once.
  if (Number.isInteger(milliseconds) && milliseconds >= min && milliseconds < 2 ** 31) return milliseconds;
  throw new RangeError(`${name} must be a whole number from ${min} to 2^31 - 1: it is ${milliseconds}`);
}
