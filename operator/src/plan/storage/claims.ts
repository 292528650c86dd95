/** Compares each claim with the wanted storage, and changes in place what Kubernetes can change. */
import type { RequestedStorage } from '../../resource/spec/storage.ts';
import type { StorageStatus } from '../../resource/status/storage.ts';
import type { Action } from '../decision.ts';
import { type Observed, type ObservedVolume, refusalOfChange } from '../observed.ts';
import { isLess, sizeOf, type WantedStorage } from './wanted-storage.ts';

/**
 * The refusals of the API server that a new claim avoids: the class does not allow expansion, or the request
 * cannot be lowered after a failed expansion. A new claim would not help against a ResourceQuota.
 */
const NOT_EXPANDABLE = /only dynamically provisioned pvc can be resized|can not be less than/;

export interface Storage extends WantedStorage {
  /** The next `status.storage`. */
  readonly status: StorageStatus;
  /** Whether the resource has that status already. */
  readonly isRecorded: boolean;
}

/**
 * Returns the claims that an edit has outdated. Other claims may differ from the spec for good, because a user
 * has created or enlarged them, or because an admission policy has changed them.
 */
export function editedClaims(
  { status, statefulSet, volumes }: Observed,
  wanted: WantedStorage,
): Pick<StorageStatus, 'otherClassClaims' | 'otherSizeClaims'> {
  const { size, storageClassName } = wanted.claim;
  // The StatefulSet creates claims from its old template until it is replaced.
  const earlier = [status.storage, statefulSet?.claimTemplate?.asked].filter((each) => each !== undefined);
  const select = (
    differs: (claim: ObservedVolume) => boolean,
    isEdit: (before: RequestedStorage) => boolean,
    last: readonly string[] = [],
  ): string[] =>
    volumes
      .filter((claim) => (earlier.some(isEdit) || last.includes(claim.uid)) && differs(claim))
      .map(({ uid }) => uid);
  const last = status.storage;
  const otherClassClaims = select(
    // The name of the default class is unknown, so removing the field moves nothing.
    ({ requested }) => storageClassName !== undefined && requested.storageClassName !== storageClassName,
    (before) => before.storageClassName !== storageClassName,
    last?.otherClassClaims,
  );
  const otherSizeClaims = [
    ...select(
      (claim) => isTooLarge(claim, wanted),
      (before) => isLess(size, before.size),
      last?.otherSizeClaims,
    ),
    ...select(
      (claim) => isTooSmall(claim, wanted),
      (before) => isLess(before.size, size),
      last?.otherSizeClaims,
    ),
    // A new resource may ask for more than the claims that its predecessor has left.
    ...volumes
      .filter((claim) => last === undefined && claim.generated === true && isTooSmall(claim, wanted))
      .map(({ uid }) => uid),
  ];
  return {
    ...(otherClassClaims.length > 0 && { otherClassClaims }),
    ...(otherSizeClaims.length > 0 && { otherSizeClaims: [...new Set(otherSizeClaims)] }),
  };
}

/** A request that the storage will never fulfill does not count. */
function isTooLarge(volume: ObservedVolume, { claim }: WantedStorage): boolean {
  return isLess(claim.size, volume.infeasibility === undefined ? volume.requested.size : sizeOf(volume));
}

export function isTooSmall({ capacity }: ObservedVolume, { claim }: WantedStorage): boolean {
  return capacity !== undefined && isLess(capacity, claim.size);
}

export function growthRefusal(
  { uid }: ObservedVolume,
  { claim }: WantedStorage,
  observed: Observed,
): string | undefined {
  return refusalOfChange(observed, { uid, field: 'size', value: claim.size });
}

/** Whether the storage has declared the expansion to the wanted size infeasible. */
export function isInfeasible(volume: ObservedVolume, storage: WantedStorage): boolean {
  return (
    volume.infeasibility !== undefined &&
    isTooSmall(volume, storage) &&
    !isLess(storage.claim.size, volume.requested.size) &&
    !isLess(volume.requested.size, storage.claim.size)
  );
}

export function infeasibleText({ requested, infeasibility }: ObservedVolume): string {
  return `cannot grow to ${requested.size}, because the storage has declared that infeasible (${infeasibility})`;
}

/** Returns why the claim must be replaced, as the text that follows its name. */
export function whyOutdated(
  volume: ObservedVolume,
  storage: Storage,
  observed: Observed,
): string | undefined {
  const { uid, bound, requested } = volume;
  const { size, storageClassName } = storage.claim;
  if (!bound) return undefined;
  if (storage.status.otherClassClaims?.includes(uid) === true)
    return `has the StorageClass "${requested.storageClassName ?? ''}" instead of "${storageClassName}"`;
  if (storage.status.otherSizeClaims?.includes(uid) !== true) return undefined;
  if (isTooLarge(volume, storage)) return `has ${requested.size} instead of ${size}`;
  if (isInfeasible(volume, storage)) return infeasibleText(volume);
  return isTooSmall(volume, storage) && NOT_EXPANDABLE.test(growthRefusal(volume, storage, observed) ?? '')
    ? `has ${volume.capacity} instead of ${size}, and cannot be expanded`
    : undefined;
}

/** The claims of the first `count` pods that must be replaced. */
export function outdatedClaims(
  observed: Observed,
  storage: Storage,
  count = observed.spec.replicas,
): ObservedVolume[] {
  return observed.volumes.filter(
    (volume) => volume.ordinal < count && whyOutdated(volume, storage, observed) !== undefined,
  );
}

/** Whether the operator has yet to ask the API server for the wanted size. */
export function awaitsGrowth(volume: ObservedVolume, storage: WantedStorage, observed: Observed): boolean {
  const { requested, infeasibility } = volume;
  const { size } = storage.claim;
  // After an infeasible expansion, a lower request may succeed.
  const differs =
    isLess(requested.size, size) || (infeasibility !== undefined && isLess(size, requested.size));
  return isTooSmall(volume, storage) && differs && growthRefusal(volume, storage, observed) === undefined;
}

/** Only a bound claim can change. */
export function changeClaims(observed: Observed, storage: Storage): Action[] {
  const { size, volumeAttributesClassName: attributes } = storage.claim;
  return observed.volumes.flatMap((volume): Action[] => {
    const { name, uid, bound, deleting, requested } = volume;
    if (!bound || deleting || whyOutdated(volume, storage, observed) !== undefined) return [];
    const action = { kind: 'changeClaim', claim: { name, uid } } as const;
    if (awaitsGrowth(volume, storage, observed)) return [{ ...action, field: 'size', value: size }];
    if (attributes === undefined || attributes === requested.volumeAttributesClassName) return [];
    const change = { field: 'volumeAttributesClassName', value: attributes } as const;
    return refusalOfChange(observed, { uid, ...change }) === undefined ? [{ ...action, ...change }] : [];
  });
}
