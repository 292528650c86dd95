/** The limits that eviction keeps the data under, and the databases that have to make room for each. */
import type { Databases, NumberedDatabase } from '../database/databases.ts';
import { evictableKeys } from '../database/evictable-keys.ts';
import type { Quota } from '../database/quota.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { type EvictionPolicy, evictionPolicyOf, evictionSettingsOf } from '../state/eviction-settings.ts';
import { configuredQuotaBytes } from '../state/safe-quota.ts';

export interface EvictionScope {
  readonly state: ClusterState;
  readonly databases: Databases;
  readonly quota: Quota;
}

/** The quota of one database, or that of the whole store. */
export interface EvictionLimit {
  readonly bytes: number;
  readonly database: NumberedDatabase | undefined;
}

/** Databases that have the same policy and keys that it may evict. Their keys compete with each other. */
export interface EvictionGroup {
  readonly policy: EvictionPolicy;
  readonly databases: NumberedDatabase[];
}

/**
 * Eviction starts at this share of the capacity. The remainder absorbs writes while a large excess is being
 * evicted, or while the leader's candidates are in flight.
 */
const SAFE_QUOTA_SHARE = 0.95;

const NO_LIMITS: readonly EvictionLimit[] = [];

/**
 * Returns the limits that the data may exceed after growing by `growthBytes`, omitting those with no
 * evictable keys. `excessBytes` computes how much to evict for each. Database quotas come first, because
 * evicting for them also frees room in the whole store.
 */
export function reachedLimits(store: EvictionScope, growthBytes = 0): readonly EvictionLimit[] {
  const { state, quota } = store;
  if (!evictionSettingsOf(state.definitions).mayEvict) return NO_LIMITS;
  const limits = reachedDatabaseQuotas(store, growthBytes);
  const bytes = Math.min(configuredQuotaBytes(state) || Infinity, quota.cacheLimitBytes(SAFE_QUOTA_SHARE));
  if (quota.usedBytes + state.uploads.receivedBytes() + growthBytes > bytes && quota.canEvict)
    limits.push({ bytes, database: undefined });
  return limits;
}

function reachedDatabaseQuotas({ state, databases }: EvictionScope, growthBytes: number): EvictionLimit[] {
  const limits: EvictionLimit[] = [];
  for (const [index, bytes] of evictionSettingsOf(state.definitions).databaseQuotas) {
    const database = databases.find(index);
    if (database === undefined || database.storage.usedBytes + growthBytes <= bytes) continue;
    if (evictableKeys(state.definitions, database.storage) > 0) limits.push({ bytes, database });
  }
  return limits;
}

/**
 * Returns how much must be evicted for a limit, which is negative while there is room.
 *
 * The excess of the whole store excludes what databases must still evict for their own quotas, so that other
 * databases do not lose keys for it. It includes the pieces of a large request as they arrive, so that room
 * is made gradually before the request runs. A request that would not fit even after eviction is not counted.
 */
export function excessBytes(store: EvictionScope, { bytes, database }: EvictionLimit): number {
  if (database !== undefined) return database.storage.usedBytes - bytes;
  const { state, quota } = store;
  const owedBytes = reachedDatabaseQuotas(store, 0).reduce((sum, own) => sum + excessBytes(store, own), 0);
  const uploadedBytes = state.uploads.size === 0 ? 0 : state.uploads.receivedBytes(bytes - quota.keptBytes);
  return quota.usedBytes - owedBytes + uploadedBytes - bytes;
}

/** Whether the data is larger than the smallest member can hold. Eviction must not be put off then. */
export function isOverSafeQuota({ quota }: EvictionScope): boolean {
  return quota.usedBytes > quota.capacityBytes;
}

export function groupsUnder({ state, databases }: EvictionScope, limit: EvictionLimit): EvictionGroup[] {
  const groups: EvictionGroup[] = [];
  for (const database of limit.database === undefined ? databases.all : [limit.database]) {
    if (evictableKeys(state.definitions, database.storage) === 0) continue;
    const policy = evictionPolicyOf(state.definitions, database.storage.index);
    const group = groups.find((each) => each.policy === policy);
    if (group === undefined) groups.push({ policy, databases: [database] });
    else group.databases.push(database);
  }
  return groups;
}

export function usedBytesOf({ databases }: EvictionGroup): number {
  return databases.reduce((sum, { storage }) => sum + storage.usedBytes, 0);
}

/** Estimates how many keys of the group hold that many bytes. The result is at least 1. */
export function keysFor(group: EvictionGroup, bytes: number): number {
  const keys = group.databases.reduce((sum, { storage }) => sum + storage.records.size, 0);
  return Math.max(1, Math.ceil((bytes * keys) / usedBytesOf(group)));
}
