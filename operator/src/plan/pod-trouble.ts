/** Explains why pods do not run, and remembers how they last failed. */
import { pendingText } from './storage/claim-template.ts';
import type { PlannedEvent } from './decision.ts';
import { EXIT_DAMAGED, EXIT_OUTDATED, EXIT_REMOVED } from './exit-codes.ts';
import type { Observed, ObservedPod, PodFailure, RecordedStatus, Summary } from './observed.ts';
import type { Reason } from '../resource/status/reasons.ts';
import { kubectlCommand } from '../resource/kubectl-command.ts';

export const OOM_KILLED = 'OOMKilled';
/** A container that restarts after a failure looks healthy. The status names the failure for this time. */
const FAILURE_RECENT_MS = 300_000;
/** A new pod may wait this long for its node and its volume. */
const SCHEDULING_MS = 20_000;
/** Time to create a pod, to attach its volume and to pull its image. */
const CREATION_MS = 45_000;
const STARTING = new Set(['ContainerCreating', 'PodInitializing']);
const SCHEDULING = new Set(['Pending', 'Unschedulable', 'SchedulerError']);
const REPLICA_CONTAINER = 'node';

/** Exit codes of a replica: see `node/src/process/exit-codes.ts`. */
const EXIT_MEANINGS: Readonly<Record<number, string>> = {
  1: 'the disk failed or cannot be used',
  2: 'the replica rejects its settings, or its data does not fit its memory limit',
  [EXIT_DAMAGED]: 'the data directory is damaged or in use',
  [EXIT_REMOVED]: 'the replica was removed from the cluster',
  5: 'the disk holds older data than before, or a newer process has the same replica id',
  [EXIT_OUTDATED]: 'the release is too old for the version that the cluster has agreed on',
};

/** The trouble of one pod that is not ready. A lack of memory comes first, since it often causes the rest. */
export function podTrouble(observed: Observed): Summary | undefined {
  const troubles = observed.pods.flatMap((pod) => troubleOf(pod, observed) ?? []);
  return troubles.find(({ reason }) => reason === OOM_KILLED) ?? troubles[0] ?? rejectedPods(observed);
}

function rejectedPods({ podRejection }: Observed): Summary | undefined {
  if (podRejection === undefined) return undefined;
  return { reason: 'PodsMissing', message: `Kubernetes cannot create the pods: ${podRejection}` };
}

/** Whether the kubelet reports that a container cannot start or has ended. */
export function hasContainerTrouble({ running, waitingReason = 'Pending' }: ObservedPod): boolean {
  return !running && !STARTING.has(waitingReason) && !SCHEDULING.has(waitingReason);
}

/** Undefined if the pod is ready, is still starting, or is about to go. */
function troubleOf(pod: ObservedPod, observed: Observed): Summary | undefined {
  const { name, waitingReason, waitingMessage } = pod;
  const mayBeRemoved = pod.ordinal >= observed.spec.replicas || observed.status.storage?.moving === true;
  const isLeaving = pod.deleting || (pod.exitCode === EXIT_REMOVED && mayBeRemoved);
  if (pod.ready || isLeaving) return undefined;
  const failure = failureOf(pod);
  const isFailureCurrent =
    waitingReason !== undefined || (failure !== undefined && isRecent(failure, observed));
  if (failure?.reason === OOM_KILLED && isFailureCurrent)
    return { reason: OOM_KILLED, message: failureText(failure, observed) };
  if (waitingReason === undefined || STARTING.has(waitingReason)) return undefined;
  if (SCHEDULING.has(waitingReason)) {
    if (observed.nowMs - pod.createdMs < SCHEDULING_MS) return undefined;
    const claim = observed.volumes.find(
      ({ ordinal, pending }) => ordinal === pod.ordinal && pending !== undefined,
    );
    // A claim may also be pending because its pod has no node yet.
    if (claim !== undefined && /volume/i.test(waitingMessage ?? 'volume'))
      return { reason: 'VolumePending', message: `${name}: ${pendingText(claim)}` };
  }
  const meaning = pod.exitCode === undefined ? undefined : EXIT_MEANINGS[pod.exitCode];
  const detail =
    meaning === undefined
      ? waitingMessage === undefined
        ? ''
        : `: ${waitingMessage}`
      : `, exit code ${pod.exitCode}: ${meaning}`;
  return { reason: reasonOf(waitingReason), message: `${name}: ${waitingReason}${detail}` };
}

/**
 * Reports a pod that has not started in time but shows no error. Only Kubernetes events have the reason, and
 * the pod may just be slow.
 */
export function unstartedPod(observed: Observed): Summary | undefined {
  const { name, pods, statefulSet, status, nowMs } = observed;
  const late = pods.find(
    ({ neverStarted, deleting, createdMs }) =>
      neverStarted === true && !deleting && nowMs - createdMs >= CREATION_MS,
  );
  if (late !== undefined) {
    const message = `${late.name} has no container yet. "${kubectlCommand(observed, 'describe', 'pod', late.name)}" shows whether it is waiting for a volume, a Secret or an image`;
    return { reason: 'ContainerCreating', message };
  }
  const count = statefulSet?.replicas ?? 0;
  const updated = status.conditions.find(({ type }) => type === 'MembersUpdated');
  const isLasting = updated?.status === 'False' && nowMs - updated.sinceMs >= CREATION_MS;
  // The pod of a rolling update is missing for a moment, too, but is back before the next reconcile.
  if (!isLasting || pods.length >= count || status.replicas >= count) return undefined;
  const message = `${pods.length} of ${count} pods exist. "${kubectlCommand(observed, 'describe', 'statefulset', name)}" shows whether a quota or a policy is blocking the others`;
  return { reason: 'PodsMissing', message };
}

/** The kubelet alternates between two reasons while it retries. The column shows one of them. */
function reasonOf(waitingReason: string): string {
  const [reason = waitingReason] = waitingReason.split(' ');
  if (reason === 'ErrImagePull') return 'ImagePullBackOff';
  return reason === 'Error' || reason === 'Completed' ? 'CrashLoopBackOff' : reason;
}

/** The exit of a removed replica is intentional. */
function failureOf({ name, lastFailure }: ObservedPod): PodFailure | undefined {
  const isRemoval = lastFailure?.container === REPLICA_CONTAINER && lastFailure.exitCode === EXIT_REMOVED;
  return lastFailure === undefined || isRemoval ? undefined : { ...lastFailure, pod: name };
}

export function podFailuresOf({ pods }: Observed): PodFailure[] {
  return pods.filter(({ deleting }) => !deleting).flatMap((pod) => failureOf(pod) ?? []);
}

export function recentFailures(observed: Observed): PodFailure[] {
  return podFailuresOf(observed).filter((failure) => isRecent(failure, observed));
}

function isRecent({ endedMs }: PodFailure, { nowMs }: Observed): boolean {
  return nowMs - endedMs < FAILURE_RECENT_MS;
}

export function failureSummary(
  failure: PodFailure,
  observed: Observed,
): Summary & { readonly reason: Reason } {
  return {
    reason: failure.reason === OOM_KILLED ? OOM_KILLED : 'ContainerFailed',
    message: failureText(failure, observed),
  };
}

function failureText({ pod, container, reason, exitCode }: PodFailure, observed: Observed): string {
  if (reason === OOM_KILLED) {
    const field =
      container === REPLICA_CONTAINER || container === 'prepare'
        ? 'spec.resources.limits.memory'
        : 'its memory limit';
    return `${pod}: the container ${container} ran out of memory (OOMKilled). A restart does not solve this: raise ${field}`;
  }
  const meaning = container === REPLICA_CONTAINER ? EXIT_MEANINGS[exitCode] : undefined;
  return `${pod}: the container ${container} exited with code ${exitCode}${meaning === undefined ? '' : ` (${meaning})`}. Read its log with "${kubectlCommand(observed, 'logs', pod, '-c', container, '--previous')}"`;
}

/** One event for each failure. */
export function podFailureEvents(observed: Observed, next: RecordedStatus): PlannedEvent[] {
  const before = observed.status;
  return (next.podFailures ?? [])
    .filter(
      ({ pod, endedMs }) => !before.podFailures?.some((old) => old.pod === pod && old.endedMs === endedMs),
    )
    .map((failure) => ({ type: 'Warning', ...failureSummary(failure, observed) }));
}
