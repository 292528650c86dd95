/** Reports the size of the data and the limits on its growth. */
import { configuredQuotaBytes, effectiveQuotaBytes, loggedSafeQuota } from '../../kv/state/safe-quota.ts';
import type { Store } from '../../kv/store.ts';
import type { DataStatus } from '../replica-api.ts';

export function dataStatus({ state, quota }: Store): DataStatus {
  return {
    bytes: quota.usedBytes,
    quotaBytes: effectiveQuotaBytes(state),
    configuredQuotaBytes: configuredQuotaBytes(state),
    safeQuotaBytes: loggedSafeQuota(state)?.bytes ?? 0,
    diskFull: state.growth.diskFull,
  };
}
