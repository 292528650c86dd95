/**
 * Keeps the pods whose volumes Velero is still filling. Their successors would not wait for Velero, and would
 * start with some of the files. The hold applies to the result of every rule, so no rule needs to know of it.
 */
import type { Action, Step } from './decision.ts';
import { type Observed, ordinalOf } from './observed.ts';

/** These stop a pod or take its volume, at once or in a later step. */
const DISRUPTIVE: ReadonlySet<Action['kind']> = new Set([
  'deletePod',
  'deleteClaim',
  'deletePendingClaim',
  'recordRecovery',
  'recordReplacement',
]);

/** The other pods are kept too, because the cluster already lacks those that wait. */
export function isHeldByVelero({ podsAwaitingVelero = [] }: Observed, { kind }: Action): boolean {
  return podsAwaitingVelero.length > 0 && DISRUPTIVE.has(kind);
}

export function withVeleroHold(observed: Observed, step: Step | undefined): Step | undefined {
  if (step?.actions.some((action) => isHeldByVelero(observed, action)) !== true) return step;
  const pods = observed.podsAwaitingVelero?.join(', ');
  return {
    reason: 'WaitingForVelero',
    message: `no pod is restarted or replaced until Velero has restored the volumes of ${pods}. If that restore has failed, delete these pods and their claims, and restore them again`,
    actions: [],
  };
}

/** A StatefulSet with fewer pods would delete one that waits. */
export function podCountForVelero({ name, podsAwaitingVelero = [] }: Observed): number {
  return Math.max(0, ...podsAwaitingVelero.map((pod) => (ordinalOf(name, pod) ?? -1) + 1));
}
