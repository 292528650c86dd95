/** Exponential backoff, and the jitter that keeps several processes from retrying at the same moment. */

export interface BackoffPolicy {
  /** The first delay, before jitter. Each further retry doubles it. */
  readonly initialMs: number;
  readonly maxMs: number;
  /** `full` picks a random delay between zero and the computed one, and `equal` one in its upper half. */
  readonly jitter: 'none' | 'equal' | 'full';
}

/** 2^52 ms exceeds any maximum, and the limit keeps the product finite. */
const DOUBLINGS_MAX = 52;

/**
 * Returns the delay after it has been doubled `doublings` times. `random` returns a number in [0, 1). It is
 * called exactly once if the policy has jitter, and otherwise never.
 */
export function backoffMs(
  doublings: number,
  policy: BackoffPolicy,
  random: () => number = Math.random,
): number {
  const { initialMs, maxMs, jitter } = policy;
  const delayMs = Math.min(maxMs, initialMs * 2 ** Math.min(doublings, DOUBLINGS_MAX));
  if (jitter === 'none') return delayMs;
  return delayMs * (jitter === 'full' ? random() : (1 + random()) / 2);
}

/** Varies a fixed period randomly: `jittered(300, 0.2)` is between 240 and 360. */
export function jittered(value: number, fraction: number): number {
  return value * (1 + fraction * (2 * Math.random() - 1));
}
