/** The conditions under which a primary stops its writes for a standby. They keep the pause short. */
import type { ReplicationStatus } from '../../lib/admin-api/replication.ts';

/** Writes pause until the standby has caught up. This is twice the interval of a replicator's heartbeats. */
const LAG_MS_MAX = 500;
/** A new primary whose clock is ahead would end locks early. */
const CLOCK_DIFFERENCE_MS_MAX = 100;
/** A slower observation says too little about the clocks and the lag. */
const UNCERTAINTY_MS_MAX = 1_000;
/** A split has another limit, and other names for the two clusters. */
const SWITCHOVER_TERMS = { lagMsMax: LAG_MS_MAX, giver: 'primary', taker: 'standby' };

export interface PeerObservation {
  readonly status: ReplicationStatus;
  /** Whether all voters of the peer are connected. */
  readonly hasAllVoters: boolean;
  /** The time from requesting the first of the two clusters' statuses to receiving the last. */
  readonly uncertaintyMs: number;
}

/** Returns why the primary should not give its data to the standby now, or undefined if it may. */
export function obstacleToGiving(
  primary: ReplicationStatus,
  { status, hasAllVoters, uncertaintyMs }: PeerObservation,
  { lagMsMax, giver, taker } = SWITCHOVER_TERMS,
): string | undefined {
  const { following, problem } = status;
  if (following?.primary !== primary.cluster)
    return `cluster ${status.cluster} is not a standby of cluster ${primary.cluster}`;
  if (problem !== null) return `the standby does not follow (cause: ${problem.cause})`;
  if (status.version !== primary.version)
    return `the ${giver} has cluster version ${primary.version}, but the ${taker} has version ${status.version}`;
  if (!hasAllVoters) return 'a voter of the standby is not connected';
  if (uncertaintyMs > UNCERTAINTY_MS_MAX)
    return `the clusters took ${Math.round(uncertaintyMs)} ms to respond, which is too long to compare their clocks`;
  const differenceMs = status.timeMs - primary.timeMs;
  const toleratedMs = CLOCK_DIFFERENCE_MS_MAX + uncertaintyMs;
  if (differenceMs > toleratedMs)
    return `the clock of the ${taker} is ${Math.round(differenceMs)} ms ahead, so keys would expire early, and the limit is ${CLOCK_DIFFERENCE_MS_MAX} ms`;
  // A standby that is behind adopts the primary's log time, but a new shard waits until it has reached it.
  if (status.target !== null && -differenceMs > toleratedMs)
    return `the clock of the ${taker} is ${Math.round(-differenceMs)} ms behind, and the limit is ${CLOCK_DIFFERENCE_MS_MAX} ms`;
  if (following.lagMs >= lagMsMax)
    return `the ${taker} lags by ${Math.round(following.lagMs)} ms, and the limit is ${lagMsMax} ms`;
  if (following.verifiedSlot !== following.slot) return `the digest of the ${taker} has not been verified`;
  return undefined;
}
