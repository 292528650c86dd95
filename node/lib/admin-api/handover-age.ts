import { isInProgress, type ReplicationStatus } from './replication.ts';

/** Returns the time since the handover in progress was opened, or 0 if there is none. */
export function handoverAgeMsOf({ handover, handoverAgeMs, timeMs }: ReplicationStatus): number {
  return isInProgress(handover) ? Math.max(0, handoverAgeMs ?? timeMs - handover.openedAtMs) : 0;
}
