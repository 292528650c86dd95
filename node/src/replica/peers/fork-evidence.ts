/**
 * Recognizes two replicas that have the same cluster id but have chosen different values (invariant
 * ForksNeverMerge). That happens if old copies elect a leader without the voters that were added later. The
 * rules compare positions in the two histories, so they need no common slot, and cannot raise a false alarm:
 * in one history, a later slot never has an earlier leadership or configuration.
 */
import { ballotText, compareBallots, type ReplicaId } from '../../paxos/ballot.ts';
import { type Configuration, REMOVED_MAX } from '../../paxos/configuration.ts';
import type { EpochPosition, HistoryPosition } from '../../paxos/rollback-detector.ts';

/** Returns why the two histories cannot be the same, or undefined. `configuration` belongs to `own`. */
export function forkEvidence(
  own: HistoryPosition,
  configuration: Configuration,
  peer: ReplicaId,
  history: HistoryPosition,
): string | undefined {
  const { members, removed } = configuration;
  const isStranger =
    !members.some(({ id }) => id === peer) && !removed.includes(peer) && removed.length < REMOVED_MAX;
  if (isStranger && history.isMember && history.configuredFrom <= own.applied)
    return `one was a member at slot ${history.configuredFrom}, but the other has passed that slot without it`;
  return contradiction(own, history) ?? contradiction(history, own);
}

function contradiction(one: HistoryPosition, other: HistoryPosition): string | undefined {
  const earlier = [...one.forkPoints, one].find(
    ({ applied, epoch }) => applied < other.applied && compareBallots(epoch, other.epoch) > 0,
  );
  if (earlier !== undefined) return `one had ${positionText(earlier)}, the other ${positionText(other)}`;
  if (one.configuredFrom < other.configuredFrom && other.configuredFrom <= one.applied)
    return `the members changed at slot ${other.configuredFrom} for one, but not for the other`;
  return undefined;
}

function positionText({ applied, epoch }: EpochPosition): string {
  return `ballot ${ballotText(epoch)} at slot ${applied}`;
}
