/**
 * The conditions under which a primary stops its writes for a standby. They keep the pause short, and ensure
 * that no TTL ends early.
 */
import type { ReplicationStatus, ReplicationStep } from '../../../lib/admin-api/replication.ts';

/** Writes pause until the standby has caught up. This is twice the interval of a replicator's heartbeats. */
const LAG_MS_MAX = 500;
/** A new primary whose clock is ahead would end locks early. */
const CLOCK_DIFFERENCE_MS_MAX = 100;
/** A slower observation says too little about the clocks. */
const UNCERTAINTY_MS_MAX = 1_000;
/** A split has other limits, and other names for the two clusters. */
const SWITCHOVER_TERMS = { lagMsMax: LAG_MS_MAX, leadMsMax: Infinity, giver: 'primary', taker: 'standby' };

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
  peer: PeerObservation,
  { lagMsMax, leadMsMax, giver, taker } = SWITCHOVER_TERMS,
): string | undefined {
  const { status, hasAllVoters, uncertaintyMs } = peer;
  const { following, problem } = status;
  if (following?.primary !== primary.cluster)
    return `cluster ${status.cluster} is not a standby of cluster ${primary.cluster}`;
  if (problem !== null) return `the standby does not follow (cause: ${problem.cause})`;
  if (status.version !== primary.version)
    return `the ${giver} has cluster version ${primary.version}, but the ${taker} has version ${status.version}`;
  if (!hasAllVoters) return 'a voter of the standby is not connected';
  if (following.lagMs >= lagMsMax)
    return `the ${taker} lags by ${Math.round(following.lagMs)} ms, and the limit is ${lagMsMax} ms`;
  if (following.verifiedSlot !== following.slot) return `the digest of the ${taker} has not been verified`;
  const differenceMs = status.timeMs - primary.timeMs;
  const clock = `the clock of the ${taker} is ${Math.round(Math.abs(differenceMs))} ms`;
  const slowness = `the clusters took ${Math.round(uncertaintyMs)} ms to respond, which is too long to compare their clocks`;
  if (!mayEndTtlsEarly(primary, peer)) return undefined;
  const hasNoTtls = primary.hasTtls === false;
  if (hasNoTtls && differenceMs + uncertaintyMs <= leadMsMax) return undefined;
  if (differenceMs <= CLOCK_DIFFERENCE_MS_MAX + uncertaintyMs) return slowness;
  return hasNoTtls
    ? `${clock} ahead, so the ${giver} would have to wait for that time, and the limit is ${leadMsMax} ms`
    : `${clock} ahead, so keys would expire early, and the limit is ${CLOCK_DIFFERENCE_MS_MAX} ms`;
}

/** Returns the step for a peer without an obstacle. A client may set a TTL before the step is applied. */
export function givingStep(
  primary: ReplicationStatus,
  peer: PeerObservation,
  number: number,
): ReplicationStep {
  const step = { step: 'give', number, to: peer.status.cluster } as const;
  return mayEndTtlsEarly(primary, peer) ? { ...step, withoutTtls: true } : step;
}

/** Whether an obstacle may be due to this observation, so that it is worth repeating. */
export function isSlow({ uncertaintyMs }: PeerObservation): boolean {
  return uncertaintyMs > UNCERTAINTY_MS_MAX;
}

/** A peer that is behind adopts the primary's log time. A slow observation gets no benefit of the doubt. */
function mayEndTtlsEarly(primary: ReplicationStatus, peer: PeerObservation): boolean {
  const doubtMs = isSlow(peer) ? peer.uncertaintyMs : -peer.uncertaintyMs;
  return peer.status.timeMs - primary.timeMs + doubtMs > CLOCK_DIFFERENCE_MS_MAX;
}
