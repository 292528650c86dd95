/**
 * How far a standby is behind. The log times of two clusters cannot be subtracted, because either stays ahead
 * for hours after its clocks were wrong. A standby therefore records by its own clocks when it was current.
 * Only a standby without that record, which older data may lack, relies on the primary's log time.
 */
import type { CurrentAt } from '../../lib/admin-api/replication.ts';
import type { Following, ReplicationState } from './state.ts';

type Standby = Pick<ReplicationState, 'currentAt'>;

/** `timeMs` is the standby's log time. */
export function lagMsOf({ currentAt }: Standby, following: Following, timeMs: number): number {
  return Math.max(0, timeMs - (currentAt?.logTimeMs ?? following.completeThroughMs));
}

/**
 * Returns a time before which the standby has every acknowledged write. It holds unless both the primary's
 * log time and the replicator's clock were ahead.
 */
export function completeThroughMsOf(
  { currentAt }: Standby,
  { completeThroughMs }: Pick<Following, 'completeThroughMs'>,
): number {
  return Math.min(completeThroughMs, currentAt?.clockMs ?? Infinity);
}

/** The best guess for a run that names no moment. It cannot be later than the run's own log time. */
export function assumedCurrentAt({ completeThroughMs }: Following, stampMs: number): CurrentAt {
  const timeMs = Math.min(completeThroughMs, stampMs);
  return { logTimeMs: timeMs, clockMs: timeMs };
}

/** Records the moment of a run that is applied at the log time `stampMs`, unless the run is late. */
export function withCurrentAt(state: ReplicationState, named: CurrentAt, stampMs: number): ReplicationState {
  const logTimeMs = Math.min(named.logTimeMs, stampMs);
  const knownMs = state.currentAt?.logTimeMs ?? 0;
  // A seed may have been written on a machine whose clock was ahead.
  const isNewer = logTimeMs > (knownMs > stampMs ? 0 : knownMs);
  return isNewer ? { ...state, currentAt: { logTimeMs, clockMs: named.clockMs } } : state;
}
