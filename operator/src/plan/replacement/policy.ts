/** Whether and when the operator replaces members without being asked. */
import { REPLACE_AFTER_SECONDS } from '../../resource/spec/replacement.ts';
import { type Observed, podName } from '../observed.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';

/** True for a resource that this release has seen before it had a cluster. Older resources must opt in. */
export function replacesByDefault({ status, volumes }: Observed): boolean {
  return (
    status.replacesByDefault === true ||
    (status.clusterId === undefined &&
      status.bootstrap === undefined &&
      volumes.every(({ clusterId }) => clusterId === undefined))
  );
}

export function isAutomatic(observed: Observed): boolean {
  return observed.spec.replacement?.automatic ?? replacesByDefault(observed);
}

export function delaySeconds({ spec }: Observed): number {
  return spec.replacement?.afterSeconds ?? REPLACE_AFTER_SECONDS;
}

/**
 * Time during which the operator did not watch the cluster does not count, since the state may have changed.
 */
export function hasLasted(sinceMs: number | undefined, observed: Observed): boolean {
  if (sinceMs === undefined) return false;
  return observed.nowMs - Math.max(sinceMs, observed.watchedSinceMs ?? 0) >= delaySeconds(observed) * 1_000;
}

/** Without a provisioner, the successor might never get a volume. */
export function isProvisioned(pod: string, { name, volumes }: Observed): boolean {
  return volumes.some(({ ordinal, provisioned }) => podName(name, ordinal) === pod && provisioned === true);
}

/** Tells the user what to do if the operator will not replace the member in this pod by itself. */
export function manualRemedy(pod: string, observed: Observed): string | undefined {
  if (observed.infrastructure?.forbidden === true) return permissionRemedy(pod, observed);
  if (!isProvisioned(pod, observed))
    return `To replace it, create a volume for its successor, then run "${replaceCommand(pod, observed)}"`;
  if (isAutomatic(observed)) return undefined;
  return `To replace it, run "${replaceCommand(pod, observed)}" or set spec.replacement.automatic to true`;
}

export function replaceCommand(pod: string, observed: Observed): string {
  return kubectlCommand(observed, 'paxoskv', 'replace', observed.name, pod);
}

export function permissionRemedy(pod: string, { documentation }: Observed): string {
  return `The operator cannot replace ${pod} without permission to list Nodes and to get and patch PersistentVolumes. Set the Helm value rbac.replaceMembers to true, or follow ${documentation}/kubernetes/nodes.md#replacing-a-member-by-hand`;
}
