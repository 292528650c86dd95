/**
 * The label by which the Services for clients select their pods. Kubernetes needs almost a minute to notice a
 * dead node, and never notices a replica that is cut off from its peers. The other replicas notice both
 * within seconds.
 */
import { type ClusterView, quorumOf, reportsOf } from '../cluster-view.ts';
import type { Action } from '../decision.ts';
import type { Observed, ObservedPod, ReplicaReport } from '../observed.ts';

/**
 * The names of the ready pods that must get no clients, because a quorum reports that it cannot reach them.
 * Whether the operator can reach a pod does not matter, since the operator may be the one that is cut off.
 *
 * A pod that is not ready gets no clients anyway. It is not listed, so that it returns to the Services
 * without the help of the operator.
 */
export function cutOffPods(observed: Observed, clusterId: string | undefined): string[] {
  const reports = reportsOf(observed, clusterId).map(([, report]) => report);
  const [newest] = reports.toSorted((left, right) => right.chosen - left.chosen);
  const voters = (newest?.members ?? []).filter(({ voter }) => voter).map(({ id }) => id);
  const quorum = quorumOf(voters.length);
  // A voter that has no quorum itself cannot tell who is cut off from whom.
  const witnesses = reports.filter(
    ({ id, members }) =>
      voters.includes(id) &&
      members.filter((member) => member.connected && voters.includes(member.id)).length >= quorum,
  );
  const ready = observed.pods.filter((pod) => pod.ready && !pod.deleting);
  const cutOff = ready.filter((pod) => witnesses.filter((report) => misses(report, pod)).length >= quorum);
  return cutOff.length === ready.length ? [] : cutOff.map(({ name }) => name);
}

/** While a member is being replaced, it shares its pod's address with its successor. */
function misses({ members }: ReplicaReport, pod: ObservedPod): boolean {
  const atPod = members.filter(({ host }) => host.split('.')[0] === pod.name);
  return atPod.length > 0 && atPod.every(({ connected }) => !connected);
}

/**
 * The pods that are cut off, and those that are about to be removed, provided that others serve. A scale-down
 * removes pods, and so does the move of the `moving` ordinals to new volumes.
 */
export function excludedPods(
  observed: Observed,
  view: ClusterView | undefined,
  cutOff: readonly string[],
  moving: readonly number[] = [],
): readonly string[] {
  const leaves = ({ ordinal }: ObservedPod): boolean =>
    ordinal >= observed.spec.replicas || moving.includes(ordinal);
  const othersServe = servingPods(observed, cutOff).some((pod) => !leaves(pod));
  if (view === undefined || !othersServe) return cutOff;
  // A pod is taken out only when removals can begin, and then stays out while they are in progress.
  const isDue = (pod: ObservedPod): boolean =>
    !pod.labelledServing || (view.settled && view.members.some(({ ordinal }) => ordinal === pod.ordinal));
  const leaving = observed.pods.filter((pod) => pod.ready && leaves(pod) && isDue(pod));
  return [...cutOff, ...leaving.map(({ name }) => name)];
}

/** Puts pods back before it takes others out, so that no Service is empty in between. */
export function labelServing({ pods }: Observed, excluded: readonly string[]): Action[] {
  const serves = (name: string): boolean => !excluded.includes(name);
  return pods
    .filter((pod) => !pod.deleting && pod.labelledServing !== serves(pod.name))
    .toSorted((left, right) => Number(serves(right.name)) - Number(serves(left.name)))
    .map(({ name, uid }) => ({ kind: 'labelServing', pod: { name, uid }, serves: serves(name) }));
}

/** The pods that get clients both before and after the labels are updated. */
export function servingPods({ pods }: Observed, excluded: readonly string[]): ObservedPod[] {
  return pods.filter(
    ({ name, ready, deleting, labelledServing }) =>
      ready && !deleting && labelledServing && !excluded.includes(name),
  );
}
