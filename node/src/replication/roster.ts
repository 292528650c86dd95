/** The standbys that a primary has recorded. Any of them may be promoted while the primary is down. */
import { isSharded, type RosterStep } from '../../lib/admin-api/replication.ts';
import type { ReplicationState } from './state.ts';
import { refuseRole } from './steps.ts';

/** The roster is part of every snapshot and status. A primary keeps its log for as many standbys. */
const STANDBYS_MAX = 16;

const NONE: readonly string[] = [];

/** A shard has no standby, and a cluster that is not a primary accepts no writes anyway. */
export function rosterOf(state: ReplicationState | undefined): readonly string[] {
  return state?.standbys !== undefined && state.role === 'primary' && !isSharded(state)
    ? state.standbys
    : NONE;
}

/** Returns why the step has no effect, or undefined if its condition holds. */
export function refuseRosterStep(state: ReplicationState, { step, standby }: RosterStep): string | undefined {
  if (isSharded(state)) return 'a sharded cluster has no standby';
  const roster = rosterOf(state);
  const isListed = roster.includes(standby);
  const refusal = refuseRole(state, 'primary');
  if (step === 'dismiss') return refusal ?? (isListed ? undefined : `standby ${standby} is not recorded`);
  return (
    refusal ??
    (isListed || roster.length < STANDBYS_MAX ? undefined : `${STANDBYS_MAX} standbys are already recorded`)
  );
}

export function afterRosterStep(state: ReplicationState, { step, standby }: RosterStep): ReplicationState {
  const others = rosterOf(state).filter((each) => each !== standby);
  return { ...state, standbys: step === 'enlist' ? [...others, standby] : others };
}
