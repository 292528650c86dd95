/** Presents the replication state to the admin port. */
import { completeThroughMsOf, lagMsOf } from './lag.ts';
import {
  type FollowingStatus,
  isInProgress,
  type ReplicationStatus,
} from '../../lib/admin-api/replication.ts';
import type { Following, ReplicationState } from './state.ts';

export function replicationStatus(
  state: ReplicationState,
  { cluster, version, timeMs }: Pick<ReplicationStatus, 'cluster' | 'version' | 'timeMs'>,
): ReplicationStatus {
  const { role, lineage, term, peerEndpoints, problem, handover, declined, taken, promotion } = state;
  const following = state.following && followingStatus(state, state.following, timeMs);
  return {
    cluster,
    role,
    lineage,
    term,
    version,
    timeMs,
    peerEndpoints,
    following,
    problem,
    handover,
    declined,
    taken,
    promotion,
    ownership: state.ownership,
    target: state.target,
    ...handoverAge(state, timeMs),
    ...(state.standbys && { standbys: state.standbys }),
  };
}

/** The primary's log time covers the age until the standby was last current, and the lag covers the rest. */
function handoverAge(state: ReplicationState, timeMs: number): Pick<ReplicationStatus, 'handoverAgeMs'> {
  const { handover, following } = state;
  if (following === null || !isInProgress(handover)) return {};
  const replayedMs = Math.max(0, following.completeThroughMs - handover.openedAtMs);
  return { handoverAgeMs: replayedMs + lagMsOf(state, following, timeMs) };
}

function followingStatus(state: ReplicationState, following: Following, timeMs: number): FollowingStatus {
  const { primary, position, checksum, digest, verifiedSlot, primarySlot } = following;
  return {
    primary,
    slot: position.applied,
    checksum,
    digest,
    verifiedSlot,
    primarySlot,
    completeThroughMs: completeThroughMsOf(state, following),
    lagMs: lagMsOf(state, following, timeMs),
  };
}
