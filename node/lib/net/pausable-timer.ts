/** Timeouts for requests in flight, which must not expire merely because a replica was busy. */

/** Calls `onExpiry` after `durationMs`, unless the returned function is called first. */
export type StartTimer = (onExpiry: () => void, durationMs: number) => () => void;

/** Keeps a timer from spinning while its clock stands still. */
const RECHECK_MS_MIN = 50;
/** Bounds the time in which a timer notices that its clock has stopped permanently. */
const RECHECK_MS_MAX = 1_000;

export const startRealTimer: StartTimer = (onExpiry, durationMs) => {
  const timer = setTimeout(onExpiry, durationMs);
  return () => clearTimeout(timer);
};

/**
 * Returns timers that run on a clock that may be slower than real time. The clock returns undefined once it
 * has stopped permanently. A timer then expires as soon as its duration has passed in real time.
 */
export function timersOn(clockMs: () => number | undefined): StartTimer {
  return (onExpiry, durationMs) => {
    const endMs = (clockMs() ?? 0) + durationMs;
    const check = (): void => {
      const leftMs = endMs - (clockMs() ?? endMs);
      if (leftMs <= 0) onExpiry();
      else timer = setTimeout(check, Math.min(Math.max(leftMs, RECHECK_MS_MIN), RECHECK_MS_MAX));
    };
    let timer = setTimeout(check, durationMs);
    return () => clearTimeout(timer);
  };
}
