/** The clocks of one group are far ahead for a moment, and its log time stays ahead from then on. */
import type { Group } from './group.ts';
import type { World } from './world.ts';

export const ACCIDENT_AHEAD_MS = 600_000;
/** Long enough for a leader to learn the clocks of its peers, and for the replicators' requests to arrive. */
export const ACCIDENT_STAGE_MS = 100;

/** Returns one stage after the clocks are right again. */
export function haveClockAccident(
  { time, trace, count, clocks }: World,
  { name, status, machines }: Group,
): void {
  count(`clock accident (${status?.role})`);
  trace.event(`the clocks of ${name} are ahead for a moment`);
  clocks.steppedMs += ACCIDENT_AHEAD_MS;
  for (const byMs of [ACCIDENT_AHEAD_MS, -ACCIDENT_AHEAD_MS]) {
    for (const { clock } of machines) clock.jump(byMs);
    time.runUntil(time.now + ACCIDENT_STAGE_MS);
  }
}
