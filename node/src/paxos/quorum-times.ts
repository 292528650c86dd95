/**
 * Derives times from the members' replies to a leader. A majority of the voters confirms each of these times.
 */
import type { ReplicaId } from './ballot.ts';
import { type Configuration, quorumMark } from './configuration.ts';
import type { Progress } from './progress.ts';

type Answers = ReadonlyMap<ReplicaId, Progress>;

/**
 * Returns the latest time that the clocks of a quorum have reached, extrapolated from their last replies.
 * Returns 0 until a quorum has replied.
 */
export function quorumClockMs(
  configuration: Configuration,
  own: { readonly id: ReplicaId; readonly clockMs: number },
  answers: Answers,
  nowMs: number,
): number {
  return quorumMark(configuration, (id) => {
    if (id === own.id) return own.clockMs;
    const progress = answers.get(id);
    if (progress === undefined || progress.clockMs === 0) return 0;
    return Math.floor(progress.clockMs + nowMs - progress.clockAtMs);
  });
}

/** Returns when a quorum last replied. This replica counts as having replied just now. */
export function quorumHeardAtMs(
  configuration: Configuration,
  self: ReplicaId,
  answers: Answers,
  nowMs: number,
): number {
  return quorumMark(configuration, (id) => (id === self ? nowMs : (answers.get(id)?.heardAtMs ?? 0)));
}

/** Returns this replica, and those that have replied or sent a pulse at `sinceMs` or later. */
export function aliveSince(self: ReplicaId, answers: Answers, sinceMs: number): Set<ReplicaId> {
  const alive = new Set([self]);
  for (const { id, responsiveAtMs, busyAtMs } of answers.values()) {
    if (responsiveAtMs >= sinceMs || busyAtMs >= sinceMs) alive.add(id);
  }
  return alive;
}

/** Whether any member has sent a pulse at `sinceMs` or later. */
export function hasBusyMember(answers: Answers, sinceMs: number): boolean {
  for (const { busyAtMs } of answers.values()) if (busyAtMs >= sinceMs) return true;
  return false;
}
