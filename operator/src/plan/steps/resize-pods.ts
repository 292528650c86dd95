/**
 * Raises the memory limit of running pods to that of the template, all at once, since the quota follows the
 * smallest member. A pod that then lacks nothing else gets the label of the current revision, and does not
 * restart. The rolling update restarts all others.
 */
import { bytesOf, parseQuantity } from '../../resource/quantity.ts';
import type { Action, Step } from '../decision.ts';
import { type Observed, type ObservedPod, refusalOfChange, type Resources } from '../observed.ts';

/** A kubelet needs a few seconds. */
const RESIZE_PATIENCE_MS = 60_000;

export function resizePods(observed: Observed): Step | undefined {
  const { statefulSet } = observed;
  const { resources = {}, resizableRevisions = [], updateRevision: revision = '' } = statefulSet ?? {};
  const { memory } = resources.limits ?? {};
  if (statefulSet?.current !== true || memory === undefined) return undefined;
  const outdated = observed.pods.filter((pod) => pod.revision !== revision && pod.ready && !pod.deleting);
  const resized = outdated.filter(
    (pod) =>
      pod.resources?.limit === bytesOf(memory) &&
      asksFor(pod, resources) &&
      resizableRevisions.includes(pod.revision),
  );
  if (resized.length > 0) {
    const message = `the memory limit of ${namesOf(resized)} is ${memory} now, without a restart`;
    return {
      reason: 'ResizingPods',
      message,
      actions: resized.map(({ name, uid }) => ({ kind: 'labelRevision', pod: { name, uid }, revision })),
      event: { type: 'Normal', reason: 'PodsResized', message },
    };
  }
  const growing = outdated.filter(
    (pod) => needsResize(pod, observed) && resizeObstacle(pod, observed) === undefined,
  );
  if (growing.length === 0) return undefined;
  return {
    reason: 'ResizingPods',
    message: `setting the memory limit of ${namesOf(growing)} to ${memory}`,
    actions: growing
      .filter((pod) => !asksFor(pod, resources))
      .map(({ name, uid }): Action => ({ kind: 'resizePod', pod: { name, uid }, resources })),
  };
}

/** Why a pod with less memory than the template does not get more while it runs. */
export function resizeObstacle(pod: ObservedPod, observed: Observed): string | undefined {
  const { statefulSet, status, watchedSinceMs = 0, nowMs } = observed;
  const { resources = {} } = statefulSet ?? {};
  if (!needsResize(pod, observed)) return undefined;
  const updated = status.conditions.find(({ type }) => type === 'MembersUpdated');
  const isOverdue =
    updated?.status === 'False' &&
    updated.observedGeneration === observed.generation &&
    nowMs - Math.max(updated.sinceMs, watchedSinceMs) >= RESIZE_PATIENCE_MS;
  return (
    refusalOfChange(observed, { uid: pod.uid, field: 'resources', value: resources }) ??
    (asksFor(pod, resources) ? pod.resources?.obstacle : undefined) ??
    (isOverdue ? `the limit has not changed within ${RESIZE_PATIENCE_MS / 1_000} s` : undefined)
  );
}

/** A pod that has the right limit may still ask for a higher one, which the user has withdrawn. */
function needsResize(pod: ObservedPod, { statefulSet }: Observed): boolean {
  const { resources = {}, resizableRevisions = [] } = statefulSet ?? {};
  if (pod.resources === undefined || resources.limits?.memory === undefined) return false;
  return (
    pod.resources.limit < bytesOf(resources.limits.memory) ||
    (resizableRevisions.includes(pod.revision) && !asksFor(pod, resources))
  );
}

/** The pod may have further amounts, such as the defaults of a LimitRange. */
function asksFor({ resources: own }: ObservedPod, wanted: Resources): boolean {
  return (['requests', 'limits'] as const).every((kind) => {
    const amounts: Readonly<Record<string, string>> = own?.asked[kind] ?? {};
    return Object.entries(wanted[kind] ?? {}).every(
      ([name, amount]) => parseQuantity(amounts[name] ?? '') === parseQuantity(amount),
    );
  });
}

function namesOf(pods: readonly ObservedPod[]): string {
  return pods.map(({ name }) => name).join(', ');
}
