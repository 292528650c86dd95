/**
 * Turns a copy from another namespace into an independent cluster on request. This is a recovery from all its
 * volumes, which gives the cluster and its replicas new ids and contacts no replica of the original.
 */
import { DETACH_COPY_ANNOTATION } from '../../resource/annotations.ts';
import type { Copy } from '../copies.ts';
import type { Step } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { startRecovery } from './recovery.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';

export function detachCopy(observed: Observed, copy: Copy): Step {
  const { name, namespace, status, detachRequest } = observed;
  // The spec is known to be that of a copy only after the status has recorded it.
  if (detachRequest === namespace && status.copyOf !== undefined) {
    return (
      replaceRestoredPods(observed) ??
      startRecovery({
        request: '',
        fromCluster: copy.clusterId,
        toCluster: observed.newClusterId,
        seedPod: copy.holders[0] ?? '',
        survivors: copy.holders,
        done: false,
        startedMs: observed.nowMs,
      })
    );
  }
  const command = kubectlCommand(
    observed,
    'annotate',
    '--overwrite',
    'paxoscluster',
    name,
    `${DETACH_COPY_ANNOTATION}=${namespace}`,
  );
  const message = `this is a copy of the cluster in the namespace ${copy.origin}, so its replicas, gateways and backups do not start. When the restore is complete, and spec.image has release 0.6.0 or later, make it an independent cluster: ${command}`;
  const event = { type: 'Warning', reason: 'RestoredCopy', message } as const;
  return { reason: 'RestoredCopy', message, actions: [], event, needsPerson: true };
}

/**
 * A restored pod has the address of the original in its arguments. If it read the order to detach, it would
 * write that address into the new cluster, whose clients would then be sent to the original.
 */
function replaceRestoredPods({ namespace, pods, statefulSet }: Observed): Step | undefined {
  const reason = 'Recovering';
  // The restored template would create such pods again.
  if (statefulSet?.current !== true)
    return {
      reason,
      message: 'waiting for the StatefulSet to get the addresses of this namespace',
      actions: [],
    };
  const restored = pods.filter(({ announcedNamespace = namespace }) => announcedNamespace !== namespace);
  if (restored.length === 0) return undefined;
  return {
    reason,
    message: `replacing the restored pods, which have the addresses of the original: ${restored.map(({ name }) => name).join(', ')}`,
    actions: restored
      .filter(({ deleting }) => !deleting)
      .map(({ name, uid }) => ({ kind: 'deletePod', pod: { name, uid }, why: 'Recovery', evicts: false })),
  };
}
