/**
 * The safe quota is the data size that the member with the least memory can hold. The leader proposes it
 * (`replica/writes/safe-quota-choice.ts`). It is stored as a setting, so it is part of the digest, of
 * snapshots and of backups.
 */
import type { ClusterState } from './cluster-state.ts';
import { LIMIT_PREFIX } from './definitions.ts';

/** This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}safe-quota`;

export interface SafeQuota {
  readonly bytes: number;
  /** False in a cluster that already used or planned to use more when it was upgraded. */
  readonly isEnforced: boolean;
}

/** Returns the arguments of the internal command that sets it. */
export function encodeSafeQuota({ bytes, isEnforced }: SafeQuota): string[] {
  return [String(bytes), isEnforced ? '1' : '0'];
}

export function setSafeQuota({ definitions }: ClusterState, args: readonly string[]): void {
  definitions.set('setting', SETTING, args.join(' '));
}

/** Every write asks for the quota, so the text is parsed only when it has changed. */
let parsed: { readonly text: string; readonly quota: SafeQuota } | undefined;

/** Returns undefined until the log has set one. */
export function loggedSafeQuota({ definitions }: ClusterState): SafeQuota | undefined {
  const text = definitions.get('setting', SETTING);
  if (text === undefined) return undefined;
  if (parsed?.text !== text) {
    const [bytes, isEnforced] = text.split(' ');
    parsed = { text, quota: { bytes: Number(bytes), isEnforced: isEnforced === '1' } };
  }
  return parsed.quota;
}

/** Returns the lower of the configured quota and an enforced safe quota, or 0 if there is neither. */
export function effectiveQuotaBytes(state: ClusterState): number {
  const configuredBytes = state.growth.quotaBytes;
  const safe = loggedSafeQuota(state);
  if (safe?.isEnforced !== true) return configuredBytes;
  return configuredBytes === 0 ? safe.bytes : Math.min(configuredBytes, safe.bytes);
}
