/** Translates a log time of the primary into the standby's clocks, using only durations. */
import type { CurrentAt } from '../../lib/admin-api/replication.ts';
import { SLEW_RATE } from '../../src/replica/time/log-time.ts';

/** A log time, and when a cluster had it by the monotonic clock of this process. */
export interface TimeReading {
  readonly logTimeMs: number;
  readonly atMs: number;
}

/** A reading that makes every run infinitely old, for a primary that has not told its time yet. */
export const NEVER: TimeReading = { logTimeMs: 0, atMs: -Infinity };

/**
 * Returns the moment at which the primary's log time was `completeThroughMs`. The result is never too late if
 * the reading of the primary errs to the early side, and that of the standby to the late side.
 */
export function currentAtOf(
  completeThroughMs: number,
  primary: TimeReading,
  standby: TimeReading,
): CurrentAt {
  const atMs = primary.atMs - Math.max(0, primary.logTimeMs - completeThroughMs) / (1 - SLEW_RATE);
  const timeBy = (readMs: number, readAtMs: number): number =>
    Math.max(0, Math.floor(readMs + atMs - readAtMs));
  return {
    logTimeMs: timeBy(standby.logTimeMs, standby.atMs),
    clockMs: timeBy(Date.now(), performance.now()),
  };
}
