import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DURING_FIRST_BACKUP } from './testing/example-metrics.ts';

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
