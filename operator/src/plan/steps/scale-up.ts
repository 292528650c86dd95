/** Scales up: adds one replica at a time as a learner, and promotes it to a voter after it has caught up. */
import type { Step } from '../decision.ts';
import { type Observed, type ObservedPod, podName, type ReplicaReport } from '../observed.ts';
import { type ClusterView, quorumOf } from '../cluster-view.ts';

export function addLearner(observed: Observed, view: ClusterView): Step | undefined {
  // A learner that is down may never return, and does not block others.
  const catchingUp = view.learners.find(({ connected, volumeLost }) => connected && !volumeLost);
  if (catchingUp !== undefined) return undefined;
  const ordinals = Array.from({ length: observed.spec.replicas }, (_, ordinal) => ordinal);
  for (const ordinal of ordinals) {
    if (view.members.some((member) => member.ordinal === ordinal)) continue;
    const name = podName(observed.name, ordinal);
    const pod = observed.pods.find((each) => each.name === name);
    const report = observed.reports.get(name);
    if (pod === undefined || report === undefined || !canJoin(report, pod, view)) continue;
    return {
      reason: 'AddingMember',
      message: `adding ${name} (replica ${report.id}), which becomes a voter after it has caught up`,
      actions: [{ kind: 'addLearner', leaderPod: view.leaderPod, id: report.id, pod: name }],
      event: { type: 'Normal', reason: 'MemberAdded', message: `adding ${name} (replica ${report.id})` },
    };
  }
  const missing = ordinals.find((ordinal) => !view.members.some((member) => member.ordinal === ordinal));
  if (missing === undefined) return undefined;
  return {
    reason: 'WaitingForPod',
    message: `waiting for ${podName(observed.name, missing)} to report an empty data directory`,
    actions: [],
  };
}

/** It does not belong to another cluster, and was never removed from this one. */
export function canJoin(
  { id, cluster }: ReplicaReport,
  { deleting }: ObservedPod,
  view: ClusterView,
): boolean {
  return !deleting && !view.removed.has(id) && (cluster === undefined || cluster === view.clusterId);
}

export function promote(observed: Observed, view: ClusterView): Step | undefined {
  const learners = view.learners.filter(
    ({ id, ordinal, volumeLost }) =>
      ordinal !== undefined &&
      ordinal < observed.spec.replicas &&
      !volumeLost &&
      // If its pod had another member before, that one must be removed first.
      !view.members.some((other) => other.id !== id && other.ordinal === ordinal),
  );
  // A learner on a dead node must not hold up the others.
  const learner = learners.find(({ caughtUp }) => caughtUp) ?? learners[0];
  if (learner === undefined) return undefined;
  const name = podName(observed.name, learner.ordinal ?? 0);
  if (!learner.caughtUp) {
    return { reason: 'CatchingUp', message: `${name} (replica ${learner.id}) is catching up`, actions: [] };
  }
  const caughtUp = view.voters.filter((voter) => voter.caughtUp).length + 1;
  if (caughtUp < quorumOf(view.voters.length + 1)) {
    return {
      reason: 'WaitingForQuorum',
      message: `waiting for a quorum of the voters to catch up before ${name} becomes a voter`,
      actions: [],
    };
  }
  return {
    reason: 'PromotingMember',
    message: `promoting ${name} (replica ${learner.id}) to voter`,
    actions: [{ kind: 'promote', leaderPod: view.leaderPod, id: learner.id }],
    event: {
      type: 'Normal',
      reason: 'MemberPromoted',
      message: `promoting ${name} (replica ${learner.id}) to voter`,
    },
  };
}
