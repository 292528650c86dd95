import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { metricsTable } from '../../src/observe/metrics-table.ts';
import { metricsOf } from './metrics.ts';

const DURING_FIRST_BACKUP = metricsOf(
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

test('the series that alerts need exist before the first backup is done', async () => {
  const text = await DURING_FIRST_BACKUP.metrics();
  for (const sample of [
    'backup_progress_ratio 0.75',
    'next_backup_timestamp_seconds 60',
    'restorable_to_timestamp_seconds 0',
    'failures_total{task="log"} 0',
  ]) {
    assert.ok(text.includes(`\npaxoskv_archive_${sample}\n`), sample);
  }
});

test('docs/reference/metrics.md lists every metric of the archiver', () => {
  const file = path.join(import.meta.dirname, '../../../docs/reference/metrics.md');
  const [page, table] = [readFileSync(file, 'utf8'), metricsTable(DURING_FIRST_BACKUP, () => true)];
  if (process.env['RECORD'] === '1')
    writeFileSync(file, page.replace(/(?<=table: archiver -->\n).*?(?=<!--)/s, `${table}\n`));
  else assert.ok(page.includes(`${table}\n<!--`), 'stale: RECORD=1 npm test -- archive/metrics');
});
