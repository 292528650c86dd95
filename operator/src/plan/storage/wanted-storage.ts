/**
 * Derives what each claim should request. The size is that of the spec, except that an expansion lasts until
 * an edit lowers `size` or `maxSize`, and that the volumes shrink only to a size that holds the data.
 */
import { quotaOfVolume } from '../../../../node/lib/volume-quota.ts';
import { bytesOf, roundedQuantity } from '../../resource/quantity.ts';
import type { RequestedStorage } from '../../resource/spec/storage.ts';
import type { PlannedEvent, Step } from '../decision.ts';
import type { Observed, ObservedVolume, RecordedStatus } from '../observed.ts';

export const SIZE_BELOW_DATA = 'SizeBelowData';

/** The remaining third must last while the storage expands the volumes, or while the replicas move. */
const EXPANDED_AT_SHARE = 2 / 3;
/** A file system is somewhat smaller than its volume. */
const FITTING_SHARE = 0.9;
/** The smallest volumes have no volume quota, but hold data up to this share of their size. */
const SMALL_VOLUME_SHARE = 1 / 16;
const MIB = 1024 * 1024;

export type StorageEvidence = Pick<Observed, 'spec' | 'status' | 'volumes' | 'reports'>;

export interface WantedStorage {
  readonly claim: RequestedStorage;
  /** The size that an edit asks for, if the data does not fit into it. */
  readonly postponedSize: string | undefined;
  /** The next `status.storage.specSize`. */
  readonly specSize: string;
}

export function wantedStorage(evidence: StorageEvidence): WantedStorage {
  const { maxSize, ...ofSpec } = evidence.spec.storage;
  const present = smallestMemberSize(evidence.volumes);
  const last = evidence.status.storage ?? {
    // A resource that is created over retained or restored volumes has forgotten their expansion.
    size: (maxSize && (present ?? evidence.spec.inheritedSize)) ?? ofSpec.size,
    specSize: ofSpec.size,
  };
  const isLowered = isLess(ofSpec.size, last.specSize);
  const isCapped = maxSize !== undefined && isLess(maxSize, last.size);
  const kept = isCapped ? maxSize : last.size;
  const asked = expanded(isLowered || !isLess(ofSpec.size, kept) ? ofSpec.size : kept, evidence);
  const isTooSmall = present !== undefined && isLess(asked, present) && !holdsData(asked, evidence);
  return {
    claim: { ...ofSpec, size: isTooSmall ? present : asked },
    postponedSize: isTooSmall && (isLowered || isCapped) ? asked : undefined,
    specSize: isTooSmall && isLowered ? last.specSize : ofSpec.size,
  };
}

export function postponeShrinking({ claim, postponedSize }: WantedStorage): Step | undefined {
  if (postponedSize === undefined) return undefined;
  const allowed = roundedQuantity(fittingBytes(postponedSize));
  const message = `spec.storage asks for volumes of ${postponedSize}, which allow ${allowed} of data, but the cluster holds more. The volumes keep their size of ${claim.size} until you raise the size or delete data`;
  const reason = SIZE_BELOW_DATA;
  return { reason, message, actions: [], needsPerson: true, event: { type: 'Warning', reason, message } };
}

export function expansionEvents({ spec, status }: Observed, { storage }: RecordedStatus): PlannedEvent[] {
  const [before, now] = [status.storage?.size, storage?.size];
  if (before === undefined || now === undefined || !isLess(before, now) || !isLess(spec.storage.size, now))
    return [];
  const message = `the size of the volumes rises from ${before} to ${now}, because the data needs the room`;
  return [{ type: 'Normal', reason: 'ExpandingVolumes', message }];
}

export function isLess(size: string, other: string): boolean {
  return bytesOf(size) < bytesOf(other);
}

/** A provisioner may round a request up, and an expansion may never reach it. */
export function sizeOf({ requested: { size }, capacity = size }: ObservedVolume): string {
  return isLess(capacity, size) ? capacity : size;
}

function smallestMemberSize(volumes: readonly ObservedVolume[]): string | undefined {
  const sizes = volumes.filter(({ replicaId, deleting }) => replicaId !== undefined && !deleting).map(sizeOf);
  return sizes.toSorted((left, right) => bytesOf(left) - bytesOf(right))[0];
}

/** Doubles the size as often as the data needs it, up to `maxSize`. */
function expanded(size: string, evidence: StorageEvidence): string {
  const { maxSize } = evidence.spec.storage;
  const usages = memberUsages(evidence);
  if (maxSize === undefined || usages.length === 0) return size;
  const dataBytes = Math.max(...usages.map((usage) => usage.dataBytes));
  const configuredBytes = Math.max(...usages.map((usage) => usage.configuredQuotaBytes)) || Infinity;
  const isTight = (bytes: number): boolean =>
    dataBytes > EXPANDED_AT_SHARE * quotaOfVolume(bytes) &&
    configuredBytes > FITTING_SHARE * quotaOfVolume(bytes);
  let bytes = bytesOf(size);
  while (bytes < bytesOf(maxSize) && isTight(bytes)) bytes *= 2;
  if (bytes === bytesOf(size)) return size;
  // On a shared disk, such as that of a host path, the size of a claim has no effect.
  if (usages.every(({ diskTotalBytes }) => diskTotalBytes >= bytes)) return size;
  const mebibytes = Math.floor(bytes / MIB);
  if (bytes >= bytesOf(maxSize)) return maxSize;
  return mebibytes % 1024 === 0 ? `${mebibytes / 1024}Gi` : `${mebibytes}Mi`;
}

/** False in doubt. */
function holdsData(size: string, evidence: StorageEvidence): boolean {
  const reported = memberUsages(evidence).map(({ dataBytes }) => dataBytes);
  const recorded = evidence.status.usage?.dataBytes ?? Infinity;
  return (reported.length === 0 ? recorded : Math.max(...reported)) <= fittingBytes(size);
}

function fittingBytes(size: string): number {
  return Math.max(FITTING_SHARE * quotaOfVolume(bytesOf(size)), SMALL_VOLUME_SHARE * bytesOf(size));
}

/** A replica that is not ready may have only part of the data. */
function memberUsages({ reports }: StorageEvidence) {
  return [...reports.values()].filter(({ ready }) => ready).map(({ usage }) => usage);
}
