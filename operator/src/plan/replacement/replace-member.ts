/**
 * Replaces one member at a time by taking away its volume:
 *
 * 1. Record the intent in the status.
 * 2. Set the reclaim policy of the PersistentVolume to Retain.
 * 3. Delete the claim. Until this step, the replacement is canceled if its cause disappears.
 * 4. Delete the pod. Force is safe now, because no other pod can get the volume.
 * 5. Wait while the StatefulSet creates a claim and a pod, and `replaceLostVolume` changes the members.
 * 6. When the successor votes, restore the reclaim policy.
 *
 * Each step follows from the observed objects, so another operator process can continue at any point.
 */
import { NODE_DETECTION_SECONDS } from '../../resource/spec/replacement.ts';
import { REPLACEMENT_FORBIDDEN } from '../../resource/status/replacement.ts';
import { type ClusterView, type Member, mayRestart, memberName } from '../cluster-view.ts';
import type { Action, Step } from '../decision.ts';
import {
  type Observed,
  type ObservedPod,
  type ObservedVolume,
  ordinalOf,
  type ReplacementIntent,
} from '../observed.ts';
import { crowdToReduce } from './moves.ts';
import { hasLasted, isAutomatic, isProvisioned, permissionRemedy } from './policy.ts';
import { isNodeDown, nodeOf, unreachableSinceMs } from './unreachable.ts';

const CAUSES = {
  Unreachable: 'it has been unreachable for too long',
  Requested: 'a user has requested it',
  Spreading: 'that node or its zone holds a quorum',
} as const;

/** The objects and members that have the ordinal of one pod. */
interface Position {
  readonly pod: ObservedPod | undefined;
  readonly claim: ObservedVolume | undefined;
  readonly members: readonly Member[];
}

export function replaceMember(observed: Observed, view: ClusterView): Step | undefined {
  const intent = observed.status.replacement;
  if (intent?.phase === 'Running') return proceed(intent, observed, view);
  const steps = view.members.flatMap((member) => begin(member, observed, view) ?? []);
  return steps.find(({ actions }) => actions.length > 0) ?? steps[0];
}

function causeOf(
  member: Member,
  observed: Observed,
  view: ClusterView,
): ReplacementIntent['cause'] | undefined {
  if (member.ordinal === undefined || member.ordinal >= observed.spec.replicas || member.volumeLost)
    return undefined;
  if (member.id === observed.replaceRequest) return 'Requested';
  // If pods cannot be created or started, a successor would not run either.
  if (!isAutomatic(observed) || member.pod === undefined || observed.missingSecrets.length > 0)
    return undefined;
  if (!isProvisioned(member.pod.name, observed)) return undefined;
  if (hasLasted(unreachableSinceMs(member, observed, view), observed)) return 'Unreachable';
  return member === crowdToReduce(observed, view)?.surplus ? 'Spreading' : undefined;
}

function begin(member: Member, observed: Observed, view: ClusterView): Step | undefined {
  const cause = causeOf(member, observed, view);
  if (cause === undefined || observed.infrastructure === undefined) return undefined;
  const pod = memberName(member, observed.name);
  const { claim } = positionOf(pod, observed, view);
  // The annotation of a claim may still name a member that lost its volume.
  if (claim?.volumeName === undefined || (claim.replicaId ?? member.id) !== member.id) return undefined;
  // For an unreachable member, the condition Degraded already has the remedy.
  if (observed.infrastructure.forbidden)
    return cause === 'Requested' ? waitForAccess(pod, observed) : undefined;
  if (view.members.some((other) => other !== member && !other.voter && other.connected))
    return step(`waiting for a new member to become a voter before replacing ${pod}`);
  if (!isDispensable(member, observed, view)) return waitForQuorum(pod);
  const intent: ReplacementIntent = {
    phase: 'Running',
    cause,
    pod,
    clusterId: view.clusterId,
    replicaId: member.id,
    claimUid: claim.uid,
    volume: claim.volumeName,
    startedMs: observed.nowMs,
  };
  const node = nodeOf(member, observed) ?? '(unknown)';
  return record(
    intent,
    `replacing ${pod} (replica ${member.id}) on the node ${node}, because ${CAUSES[cause]}`,
  );
}

function proceed(intent: ReplacementIntent, observed: Observed, view: ClusterView): Step {
  // After a recovery, the old volume may have the only copy of acknowledged writes.
  if (intent.clusterId !== view.clusterId) {
    const message = `the cluster was recovered during the replacement of ${intent.pod}. Delete the PersistentVolume ${intent.volume} if it is released and you no longer need it`;
    return record({ ...intent, phase: 'Canceled' }, message);
  }
  const position = positionOf(intent.pod, observed, view);
  const { claim, pod, members } = position;
  if (hasVoterAgain(intent, position)) return finish({ ...intent, phase: 'Completed' }, observed);
  if (claim?.uid === intent.claimUid)
    return claim.deleting
      ? removePod(intent, position, observed, view)
      : removeClaim(intent, claim, observed, view);
  const isScaledAway = (ordinalOf(observed.name, intent.pod) ?? 0) >= observed.spec.replicas;
  if (isScaledAway && members.length === 0) return finish({ ...intent, phase: 'Completed' }, observed);
  // An unscheduled pod does not hold up the deletion of its claim. The new claim comes with a new pod.
  if (claim === undefined && pod !== undefined && pod.node === undefined && !pod.deleting)
    return removePod(intent, position, observed, view);
  return (
    replaceSuccessor(intent, position, observed, view) ??
    step(
      `waiting for the new replica in ${intent.pod} to become a voter. Until then, the old PersistentVolume ${intent.volume} is retained`,
    )
  );
}

/** The voter is the successor, or else the old member, if a user has given its volume a new claim. */
function hasVoterAgain({ replicaId, claimUid }: ReplacementIntent, { claim, members }: Position): boolean {
  return (
    claim?.deleting === false &&
    members.some(
      ({ id, voter, caughtUp }) =>
        voter && id === claim.replicaId && (id !== replicaId || (caughtUp && claim.uid !== claimUid)),
    )
  );
}

function removeClaim(
  intent: ReplacementIntent,
  { name, uid, volumeName }: ObservedVolume,
  observed: Observed,
  view: ClusterView,
): Step {
  const { members } = positionOf(intent.pod, observed, view);
  // Otherwise, this is the claim of a failed successor.
  if (volumeName === intent.volume) {
    const member = members.find(({ id }) => id === intent.replicaId);
    if (member === undefined || causeOf(member, observed, view) === undefined)
      return finish({ ...intent, phase: 'Canceled' }, observed);
  }
  if (observed.infrastructure?.forbidden !== false) return waitForAccess(intent.pod, observed);
  if (!members.every((member) => isDispensable(member, observed, view))) return waitForQuorum(intent.pod);
  const { volume } = observed.infrastructure;
  if (volume !== undefined && volume.policy !== 'Retain')
    return step(`retaining the PersistentVolume ${volume.name} of ${intent.pod}`, {
      kind: 'setReclaimPolicy',
      volume: { ...volume, policy: 'Retain', originalPolicy: volume.policy },
    });
  return step(`deleting the claim ${name}`, { kind: 'deleteClaim', claim: { name, uid } });
}

function removePod(
  intent: ReplacementIntent,
  { pod, members }: Position,
  observed: Observed,
  view: ClusterView,
): Step {
  if (pod === undefined) return step(`waiting until the old claim of ${intent.pod} is gone`);
  if (!members.every((member) => isDispensable(member, observed, view)))
    return waitForOthers(intent, observed, view);
  // A replica may still reach its peers although its kubelet is gone and never completes the deletion.
  const isOverdue = observed.nowMs > (pod.deletionDeadlineMs ?? Number.POSITIVE_INFINITY);
  const evicts = !isOverdue && members.some(({ connected }) => connected);
  const forces = !evicts && pod.node !== undefined;
  if (pod.deleting && !forces) return step(`waiting for ${pod.name} to stop`);
  return step(`deleting ${pod.name}, so that it starts on a new volume`, {
    kind: 'deletePod',
    pod: { name: pod.name, uid: pod.uid },
    why: 'Replacement',
    evicts,
    forces,
  });
}

/** Starts over if the successor fails before it votes. The volume of the original member stays retained. */
function replaceSuccessor(
  intent: ReplacementIntent,
  { claim, pod, members }: Position,
  observed: Observed,
  view: ClusterView,
): Step | undefined {
  if (claim === undefined || claim.volumeName === intent.volume) return undefined;
  const successor = members.findLast(({ id }) => id !== intent.replicaId && id === claim.replicaId);
  const hasFailed =
    successor === undefined
      ? !observed.reports.has(intent.pod) &&
        isNodeDown(pod?.node ?? claim.selectedNode, observed) &&
        observed.nowMs - intent.startedMs >= NODE_DETECTION_SECONDS * 1_000
      : causeOf(successor, observed, view) !== undefined;
  if (!hasFailed) return undefined;
  return record(
    { ...intent, claimUid: claim.uid, startedMs: observed.nowMs },
    `replacing ${intent.pod} again, because its new replica failed before it became a voter`,
  );
}

function finish(intent: ReplacementIntent, observed: Observed): Step {
  if (observed.infrastructure?.forbidden !== false) return waitForAccess(intent.pod, observed);
  const { volume } = observed.infrastructure;
  if (volume?.originalPolicy !== undefined)
    return step(`restoring the reclaim policy of the PersistentVolume ${volume.name}`, {
      kind: 'setReclaimPolicy',
      volume: { ...volume, policy: volume.originalPolicy, originalPolicy: undefined },
    });
  const outcome =
    intent.phase === 'Completed' ? 'is complete' : 'was canceled, because its cause no longer applies';
  return record(intent, `the replacement of ${intent.pod} ${outcome}`);
}

function positionOf(name: string, observed: Observed, view: ClusterView): Position {
  const isHere = ({ ordinal }: Pick<Member, 'ordinal'>): boolean =>
    ordinal === ordinalOf(observed.name, name);
  return {
    pod: observed.pods.find(isHere),
    claim: observed.volumes.find(isHere),
    members: view.members.filter(isHere),
  };
}

/** A quorum of the other voters must have caught up, on volumes that nobody is deleting. */
function isDispensable({ id }: Member, { volumes }: Observed, view: ClusterView): boolean {
  const voters = view.voters.map((voter) =>
    volumes.some(({ ordinal, deleting }) => deleting && ordinal === voter.ordinal)
      ? { ...voter, caughtUp: false }
      : voter,
  );
  return mayRestart({ ...view, voters }, id);
}

function step(message: string, ...actions: Action[]): Step {
  return { reason: 'ReplacingMember', message, actions };
}

function waitForQuorum(pod: string): Step {
  return step(`waiting for a quorum of the other voters to catch up before replacing ${pod}`);
}

/** Only one replacement runs at a time, so a person must replace a second member that has failed for good. */
function waitForOthers({ pod, replicaId }: ReplacementIntent, observed: Observed, view: ClusterView): Step {
  const failed = view.voters.find(
    (voter) => voter.id !== replicaId && hasLasted(unreachableSinceMs(voter, observed, view), observed),
  );
  if (failed === undefined) return waitForQuorum(pod);
  const other = memberName(failed, observed.name);
  const message = `the claim of ${pod} is being deleted, but the quorum needs that pod while ${other} is unreachable. Do not delete ${pod}. Bring ${other} back, or replace it as described in ${observed.documentation}/kubernetes/nodes.md#replacing-a-member-by-hand`;
  return { ...step(message), needsPerson: true };
}

const PHASE_REASONS = {
  Running: 'ReplacingMember',
  Completed: 'MemberReplaced',
  Canceled: 'ReplacementCanceled',
} as const;

function record(intent: ReplacementIntent, message: string): Step {
  const reason = PHASE_REASONS[intent.phase];
  return {
    ...step(message, { kind: 'recordReplacement', intent }),
    event: { type: 'Normal', reason, message },
  };
}

function waitForAccess(pod: string, observed: Observed): Step {
  if (observed.infrastructure === undefined)
    return step(`waiting for the API server to report the Nodes and the volume of ${pod}`);
  const reason = REPLACEMENT_FORBIDDEN;
  const message = permissionRemedy(pod, observed);
  return { reason, message, actions: [], needsPerson: true, event: { type: 'Warning', reason, message } };
}
