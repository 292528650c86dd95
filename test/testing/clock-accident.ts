/** Clocks that were ahead for a moment leave the log time of their cluster ahead for hours. */
import { FAULTY_REPLICA, faultsNoticed, setFaults } from './machine-faults.ts';
import type { Site } from './standby.ts';

export const AHEAD_MS = 600_000;
/** The choices for a cluster that can have an accident. */
export const FAULTY = { program: FAULTY_REPLICA };

/** The cluster must have one replica. */
export async function haveAccident(site: Site): Promise<void> {
  setFaults(site.cluster, 0, { clockAheadMs: AHEAD_MS });
  await site.until('its log time is ahead', ({ timeMs }) => timeMs > Date.now() + AHEAD_MS / 2);
  setFaults(site.cluster, 0, {});
  await faultsNoticed(site.cluster, 0);
}
