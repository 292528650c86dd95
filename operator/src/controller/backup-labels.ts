/**
 * Keeps the pods of a DaemonSet and the ReplicaSets of a Deployment out of backups, if their template lacks
 * the label. The operator watches neither, but each new one changes the status of its owner.
 */
import { isBackedUp, NOT_BACKED_UP } from '../desired/backup-exclusion.ts';
import { DAEMON_SET, POD, REPLICA_SET } from '../kube/builtin-kinds.ts';
import type { KubeApi } from '../kube/kube-api.ts';
import type { Labels } from '../kube/labels.ts';
import type { LooseObject } from './cluster-objects.ts';
import { patchMetadata } from './retained-objects.ts';

/** More would hold up the reconcile. */
const LABELLED_MAX = 25;

interface WorkloadSpec {
  readonly selector: { readonly matchLabels: Labels };
  readonly template: { readonly metadata?: { readonly labels?: Labels } };
}

/** Returns whether nothing is left to label. */
export async function labelDependents(api: KubeApi, workload: LooseObject): Promise<boolean> {
  const { selector, template } = workload['spec'] as WorkloadSpec;
  if (!isBackedUp(template.metadata)) return true;
  const kind = workload.kind === DAEMON_SET.kind ? POD : REPLICA_SET;
  const { items } = await api.list(kind, {
    namespace: workload.metadata.namespace,
    labels: selector.matchLabels,
  });
  const unlabelled = items.filter(({ metadata }) => isBackedUp(metadata));
  for (const live of unlabelled.slice(0, LABELLED_MAX))
    await patchMetadata(api, kind, live, { labels: NOT_BACKED_UP });
  return unlabelled.length <= LABELLED_MAX;
}
