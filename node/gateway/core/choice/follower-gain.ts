/**
 * Compares the time of a request at a follower with that at the leader. Both need the trip to the replica.
 * A follower then needs one round trip to the leader, and the leader one to its nearest voter.
 */
import type { Margins } from './limits.ts';
import type { MeasuredLink } from './measured-link.ts';

/** Returns undefined if a round-trip time is not known yet. */
export function isFaster(
  follower: MeasuredLink,
  leader: MeasuredLink,
  margins: Margins,
): boolean | undefined {
  if (follower.lastCondition?.isQuorumWithLeader === false) return false;
  const followerMs = follower.distance.roundTripMs;
  const leaderMs = leader.distance.roundTripMs;
  const onward = follower.lastCondition?.voters.find(({ id }) => id === leader.lastStatus?.id);
  const { voters = [], usesLease = false } = leader.lastCondition ?? {};
  if (followerMs === undefined || leaderMs === undefined || onward === undefined || voters.length === 0)
    return undefined;
  const viaFollowerMs = followerMs + onward.roundTripMicroseconds / 1_000;
  // With a lease, a read at the leader needs no further trip.
  if (usesLease && viaFollowerMs > leaderMs * (1 + margins.detourShare)) return false;
  const quorumMs = Math.min(...voters.map(({ roundTripMicroseconds }) => roundTripMicroseconds)) / 1_000;
  // The leader cannot be further away than it is by way of the follower, so any excess is waiting time.
  const viaLeaderMs = Math.min(leaderMs, viaFollowerMs) + quorumMs;
  return isNearer(follower, leader, margins) && viaLeaderMs - viaFollowerMs >= margins.gainMs;
}

export function isNearer(one: MeasuredLink, other: MeasuredLink, { gainMs, gainShare }: Margins): boolean {
  const [oneMs, otherMs] = [one.distance.roundTripMs, other.distance.roundTripMs];
  if (oneMs === undefined || otherMs === undefined) return false;
  return otherMs - oneMs >= Math.max(gainMs, gainShare * otherMs);
}
