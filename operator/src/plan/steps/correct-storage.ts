/**
 * Applies a correction of `spec.storage.storageClassName`. Neither a claim nor the claim template of a
 * StatefulSet can change its class, so the operator replaces the StatefulSet, and then each claim that still
 * waits for a volume. A claim that has a volume is never deleted.
 */
import type { Step } from '../decision.ts';
import type { Observed, ObservedStatefulSet, ObservedVolume, RequestedStorage } from '../observed.ts';

const REASON = 'CorrectingStorage';

export function correctStorage({ spec, statefulSet, volumes, pods }: Observed): Step | undefined {
  const template = statefulSet?.claimTemplate;
  if (statefulSet === undefined || template === undefined) return undefined;
  if ((template.askedClass ?? template.storageClassName ?? '') !== (spec.storageClassName ?? '')) {
    const { name, uid } = statefulSet;
    const message = `replacing the StatefulSet ${name}, so that new claims use ${classText(spec)}`;
    return {
      reason: REASON,
      message,
      actions: [{ kind: 'deleteStatefulSet', statefulSet: { name, uid } }],
      event: { type: 'Normal', reason: 'StatefulSetReplaced', message },
    };
  }
  const claim = volumes.find((volume) => isObsolete(volume, template));
  if (claim?.pending === undefined) return undefined;
  const { name, uid, resourceVersion, pending } = claim;
  if (claim.deleting) return { reason: REASON, message: `waiting until ${name} is gone`, actions: [] };
  const pod = pods.find(({ ordinal, running }) => ordinal === claim.ordinal && !running);
  const message = `replacing the claim ${name}, which was never bound to a volume of ${pending.size} from ${classText(pending)}`;
  return {
    reason: REASON,
    message,
    actions: [
      {
        kind: 'deletePendingClaim',
        claim: { name, uid, resourceVersion },
        pod: pod && { name: pod.name, uid: pod.uid },
      },
    ],
    event: { type: 'Normal', reason: 'PendingClaimReplaced', message },
  };
}

export function classText({ storageClassName }: { readonly storageClassName?: string | undefined }): string {
  return storageClassName === undefined
    ? 'the default StorageClass'
    : `the StorageClass "${storageClassName}"`;
}

/**
 * Only a claim that is older than the template can be obsolete. A newer claim may also differ from the
 * template, but only because Kubernetes has filled in the default class.
 */
function isObsolete(
  { pending, clusterId }: ObservedVolume,
  template: NonNullable<ObservedStatefulSet['claimTemplate']>,
): boolean {
  if (pending?.replaceable !== true || clusterId !== undefined) return false;
  return pending.createdMs < template.createdMs && !isSame(pending, template);
}

function isSame(left: RequestedStorage, right: RequestedStorage): boolean {
  return left.storageClassName === right.storageClassName && left.size === right.size;
}
