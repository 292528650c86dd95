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

/** Returns the replicas that have replied at `sinceMs` or later. This replica always counts. */
export function heardSince(self: ReplicaId, answers: Answers, sinceMs: number): ReadonlySet<ReplicaId> {
  const heard = new Set([self]);
  for (const { id, heardAtMs } of answers.values()) if (heardAtMs >= sinceMs) heard.add(id);
  return heard;
}
