/** The error that failed requests throw. */

/** Says whether a write took effect. `done` means that it did, but that its response was lost. */
export type Outcome = 'not-done' | 'unknown' | 'done';

export class PaxosKVError extends Error {
  override readonly name = 'PaxosKVError';
  /**
   * Either the name of the replica's problem, such as `unauthorized` or `compacted`, or one of `unavailable`,
   * `bad-response`, `closed` and `lock-lost`.
   */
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

/** Returns the duration if it is valid, and throws `RangeError` otherwise. */
export function checkDuration(name: string, milliseconds: number, min: number): number {
  // A timer with a longer delay would fire immediately.
  if (Number.isInteger(milliseconds) && milliseconds >= min && milliseconds < 2 ** 31) return milliseconds;
  throw new RangeError(`${name} must be a whole number from ${min} to 2^31 - 1: it is ${milliseconds}`);
}
