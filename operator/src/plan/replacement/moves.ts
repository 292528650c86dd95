/**
 * Decides whether to move a member out of a crowd. The scheduler may put the successor in the same place, for
 * reasons that the operator cannot see, such as full nodes or the zones of a StorageClass. So the status
 * records each attempt before it starts, and the record prevents another until the spread has improved.
 */
import type { SpreadAttempt } from '../../resource/status/replacement.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Observed, ObservedNode, ReplacementIntent } from '../observed.ts';
import { type Crowd, crowdIn, crowdOf, domainOf, knownNodes } from './crowding.ts';
import { hasLasted } from './policy.ts';

type Attempts = readonly SpreadAttempt[] | undefined;

/** Returns the crowd whose surplus member should move now. */
export function crowdToReduce(observed: Observed, view: ClusterView): Crowd | undefined {
  const crowd = crowdOf(observed, view);
  const spread = observed.status.conditions.find(({ type }) => type === 'MembersSpread');
  if (crowd === undefined || spread?.status !== 'False') return undefined;
  // The spare of a move to new volumes may cause a crowd, which ends when it leaves.
  if (observed.status.storage?.moving === true) return undefined;
  if (!hasLasted(spread.sinceMs, observed) || !isAtRest(observed, view)) return undefined;
  if (!isPlacementKnown(observed, view) || hasFailedMove(crowd.scope, observed, view)) return undefined;
  const occupied = observed.pods.map(({ node }) => domainOf(crowd.scope, node, observed));
  const hasRoom = (domain: string | undefined): boolean =>
    domain !== undefined && occupied.filter((each) => each === domain).length + 1 < crowd.voters.length;
  const hasTarget = candidateNodes(observed, view).some(
    ({ name, zone, eligible, readySinceMs }) =>
      eligible && hasLasted(readySinceMs, observed) && hasRoom(crowd.scope === 'node' ? name : zone),
  );
  return hasTarget ? crowd : undefined;
}

/** After a failed move to another zone, only the zones that have replicas are known to accept one. */
function candidateNodes(observed: Observed, view: ClusterView): readonly ObservedNode[] {
  if (!hasFailedMove('zone', observed, view)) return knownNodes(observed);
  const zones = new Set(observed.pods.map(({ node }) => domainOf('zone', node, observed)));
  return knownNodes(observed).filter(({ zone }) => zones.has(zone));
}

export function hasFailedMove(scope: Crowd['scope'], observed: Observed, view: ClusterView): boolean {
  const { replacement } = observed.status;
  const moving = replacement?.phase === 'Running' ? replacement.replicaId : undefined;
  return (unimproved(observed, view) ?? []).some(
    (attempt) => attempt.scope === scope && attempt.replicaId !== moving,
  );
}

/** Returns the attempts for the status that has this intent. */
export function spreadAttemptsOf(
  observed: Observed,
  view: ClusterView | undefined,
  intent: ReplacementIntent | undefined,
): Attempts {
  if (view === undefined || intent === undefined) return observed.status.spreadAttempts;
  const attempts = unimproved(observed, view);
  const others = attempts?.filter(({ replicaId }) => replicaId !== intent.replicaId);
  if (intent.phase === 'Canceled') return others;
  const crowd = intent.phase === 'Running' ? crowdToReduce(observed, view) : undefined;
  return crowd?.surplus.id === intent.replicaId
    ? [...(others ?? []), attemptOf(crowd, intent, view)]
    : attempts;
}

function unimproved(observed: Observed, view: ClusterView): Attempts {
  const { spreadAttempts } = observed.status;
  if (!isPlacementKnown(observed, view)) return spreadAttempts;
  return spreadAttempts?.filter(({ scope, inside, outside }) => {
    const size = crowdIn(scope, observed, view)?.voters.length;
    // Scaling improves at most one of these numbers, whereas a successful move improves both.
    return size !== undefined && (size >= inside || view.voters.length - size <= outside);
  });
}

function attemptOf(
  { scope, voters }: Crowd,
  { replicaId }: ReplacementIntent,
  view: ClusterView,
): SpreadAttempt {
  return { scope, replicaId, inside: voters.length, outside: view.voters.length - voters.length };
}

/** A crowd seems smaller while a voter is missing, or runs on a node that the cached list lacks. */
function isPlacementKnown(observed: Observed, { voters }: ClusterView): boolean {
  return (
    voters.length > 1 &&
    voters.length === observed.spec.replicas &&
    voters.every(({ pod }) => knownNodes(observed).some(({ name }) => name === pod?.node))
  );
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
