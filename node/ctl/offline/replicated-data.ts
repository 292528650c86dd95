/** How restore and recover treat the data of a cluster that has taken part in replication. */
import { isInProgress } from '../../lib/admin-api/replication.ts';
import { shardOf } from '../../lib/admin-api/shards.ts';
import { completeThroughMsOf } from '../../src/replication/lag.ts';
import { recoveredState } from '../../src/replication/seeds.ts';
import type { ReplicationState, SavedReplication } from '../../src/replication/state.ts';
import { timeText } from '../../lib/cli/output.ts';

const DROPPED =
  "the data differs from the primary's, because paxosctl recover dropped commands. Promote this standby, or seed a new one";

/**
 * Returns the state of the recovered cluster, or undefined if it becomes an independent primary.
 * `droppedAtMs` is the log time of the first command that the recovery drops.
 */
export function stateAfterRecovery(
  state: SavedReplication | undefined,
  droppedAtMs: number | undefined,
): SavedReplication | undefined {
  if (shardOf(state) !== undefined) return recoveredState(state);
  // The survivors may have missed the step with which the cluster gave its data away.
  const mayHaveGiven = state?.role === 'primary' && isInProgress(state.handover);
  const recovered = recoveredState(mayHaveGiven ? { ...state, role: 'giving' } : state);
  if (droppedAtMs === undefined || recovered === undefined || recovered.following === null) return recovered;
  const completeThroughMs = Math.min(recovered.following.completeThroughMs, droppedAtMs);
  const { currentAt } = recovered;
  const lostMs = recovered.following.completeThroughMs - completeThroughMs;
  return {
    ...recovered,
    ...(currentAt && {
      currentAt: { logTimeMs: currentAt.logTimeMs - lostMs, clockMs: currentAt.clockMs - lostMs },
    }),
    following: { ...recovered.following, completeThroughMs },
    problem: { cause: 'digest', detail: DROPPED },
  };
}

export function recoveryNotes(
  before: ReplicationState | undefined,
  after: ReplicationState | undefined,
): string[] {
  if (before === undefined) return [];
  if (after === undefined)
    return [
      'The new cluster is an independent primary. Make sure that no standby has taken over. Seed its standby again.',
    ];
  if (after.ownership !== null)
    return [
      `The new cluster is shard ${shardOf(after)}, and may have forgotten a split. It serves database 0 only after paxosctl shards join.`,
    ];
  if (after.following === null) {
    return [
      'The new cluster is fenced and serves only stale reads, because another cluster may have become the primary. If none has, stop the others and run paxosctl promote.',
    ];
  }
  return [
    `The new cluster is a standby of cluster ${after.following.primary}. ` +
      (after.problem?.detail === DROPPED
        ? 'It cannot follow, because commands were dropped: promote it, or seed a new standby.'
        : 'Run paxosctl follow for it. It takes no part in a switchover that was in progress.'),
  ];
}

export function restoreNotes(state: ReplicationState | undefined): string[] {
  if (state === undefined || state.ownership !== null) return [];
  const independent = 'The new cluster is an independent primary. To create a standby, use paxosctl seed.';
  return [...stalenessNotes(state), independent];
}

/** Explains why data may be older than its backup or its moment of an archive. */
export function stalenessNotes(state: ReplicationState | undefined): string[] {
  if (state === undefined || state.role === 'primary') return [];
  const { following } = state;
  return [
    following === null
      ? 'The data comes from a cluster that was no longer the primary. Its successor may have newer writes.'
      : `The data comes from a standby of cluster ${following.primary}, and has every write that was acknowledged before ${timeText(completeThroughMsOf(state, following))}.`,
  ];
}
