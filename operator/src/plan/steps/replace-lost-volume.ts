/**
 * Replaces a member that lost its volume. Its pod now runs a new replica with another id. The new replica
 * joins as a learner and copies the data. The old member is then removed, and the new one is promoted to a
 * voter. Promoting it before the removal would enlarge the quorum while one of the voters is lost.
 */
import type { Step } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { type ClusterView, type Member, mayRemove } from '../cluster-view.ts';
import { canJoin } from './scale-up.ts';

export function replaceLostVolume(observed: Observed, view: ClusterView): Step | undefined {
  const affected = view.members
    .filter(({ volumeLost: is, ordinal }) => is && ordinal !== undefined && ordinal < observed.spec.replicas)
    .toSorted(
      (left, right) => Number(left.voter) - Number(right.voter) || (left.ordinal ?? 0) - (right.ordinal ?? 0),
    );
  let waiting: Step | undefined;
  for (const member of affected) {
    const step = replace(member, observed, view);
    if (step !== undefined && step.actions.length > 0) return step;
    waiting ??= step;
  }
  return waiting;
}

function replace(lost: Member, observed: Observed, view: ClusterView): Step | undefined {
  const pod = lost.pod;
  const answer = pod === undefined ? undefined : observed.reports.get(pod.name);
  if (pod === undefined || answer === undefined) return undefined;
  const successor = view.members.find(({ id }) => id === answer.id);
  // A member of another pod answered at an outdated address: this says nothing about the volume.
  if (successor !== undefined && successor.ordinal !== lost.ordinal) return undefined;
  const { leaderPod } = view;
  const removal = (): Step => ({
    reason: 'ReplacingLostVolume',
    message: `removing replica ${lost.id}, which lost the volume of ${pod.name}`,
    actions: [{ kind: 'removeMember', leaderPod, id: lost.id }],
    event: {
      type: 'Warning',
      reason: 'VolumeLost',
      message: `${pod.name} lost its volume: replica ${answer.id} replaces ${lost.id}`,
    },
  });
  // A learner has no vote.
  if (!lost.voter) return removal();
  if (successor === undefined) {
    if (!canJoin(answer, pod, view)) return undefined;
    return {
      reason: 'ReplacingLostVolume',
      message: `${pod.name} lost its volume: adding replica ${answer.id} to replace ${lost.id}`,
      actions: [{ kind: 'addLearner', leaderPod, id: answer.id, pod: pod.name }],
      event: {
        type: 'Warning',
        reason: 'VolumeLost',
        message: `${pod.name} lost its volume: adding replica ${answer.id} to replace ${lost.id}`,
      },
    };
  }
  if (!successor.caughtUp) {
    return wait(`${pod.name} lost its volume: its new replica ${successor.id} is catching up`);
  }
  if (!mayRemove(view, lost.id)) {
    return wait(
      `waiting for a quorum of the other voters to catch up before removing replica ${lost.id}, which lost its volume`,
    );
  }
  return removal();
}

function wait(message: string): Step {
  return { reason: 'ReplacingLostVolume', message, actions: [] };
}
