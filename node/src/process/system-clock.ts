/** The real clocks, which the simulator and the tests replace with their own. */
import type { Clock } from '../replica/clock.ts';

export const SYSTEM_CLOCK: Clock = { nowMs: () => performance.now(), clockMs: Date.now };
