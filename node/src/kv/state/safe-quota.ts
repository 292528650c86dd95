/**
 * The safe quota is the data size that the member with the least memory can hold. The leader proposes it
 * (`replica/members/memory-agreement.ts`). It is stored as a setting, so it is part of the digest, of
 * snapshots and of backups.
 */
import type { ClusterState } from './cluster-state.ts';
import { LIMIT_PREFIX, settingsReader } from './definitions.ts';
import { evictionSettingsOf } from './eviction-settings.ts';

/** This name is written in snapshots, so it must never change. */
const SETTING = `${LIMIT_PREFIX}safe-quota`;

export interface SafeQuota {
  readonly bytes: number;
  /** False in an upgraded cluster, until its operator asks for it. */
  readonly isEnforced: boolean;
}

/** Returns the arguments of the internal command that sets it. */
export function encodeSafeQuota({ bytes, isEnforced }: SafeQuota): string[] {
  return [String(bytes), isEnforced ? '1' : '0'];
}

export function setSafeQuota({ definitions }: ClusterState, args: readonly string[]): void {
  definitions.set('setting', SETTING, args.join(' '));
}

const readSafeQuota = settingsReader((texts): SafeQuota | undefined => {
  const [bytes, isEnforced] = texts.get(SETTING)?.split(' ') ?? [];
  return bytes === undefined ? undefined : { bytes: Number(bytes), isEnforced: isEnforced === '1' };
});

/** Returns undefined until the log has set one. */
export function loggedSafeQuota({ definitions }: ClusterState): SafeQuota | undefined {
  return readSafeQuota(definitions);
}

/** Returns infinity unless a safe quota is enforced. */
export function enforcedSafeBytes(state: ClusterState): number {
  const safe = loggedSafeQuota(state);
  return safe?.isEnforced === true ? safe.bytes : Infinity;
}

/** Whether the cluster allows the data and the scripts that release 0.2.0 did, whatever its memory is. */
export function isExemptFromBudget(state: ClusterState): boolean {
  return state.rules.fixedMemoryBudgetBytes !== undefined || loggedSafeQuota(state)?.isEnforced === false;
}

/** Returns the setting `maxmemory`, or else the leader's `--data-quota`. 0 means no quota. */
export function configuredQuotaBytes(state: ClusterState): number {
  return evictionSettingsOf(state.definitions).quotaBytes ?? state.growth.quotaBytes;
}

/** Returns the lower of the configured quota and an enforced safe quota, or 0 if there is neither. */
export function effectiveQuotaBytes(state: ClusterState): number {
  const configuredBytes = configuredQuotaBytes(state);
  const safe = loggedSafeQuota(state);
  if (safe?.isEnforced !== true) return configuredBytes;
  return configuredBytes === 0 ? safe.bytes : Math.min(configuredBytes, safe.bytes);
}
