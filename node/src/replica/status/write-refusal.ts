/** Tells why this replica would refuse a write that adds data, in the order in which a write is checked. */
import { databaseQuotaBytes } from '../../kv/state/eviction-settings.ts';
import type { Store } from '../../kv/store.ts';
import type { MemoryPressure } from '../../flow/guard/pressure.ts';
import type { WriteRefusal } from '../replica-api.ts';
import type { DiskMonitor } from '../health/disk-monitor.ts';

export function writeRefusal(
  { state, quota, databases }: Store,
  disk: Pick<DiskMonitor, 'blocksCluster' | 'fullMembers'>,
  memory: Pick<MemoryPressure, 'isCritical'>,
  isPrimary: boolean,
): WriteRefusal | undefined {
  if ((isPrimary && state.growth.diskFull) || disk.blocksCluster)
    return { cause: 'disk', members: disk.fullMembers };
  // The limits in the store of a standby are those of its primary.
  if (!isPrimary) return memory.isCritical ? { cause: 'memory' } : undefined;
  if (quota.refusal !== undefined) return { cause: 'quota' };
  if (memory.isCritical) return { cause: 'memory' };
  const full = quota.fullDatabases;
  if (full === undefined) return undefined;
  return {
    cause: 'databaseQuota',
    databases: [...full]
      .toSorted((a, b) => a - b)
      .map((index) => ({
        index,
        bytes: databases.find(index)?.storage.usedBytes ?? 0,
        quotaBytes: databaseQuotaBytes(state.definitions, index),
      })),
  };
}
