/**
 * Decides whether the safe quota is enforced. An upgrade must not make a working cluster refuse writes. So a
 * cluster that has data when it first gets a safe quota is exempt, unless the quota is well above that data
 * and not below the configured quota.
 *
 * An exemption ends only through an act of the operator: more memory, or a configured quota that is safe. It
 * does not end when the data shrinks, because data that is small at night may be large again by day. Once
 * enforced, the quota stays enforced.
 */
import type { SafeQuota } from '../../kv/state/safe-quota.ts';

/** Data that can double below the quota is not about to reach it in the ordinary course of a day. */
const USED_SHARE_MAX = 1 / 2;

export interface DataUse {
  /** True if no key has ever been written. */
  readonly isNew: boolean;
  readonly usedBytes: number;
  /** The quota of `--data-quota`, or 0 if there is none. */
  readonly configuredBytes: number;
}

/** `bytes` is the data size that the smallest member can hold. */
export function chooseSafeQuota(bytes: number, current: SafeQuota | undefined, data: DataUse): SafeQuota {
  if (data.isNew || current?.isEnforced === true) return { bytes, isEnforced: true };
  if (data.configuredBytes !== 0) return { bytes, isEnforced: data.configuredBytes <= bytes };
  const hasMoreMemory = bytes > (current?.bytes ?? 0);
  return { bytes, isEnforced: hasMoreMemory && data.usedBytes <= bytes * USED_SHARE_MAX };
}
