/** The mandatory figures of a status, for tests whose replicas have nothing to report. */
import type { ReplicaStatus } from '../replica-status.ts';

export const EMPTY_FIGURES = {
  databases: [],
  search: { defaultDialect: 1, count: 0, indexes: [] },
  dataQuotaBytes: 0,
  usage: {
    dataBytes: 0,
    safeQuotaBytes: 0,
    configuredQuotaBytes: 0,
    budgetEnforced: true,
    memoryBytes: 0,
    memoryLimitBytes: 0,
    diskUsedBytes: 0,
    diskTotalBytes: 0,
  },
  slowedGateways: [],
  logReaders: [],
  quarantined: false,
  differences: [],
} satisfies Partial<ReplicaStatus>;
