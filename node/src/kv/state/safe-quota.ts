/**
 * The safe quota is the data size that the member with the least memory can hold in memory, and the volume
 * quota is the one that the smallest volume can hold. The leader proposes both
 * (`replica/members/memory-agreement.ts`). They are stored as a setting, so they are part of the digest, of
 * snapshots and of backups. `Quota.capacityBytes` combines them.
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
  /** It is 0 before cluster version 8. */
  readonly volumeBytes: number;
  /**
   * The most that the connections and subscriptions of a member take beyond their own share. It is 0 before
   * cluster version 8.
   */
  readonly clientBytes: number;
}

/** Returns the arguments of the internal command that sets it. */
export function encodeSafeQuota({ bytes, isEnforced, volumeBytes, clientBytes }: SafeQuota): string[] {
  const later = volumeBytes + clientBytes === 0 ? [] : [volumeBytes, clientBytes];
  return [bytes, Number(isEnforced), ...later].map(String);
}

export function setSafeQuota({ definitions }: ClusterState, args: readonly string[]): void {
  definitions.set('setting', SETTING, args.join(' '));
}

const readSafeQuota = settingsReader((texts): SafeQuota | undefined => {
  const [bytes, isEnforced, volumeBytes = 0, clientBytes = 0] = texts.get(SETTING)?.split(' ') ?? [];
  if (bytes === undefined) return undefined;
  return {
    bytes: Number(bytes),
    isEnforced: isEnforced === '1',
    volumeBytes: Number(volumeBytes),
    clientBytes: Number(clientBytes),
  };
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
