/** The label by which the leader's Service selects its pod. */
import type { Action } from '../decision.ts';
import type { Observed, ObservedPod } from '../observed.ts';
import type { ClusterView } from '../cluster-view.ts';

export function labelLeader(observed: Observed, view: ClusterView): Action[] {
  const leads = (name: string): boolean => name === view.leaderPod;
  return observed.pods
    .filter((pod) => mayChange(pod) && pod.labelledLeader !== leads(pod.name))
    .toSorted((left, right) => Number(leads(right.name)) - Number(leads(left.name)))
    .map((pod) => ({ kind: 'labelLeader', pod: { name: pod.name, uid: pod.uid }, leads: leads(pod.name) }));
}

/** A deleted pod stays indefinitely if its node dies, so it loses the label once it has stopped serving. */
function mayChange(pod: ObservedPod): boolean {
  return !pod.deleting || (pod.labelledLeader && !pod.ready);
}

/**
 * Whether the label leads to `serving` pods and no others, both before and after it moves to a new leader. If
 * it does not, the leader's Service selects all serving pods.
 */
export function isLeaderReachable(
  { pods }: Observed,
  serving: readonly ObservedPod[],
  view: ClusterView | undefined,
): boolean {
  const labelled = pods.filter(({ labelledLeader }) => labelledLeader);
  return (
    labelled.length > 0 &&
    labelled.every((pod) => serving.includes(pod)) &&
    (view === undefined || serving.some(({ name }) => name === view.leaderPod))
  );
}
