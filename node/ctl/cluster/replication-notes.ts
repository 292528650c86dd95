/** Describes the role of a cluster in a pair of a primary and a standby. */
import { AWAITED_REMEDY, awaitedText } from '../../lib/admin-api/awaited-standbys.ts';
import { type Handover, type ReplicationStatus, switchoverOf } from '../../lib/admin-api/replication.ts';
import { timeText } from '../../lib/cli/output.ts';
import { shardNotes } from './shard-notes.ts';

/** Returns nothing for a primary that has never taken part in a switchover or a promotion. */
export function replicationNotes(status: ReplicationStatus | undefined): string[] {
  if (status === undefined) return [];
  if (status.ownership !== null)
    return [...shardNotes(status), problemText(status)].filter((note) => note !== null);
  const { role, following, promotion, problem, awaitedStandbys } = status;
  if (awaitedStandbys !== undefined) return [`${awaitedText(awaitedStandbys)} ${AWAITED_REMEDY}.`];
  const handover = switchoverOf(status);
  if (role === 'primary' && handover === null && promotion === null && problem === null) return [];
  const lag =
    following &&
    `Lag: ${lagText(following.lagMs)}. It has every write that was acknowledged before ${timeText(following.completeThroughMs)}.`;
  return [roleText(status), lag, switchoverText(handover), problemText(status)].filter(
    (note) => note !== null,
  );
}

export function roleText({ role, following, handover, promotion }: ReplicationStatus): string {
  switch (role) {
    case 'primary':
      return promotion === null
        ? 'This cluster is the primary, and accepts writes.'
        : `This cluster is the primary, and accepts writes. It was promoted by force at ${timeText(promotion.atMs)}, ` +
            `with every write that was acknowledged before ${timeText(promotion.completeThroughMs)}.`;
    case 'standby':
      return `This cluster is a standby of cluster ${following?.primary}, and refuses writes.`;
    case 'giving':
      return (
        `This cluster is handing over to cluster ${handover?.to}, and refuses writes. ` +
        'If this lasts, repeat paxosctl switchover, or run it with --cancel.'
      );
    case 'fenced':
      return (
        'This cluster is fenced, and refuses writes, because another cluster may have become the primary. ' +
        'To use it as a standby, back up any data that you need, and seed it again in empty directories.'
      );
  }
}

function problemText({ problem }: ReplicationStatus): string | null {
  return problem && `Replication problem (${problem.cause}): ${problem.detail}`;
}

function switchoverText(handover: Handover | null): string | null {
  if (handover?.phase === 'open') return `A switchover to cluster ${handover.to} is being prepared.`;
  if (handover?.phase !== 'aborted' && handover?.phase !== 'reclaimed') return null;
  return `The last switchover did not take place: ${handover.reason}`;
}

function lagText(lagMs: number): string {
  return lagMs < 10_000 ? `${Math.round(lagMs)} ms` : `${Math.round(lagMs / 1_000)} s`;
}
