/**
 * Introduces the serving label to a cluster of an earlier release without restarting its pods.
 *
 * The label changes the revision of the pod template, which would make every pod outdated. An annotation of
 * the StatefulSet therefore records the revision and a digest of the template as it was without the label.
 * Pods of that revision are up to date for as long as the rest of the template stays the same. An earlier
 * operator restores that very revision, so a rollback does not restart them either.
 */
import { createHash } from 'node:crypto';
import type { ServingLabelUse } from '../desired/desired-state-input.ts';
import { SERVING_LABEL } from '../desired/labels.ts';
import { UNLABELLED_REVISION_ANNOTATION } from '../desired/stateful-set.ts';
import { canonicalJson } from '../kube/canonical-json.ts';
import type { ObservedPod } from '../plan/observed.ts';
import type { LooseObject } from './cluster-objects.ts';

interface StatefulSetFields {
  readonly spec?: {
    readonly template?: { readonly metadata?: { readonly labels?: Readonly<Record<string, string>> } };
  };
  readonly status?: { readonly observedGeneration?: number; readonly updateRevision?: string };
}

export function servingLabelUse(
  statefulSet: LooseObject | undefined,
  pods: readonly ObservedPod[],
): ServingLabelUse {
  const isOnPods = pods.every(({ deleting, labelledServing }) => deleting || labelledServing !== undefined);
  if (statefulSet === undefined) return { inTemplate: true, inSelectors: isOnPods };
  const { spec, status = {} } = statefulSet as StatefulSetFields;
  const { annotations, generation = 0 } = statefulSet.metadata;
  if (spec?.template?.metadata?.labels?.[SERVING_LABEL] !== undefined) {
    const unlabelledRevision = annotations?.[UNLABELLED_REVISION_ANNOTATION];
    return { inTemplate: true, inSelectors: isOnPods, unlabelledRevision };
  }
  // The revision of the template is unknown until the StatefulSet's controller has observed it.
  if (status.updateRevision === undefined || (status.observedGeneration ?? 0) < generation)
    return { inTemplate: false, inSelectors: false };
  const unlabelledRevision = `${status.updateRevision}/${digestWithoutLabel(statefulSet)}`;
  return { inTemplate: true, inSelectors: false, unlabelledRevision };
}

/** Returns the StatefulSet's newest revision if it differs from `revision` only by the label. */
export function effectiveRevision(revision: string, statefulSet: LooseObject | undefined): string {
  const recorded = statefulSet?.metadata.annotations?.[UNLABELLED_REVISION_ANNOTATION];
  if (statefulSet === undefined || recorded?.startsWith(`${revision}/`) !== true) return revision;
  if (recorded !== `${revision}/${digestWithoutLabel(statefulSet)}`) return revision;
  return (statefulSet as StatefulSetFields).status?.updateRevision ?? revision;
}

function digestWithoutLabel(statefulSet: LooseObject): string {
  const { template = {} } = (statefulSet as StatefulSetFields).spec ?? {};
  const { [SERVING_LABEL]: _, ...labels } = template.metadata?.labels ?? {};
  // Only some versions of Kubernetes add an empty `creationTimestamp` to the template.
  const metadata = { ...template.metadata, labels, creationTimestamp: null };
  return createHash('sha256')
    .update(canonicalJson({ ...template, metadata }))
    .digest('hex');
}
