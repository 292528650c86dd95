/**
 * Decides which step of a switchover a replicator logs next in its own cluster. A replicator keeps no state,
 * and its observations may be outdated. That is safe because the cluster checks a step's condition when it
 * applies the step, and because `drop`, `reclaim` and `fence` rest on facts of the peer that never change
 * again.
 */
import {
  type Handover,
  isInProgress,
  type ReplicationStatus,
  type ReplicationStep,
} from '../../../lib/admin-api/replication.ts';
import { isPermanent } from '../problems.ts';
import { cancellingStep, closingStep, nextHandoverNumber } from './handover-steps.ts';
import { givingStep, obstacleToGiving, type PeerObservation } from './readiness.ts';

/** A switchover whose standby is not ready within this time is aborted. The primary serves meanwhile. */
export const OPEN_MS_MAX = 30_000;
/** A standby that cannot reach its primary declines at this lag, which is longer than an election. */
const DECLINE_LAG_MS = 10_000;

export interface Observation {
  readonly own: ReplicationStatus;
  /** Undefined if the other cluster did not respond. */
  readonly peer: PeerObservation | undefined;
  /** Whether a person has asked to cancel the switchover. */
  readonly isCancelled?: boolean;
}

/** Returns undefined if there is nothing to log. A standby keeps following, whatever the result is. */
export function nextStep(observation: Observation): ReplicationStep | undefined {
  const { own } = observation;
  const peer = observation.peer?.status;
  if (own.ownership !== null) return undefined;
  if (own.role === 'fenced') return undefined;
  if (peer?.lineage === own.lineage && peer.term.promotions > own.term.promotions) {
    if (own.role === 'standby') return undefined;
    return fencingStep(own, peer);
  }
  if (own.role === 'standby') return stepOfStandby(observation);
  const { handover } = own;
  if (handover?.from !== own.cluster) return undefined;
  if (handover.phase === 'open') return stepWhileOpen(observation, handover);
  if (handover.phase === 'given' && peer !== undefined)
    return closingStep(handover, peer, declineReason(peer));
  return undefined;
}

/** Returns the step that requests a switchover from `primary` to the cluster `to`. */
export function openingStep(
  primary: ReplicationStatus,
  to: string,
  endpoints: readonly string[],
): ReplicationStep {
  return { step: 'open', number: nextHandoverNumber(primary), to, endpoints };
}

/**
 * The peer knows when the history forked only if it was the first to be promoted since this cluster's term.
 */
function fencingStep(own: ReplicationStatus, { term, promotion }: ReplicationStatus): ReplicationStep {
  const step = { step: 'fence', lineage: own.lineage, promotions: term.promotions } as const;
  if (promotion === null || term.promotions !== own.term.promotions + 1) return step;
  return { ...step, completeThroughMs: promotion.completeThroughMs };
}

function stepWhileOpen(
  { own, peer, isCancelled }: Observation,
  { number, to, openedAtMs }: Handover,
): ReplicationStep | undefined {
  if (isCancelled === true) return cancellingStep(number);
  let obstacle: string | undefined = `the standby ${to} does not respond`;
  if (peer?.status.cluster === to) {
    const { status } = peer;
    if (status.declined >= number) return { step: 'abort', number, reason: declineReason(status) };
    obstacle = obstacleToGiving(own, peer);
    // A standby that knows of the switchover can decline it even if it loses contact with the primary.
    if (status.handover?.number !== number) obstacle ??= 'the standby has not replayed the request';
  }
  if (own.timeMs - openedAtMs > OPEN_MS_MAX)
    return {
      step: 'abort',
      number,
      reason: obstacle ?? `it was not carried out within ${OPEN_MS_MAX / 1_000} s`,
    };
  return peer !== undefined && obstacle === undefined ? givingStep(own, peer, number) : undefined;
}

function stepOfStandby({ own, peer, isCancelled }: Observation): ReplicationStep | undefined {
  const { following, problem } = own;
  if (following === null) return undefined;
  const isUndecided = (handover: Handover | null): handover is Handover =>
    handover?.to === own.cluster &&
    isInProgress(handover) &&
    handover.number > Math.max(own.declined, own.taken?.number ?? 0);
  const primary = peer?.status.cluster === following.primary ? peer.status : undefined;
  const announced = primary?.handover ?? null;
  const handover = [own.handover, announced].find(isUndecided);
  if (handover === undefined) return undefined;
  const { number } = handover;
  // The version of either cluster may rise after the primary has checked it.
  const hasOtherVersion = announced?.phase === 'given' && peer?.status.version !== own.version;
  if (isCancelled === true || isPermanent(problem) || hasOtherVersion) return { step: 'decline', number };
  const hasReplayedGive = handover === own.handover && handover.phase === 'given';
  if (hasReplayedGive && following.verifiedSlot === following.slot)
    return { step: 'take', number, ...(primary && { primaryTimeMs: primary.timeMs }) };
  const isStuck = problem !== null && (problem.cause !== 'unreachable' || following.lagMs > DECLINE_LAG_MS);
  return isStuck ? { step: 'decline', number } : undefined;
}

function declineReason({ problem }: ReplicationStatus): string {
  return problem === null ? 'the standby declined it' : `the standby declined it (cause: ${problem.cause})`;
}
