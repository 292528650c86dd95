import { loadingText } from '../../../../node/lib/admin-api/loading.ts';
import type { Condition } from '../decision.ts';
import { type Observed, podName } from '../observed.ts';
import type { ClusterState } from '../cluster-state.ts';
import { IMAGE_HELD } from '../upgrade-hold.ts';

/**
 * Whether the cluster has exactly the members that the spec asks for, and each is a ready voter that has
 * caught up.
 */
export function membersReady({ observed, view, clusterId }: ClusterState): Condition {
  const type = 'MembersReady';
  if (clusterId === undefined) {
    return { type, status: 'False', reason: 'NotFounded', message: 'the cluster is not bootstrapped yet' };
  }
  if (view === undefined) {
    return {
      type,
      status: 'Unknown',
      reason: 'NoLeader',
      message: progressText(observed) ?? 'the members are unknown while there is no confirmed leader',
    };
  }
  const { replicas } = observed.spec;
  for (let ordinal = 0; ordinal < replicas; ordinal += 1) {
    const here = view.members.filter((member) => member.ordinal === ordinal);
    const name = podName(observed.name, ordinal);
    const member = here.find(({ volumeLost }) => !volumeLost);
    if (member === undefined)
      return { type, status: 'False', reason: 'MemberMissing', message: `${name} is not a member yet` };
    if (!member.voter)
      return {
        type,
        status: 'False',
        reason: 'MemberLearning',
        message: `${name} is catching up and has no vote yet`,
      };
    if (!member.caughtUp || member.pod?.ready !== true) {
      return {
        type,
        status: 'False',
        reason: 'MemberNotReady',
        message: progressText(observed) ?? `${name} is not ready or not caught up`,
      };
    }
  }
  const surplus = view.members.filter(
    ({ ordinal, volumeLost }) => ordinal === undefined || ordinal >= replicas || volumeLost,
  );
  if (surplus.length > 0) {
    const message = `surplus members: ${surplus.map(({ id }) => `replica ${id}`).join(', ')}`;
    return { type, status: 'False', reason: 'MemberLeaving', message };
  }
  const removed = observed.pods.find(({ ordinal, deleting }) => ordinal >= replicas && !deleting);
  if (removed !== undefined)
    return {
      type,
      status: 'False',
      reason: 'MemberLeaving',
      message: `${removed.name} is not a member, and is about to be deleted`,
    };
  return { type, status: 'True', reason: 'AllMembersReady', message: `all ${replicas} members are ready` };
}

/** Each change of the text is a write to the API server, so the figures are rounded. */
function progressText({ progress = new Map() }: Observed): string | undefined {
  const texts = Array.from(progress, ([pod, { phase, percent, secondsLeft }]) => {
    const left = secondsLeft === undefined ? {} : { secondsLeft: Math.ceil(secondsLeft / 5) * 5 };
    return `${pod} is ${loadingText({ phase, percent: percent - (percent % 5), ...left })}`;
  });
  return texts.length === 0 ? undefined : texts.join('; ');
}

/** Whether all pods have the current template. */
export function membersUpdated({ observed }: ClusterState): Condition {
  const type = 'MembersUpdated';
  const { statefulSet, pods, spec } = observed;
  if (statefulSet === undefined || !statefulSet.current) {
    return {
      type,
      status: 'Unknown',
      reason: 'TemplateUnseen',
      message: 'the StatefulSet does not have the current pod template yet',
    };
  }
  const outdated = pods.filter(({ revision }) => revision !== statefulSet.updateRevision);
  if (outdated.length > 0) {
    const hint = spec.rolls ? '' : '. spec.updateStrategy.type is OnDelete: delete them to update them';
    const message = `${outdated.length} of ${pods.length} pods are outdated${hint}`;
    return { type, status: 'False', reason: 'PodsOutdated', message };
  }
  if (pods.length < spec.replicas) {
    return {
      type,
      status: 'False',
      reason: 'PodsMissing',
      message: `${pods.length} of ${spec.replicas} pods exist`,
    };
  }
  const hold = observed.upgradeHold;
  if (hold !== undefined && hold.image !== hold.wantedImage) {
    const message = `the pods keep ${hold.image} instead of ${hold.wantedImage}`;
    return { type, status: 'False', reason: IMAGE_HELD, message };
  }
  return {
    type,
    status: 'True',
    reason: 'AllPodsUpdated',
    message: 'all pods have the current settings',
  };
}
