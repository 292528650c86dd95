/** The log messages about changes of the replication state. */
import { isSameTerm, isSharded, switchoverOf } from '../../../lib/admin-api/replication.ts';
import type { NoticeName, ReplicaEvent } from '../../events/replica-events.ts';
import type { ReplicationState } from '../../replication/state.ts';

export function replicationNotices(before: ReplicationState, after: ReplicationState): ReplicaEvent[] {
  const notices: ReplicaEvent[] = [];
  const add = (name: NoticeName, text: string): void => void notices.push({ kind: 'notice', name, text });
  const { problem } = after;
  const handover = switchoverOf(after);
  if (
    handover !== null &&
    (handover.number !== before.handover?.number || handover.phase !== before.handover.phase)
  ) {
    const { number, from, to, phase, reason } = handover;
    add(
      'switchover',
      `switchover ${number} from cluster ${from} to cluster ${to} is ${phase}${reason === null ? '' : `: ${reason}`}`,
    );
  }
  if (!isSharded(after) && (before.role !== after.role || !isSameTerm(before.term, after.term)))
    add('cluster-role', roleText(before, after));
  if (problem !== null && problem.cause !== before.problem?.cause)
    add('replication-stopped', `replication has stopped (${problem.cause}): ${problem.detail}`);
  if (problem === null && before.problem !== null && before.role === after.role)
    add('replication-resumed', 'replication has resumed');
  return notices;
}

function roleText(before: ReplicationState, { role, following, promotion }: ReplicationState): string {
  switch (role) {
    case 'primary':
      return promotion === null || promotion.atMs === before.promotion?.atMs
        ? 'this cluster is now the primary'
        : `this cluster was promoted by force, and has every write that was acknowledged before ${new Date(promotion.completeThroughMs).toISOString()}`;
    case 'giving':
      return 'this cluster has stopped serving for a switchover';
    case 'standby':
      return `this cluster is now a standby of cluster ${following?.primary}`;
    case 'fenced':
      return 'this cluster has stopped serving, because another one was promoted by force. To use it again, seed it as a standby';
  }
}
