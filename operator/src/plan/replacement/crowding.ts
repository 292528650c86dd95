/** Detects a node that holds a quorum of the voters, and decides whether moving one of them would help. */
import { type ClusterView, type Member, quorumOf } from '../cluster-view.ts';
import type { Observed } from '../observed.ts';
import { hasLasted } from './policy.ts';
import { nodeOf } from './unreachable.ts';

/**
 * The scheduler may put a successor on the crowded node again, for example if the other nodes are full. Each
 * attempt copies all data, so the next one waits this long, unless another node has become ready.
 */
const RETRY_MS = 6 * 3_600_000;

export interface Crowd {
  readonly node: string;
  readonly voters: readonly Member[];
  /** The voter to move. It is not the leader, so that clients are spared a change of leader. */
  readonly surplus: Member;
}

export function crowdOf(observed: Observed, view: ClusterView): Crowd | undefined {
  for (const [node, voters] of Map.groupBy(view.voters, (voter) => nodeOf(voter, observed))) {
    const surplus = voters.findLast(({ leads }) => !leads);
    if (node !== undefined && surplus !== undefined && voters.length >= quorumOf(view.voters.length))
      return { node, voters, surplus };
  }
  return undefined;
}

/** Without a provisioner, the successor of a healthy member might never get a volume. */
export function isMovable({ surplus }: Crowd, { volumes }: Observed): boolean {
  return volumes.some(({ ordinal, provisioned }) => ordinal === surplus.ordinal && provisioned === true);
}

export function memberToMove(observed: Observed, view: ClusterView): Member | undefined {
  const { infrastructure, status, pods, nowMs } = observed;
  const crowd = crowdOf(observed, view);
  const spread = status.conditions.find(({ type }) => type === 'MembersSpread');
  if (crowd === undefined || infrastructure?.forbidden !== false || spread?.status !== 'False')
    return undefined;
  if (!hasLasted(spread.sinceMs, observed) || !isAtRest(observed, view) || !isMovable(crowd, observed))
    return undefined;
  const last = status.replacement;
  const wasFutile =
    last?.cause === 'Spreading' &&
    last.phase === 'Completed' &&
    nowMs - last.startedMs < RETRY_MS &&
    crowd.voters.some(({ pod }) => pod?.name === last.pod);
  const hasTarget = infrastructure.nodes.some(
    ({ name, eligible, readySinceMs }) =>
      eligible &&
      hasLasted(readySinceMs, observed) &&
      (!wasFutile || (readySinceMs ?? 0) > last.startedMs) &&
      pods.filter(({ node }) => node === name).length + 1 < crowd.voters.length,
  );
  return hasTarget ? crowd.surplus : undefined;
}

/** All members are healthy, and have shown that the current pod template works. */
function isAtRest({ spec, statefulSet }: Observed, { members }: ClusterView): boolean {
  return (
    members.length === spec.replicas &&
    statefulSet?.current === true &&
    members.every(
      ({ voter, caughtUp, pod }) =>
        voter && caughtUp && pod?.ready === true && pod.revision === statefulSet.updateRevision,
    )
  );
}
