import { metricsOf } from '../metrics.ts';

/** The metrics of an archiver that is taking its first backup. */
export const DURING_FIRST_BACKUP = metricsOf(
  {
    destination: '/archive',
    cluster: 'c1'.repeat(16),
    otherClusters: [],
    backups: [],
    running: { phase: 'verifying', startedAt: '1970-01-01T00:01:01.000Z', bytes: 50, totalBytes: 100 },
    nextBackupAt: '1970-01-01T00:01:00.000Z',
    log: null,
    windows: [],
    errors: { backup: null, log: null, retention: null },
  },
  { logBytes: 0, gaps: 0, failures: { backup: 0, log: 0, retention: 0 } },
);
