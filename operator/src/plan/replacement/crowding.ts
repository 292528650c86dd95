/**
 * Detects a node or zone that holds a quorum of the voters, and decides whether moving one of them would
 * help.
 */
import { type ClusterView, type Member, quorumOf } from '../cluster-view.ts';
import type { Observed, ObservedNode } from '../observed.ts';
import { hasLasted } from './policy.ts';
import { nodeOf } from './unreachable.ts';

/**
 * The scheduler may put a successor on the crowded node again, for example if the other nodes are full. Each
 * attempt copies all data, so the next one waits this long, unless another node has become ready.
 */
const RETRY_MS = 6 * 3_600_000;
/** With fewer zones, one of them always holds a quorum. */
const ZONES_MIN = 3;

export interface Crowd {
  readonly scope: 'node' | 'zone';
  /** The name of the node or zone. */
  readonly domain: string;
  readonly voters: readonly Member[];
  /** The voter to move. It is not the leader, so that clients are spared a change of leader. */
  readonly surplus: Member;
}

export function crowdOf(observed: Observed, view: ClusterView): Crowd | undefined {
  const usable = knownNodes(observed).filter(
    ({ eligible, readySinceMs }) => eligible && readySinceMs !== undefined,
  );
  const zones = new Set(usable.flatMap(({ zone }) => zone ?? []));
  const scopes: Crowd['scope'][] = zones.size >= ZONES_MIN ? ['node', 'zone'] : ['node'];
  for (const scope of scopes) {
    const groups = Map.groupBy(view.voters, (voter) => domainOf(scope, nodeOf(voter, observed), observed));
    for (const [domain, voters] of groups) {
      const surplus = voters.findLast(({ leads }) => !leads);
      if (domain !== undefined && surplus !== undefined && voters.length >= quorumOf(view.voters.length))
        return { scope, domain, voters, surplus };
    }
  }
  return undefined;
}

function knownNodes({ infrastructure }: Observed): readonly ObservedNode[] {
  return infrastructure?.forbidden === false ? infrastructure.nodes : [];
}

function domainOf(scope: Crowd['scope'], node: string | undefined, observed: Observed): string | undefined {
  return scope === 'node' ? node : knownNodes(observed).find(({ name }) => name === node)?.zone;
}

export function memberToMove(observed: Observed, view: ClusterView): Member | undefined {
  const { infrastructure, status, pods, nowMs } = observed;
  const crowd = crowdOf(observed, view);
  const spread = status.conditions.find(({ type }) => type === 'MembersSpread');
  if (crowd === undefined || infrastructure?.forbidden !== false || spread?.status !== 'False')
    return undefined;
  if (!hasLasted(spread.sinceMs, observed) || !isAtRest(observed, view)) return undefined;
  const last = status.replacement;
  const wasFutile =
    last?.cause === 'Spreading' &&
    last.phase === 'Completed' &&
    nowMs - last.startedMs < RETRY_MS &&
    crowd.voters.some(({ pod }) => pod?.name === last.pod);
  const occupied = pods.map(({ node }) => domainOf(crowd.scope, node, observed));
  const hasRoom = (domain: string | undefined): boolean =>
    domain !== undefined && occupied.filter((each) => each === domain).length + 1 < crowd.voters.length;
  const hasTarget = infrastructure.nodes.some(
    ({ name, zone, eligible, readySinceMs }) =>
      eligible &&
      hasLasted(readySinceMs, observed) &&
      (!wasFutile || (readySinceMs ?? 0) > last.startedMs) &&
      hasRoom(crowd.scope === 'node' ? name : zone),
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
