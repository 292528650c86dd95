/**
 * Makes new claims request the wanted storage. The claim template of a StatefulSet cannot change, so the
 * operator replaces the StatefulSet, which leaves its pods running. It then replaces each claim that still
 * waits for a volume.
 */
import { kubectlCommand } from '../../resource/kubectl-command.ts';
import { bytesOf } from '../../resource/quantity.ts';
import type { RequestedStorage, TemplateStorage } from '../../resource/spec/storage.ts';
import type { Step } from '../decision.ts';
import type { Observed, ObservedStatefulSet, ObservedVolume } from '../observed.ts';
import type { Storage } from './claims.ts';

const REASON = 'CorrectingStorage';

export function isTemplateOutdated(template: TemplateStorage | undefined, wanted: RequestedStorage): boolean {
  return template !== undefined && !isSame(template.asked, wanted);
}

export function updateClaimTemplate(observed: Observed, storage: Storage): Step | undefined {
  const { statefulSet, volumes, pods } = observed;
  const template = statefulSet?.claimTemplate;
  if (statefulSet === undefined || template === undefined) return undefined;
  if (isTemplateOutdated(template, storage.claim)) {
    const { name, uid } = statefulSet;
    const message = `replacing the StatefulSet ${name}, so that new claims request ${storageText(storage.claim)}. Its pods keep running`;
    // The StatefulSet must have given up its claims, and the status must know which of them are outdated.
    if (!statefulSet.current || !storage.isRecorded) return { reason: REASON, message, actions: [] };
    return {
      reason: REASON,
      message,
      actions: [{ kind: 'deleteStatefulSet', statefulSet: { name, uid } }],
      event: { type: 'Normal', reason: 'StatefulSetReplaced', message },
    };
  }
  const claim = volumes.find((volume) => isObsolete(volume, template));
  if (claim === undefined) return undefined;
  const { name, uid, resourceVersion, requested } = claim;
  if (claim.deleting) return { reason: REASON, message: `waiting until ${name} is gone`, actions: [] };
  const pod = pods.find(({ ordinal, running }) => ordinal === claim.ordinal && !running);
  const message = `replacing the claim ${name}, which was never bound to a volume of ${storageText(requested)}`;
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

export function pendingText({ name, pending, requested }: ObservedVolume): string {
  if (pending === undefined) return `${name} is not bound to a volume`;
  return `${name} is waiting for a volume of ${storageText(requested)}. If this persists, check with "${kubectlCommand({}, 'get', 'storageclass')}" that the class exists, and read the events of the claim`;
}

export function storageText({ size, storageClassName, volumeAttributesClassName }: RequestedStorage): string {
  const source =
    storageClassName === undefined ? 'the default StorageClass' : `the StorageClass "${storageClassName}"`;
  const attributes =
    volumeAttributesClassName === undefined
      ? ''
      : ` with the VolumeAttributesClass "${volumeAttributesClassName}"`;
  return `${size} from ${source}${attributes}`;
}

/**
 * Only a claim that is older than the template can be obsolete. A newer claim may also differ from the
 * template, but only because Kubernetes has filled in the default class.
 */
function isObsolete(
  { pending, requested, clusterId }: ObservedVolume,
  template: NonNullable<ObservedStatefulSet['claimTemplate']>,
): boolean {
  if (pending?.replaceable !== true || clusterId !== undefined) return false;
  return pending.createdMs < template.createdMs && !isSame(requested, template);
}

function isSame(left: RequestedStorage, right: RequestedStorage): boolean {
  return (
    bytesOf(left.size) === bytesOf(right.size) &&
    left.storageClassName === right.storageClassName &&
    left.volumeAttributesClassName === right.volumeAttributesClassName
  );
}
