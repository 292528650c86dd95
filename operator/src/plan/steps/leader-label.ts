/** The label by which the leader's Service selects its pod. */
import type { Action } from '../decision.ts';
import type { Observed } from '../observed.ts';
import type { ClusterView } from '../cluster-view.ts';

export function labelLeader(observed: Observed, view: ClusterView): Action[] {
  const leads = (name: string): boolean => name === view.leaderPod;
  return observed.pods
    .filter((pod) => !pod.deleting && pod.labelledLeader !== leads(pod.name))
    .toSorted((left, right) => Number(leads(right.name)) - Number(leads(left.name)))
    .map((pod) => ({ kind: 'labelLeader', pod: { name: pod.name, uid: pod.uid }, leads: leads(pod.name) }));
}

/** Whether the leader's pod is ready. If it is not, the leader's Service selects all ready pods. */
export function isLeaderReachable(observed: Observed, view: ClusterView | undefined): boolean {
  return observed.pods.some(
    ({ name, labelledLeader, ready, deleting }) =>
      ready && !deleting && (view === undefined ? labelledLeader : name === view.leaderPod),
  );
}
