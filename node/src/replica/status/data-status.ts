/** Reports the size of the data and the limits on its growth. */
import { LiveImports } from '../../kv/execution/live-imports.ts';
import { entriesIn } from '../../kv/database/index-memory.ts';
import { keptReplyBytesMax } from '../../kv/state/gateway-limits.ts';
import { managedSettingsOf } from '../../kv/state/managed-settings.ts';
import { DIALECT_SETTING } from '../../kv/limits.ts';
import { settingOf } from '../../kv/state/settings.ts';
import { configuredQuotaBytes, isExemptFromBudget, loggedSafeQuota } from '../../kv/state/safe-quota.ts';
import { NOTHING_COLD } from '../../kv/heap/cold/cold-tier.ts';
import type { Store } from '../../kv/store.ts';
import type { DatabaseStatus, DataStatus, GatewayStatus, ReplicaStatus } from '../replica-api.ts';

export function dataStatus({ state, quota, databases, reclaimer, mover }: Store): DataStatus {
  return {
    bytes: quota.usedBytes,
    evictableBytes: quota.evictableBytes,
    stateBytes: {
      waits: state.waits.bytes + state.deliveries.bytes,
      sessions: state.sessions.bytes,
      uploads: state.uploads.receivedBytes(),
      cursors: entriesIn(databases.cursorBytes),
    },
    quotaBytes: quota.bytes,
    configuredQuotaBytes: configuredQuotaBytes(state),
    safeQuotaBytes: loggedSafeQuota(state)?.bytes ?? 0,
    volumeQuotaBytes: isExemptFromBudget(state) ? 0 : (loggedSafeQuota(state)?.volumeBytes ?? 0),
    neededBytes: quota.neededBytes,
    residentBytes: reclaimer.takenBytes,
    cold: { ...(mover?.tier.figures ?? NOTHING_COLD) },
    isBudgetEnforced: !isExemptFromBudget(state),
    libraries: state.definitions.all('library').size,
    searchDialect: Number(settingOf(state.definitions, DIALECT_SETTING)),
    managedSettings: managedSettingsOf(state.definitions),
    diskFull: state.growth.diskFull,
    importedDatabases: LiveImports.of(databases)?.databases,
  };
}

export function gatewayStatus({ state: { gateways }, account }: Store): GatewayStatus {
  return {
    count: gateways.size,
    sessions: gateways.sessionCount,
    sessionsBytes: gateways.sessionsBytes,
    keptBytes: gateways.keptBytes,
    replyBytesMax: keptReplyBytesMax(account),
  };
}

export function keyCounts(
  store: Store,
): Pick<
  ReplicaStatus,
  | 'keys'
  | 'keysByType'
  | 'expiringKeys'
  | 'expiredKeys'
  | 'evictedKeys'
  | 'evictedScripts'
  | 'tallies'
  | 'databases'
> {
  const keysByType: Record<string, number> = {};
  const databases: DatabaseStatus[] = [];
  let expiringKeys = 0;
  let expiredKeys = 0;
  for (const { storage } of store.databases.all) {
    const { index, records, usedBytes } = storage;
    for (const [type, keys] of Object.entries(records.sizeByType))
      keysByType[type] = (keysByType[type] ?? 0) + keys;
    expiringKeys += records.expiring;
    expiredKeys += storage.expiredKeys;
    if (records.size === 0) continue;
    databases.push({
      index,
      keys: records.size,
      expiringKeys: records.expiring,
      meanExpiryMs: records.meanExpiryMs,
      bytes: usedBytes,
    });
  }
  const { evictedKeys } = store.evictor;
  const { evictedScripts } = store.scripts;
  return {
    keys: store.databases.size,
    keysByType,
    expiringKeys,
    expiredKeys,
    evictedKeys,
    evictedScripts,
    tallies: store.tallies,
    databases,
  };
}

/** Unlike `DBSIZE`, it does not wait for the end of a split, and omits a range that is given. */
export function countServedKeys({ state: { shard }, databases }: Store): number {
  const records = databases.find(0)?.storage.records;
  if (records === undefined) return 0;
  if (shard === undefined || !(shard.isSplitPending || shard.ownership.isSweeping)) return records.size;
  return records.countBySlot().between(shard.ownership.slots.first, shard.ownership.slots.last);
}
