import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_FIGURES } from '../../lib/admin-api/testing/empty-figures.ts';
import { capacityNotes } from './capacity-notes.ts';

const MIB = 1024 * 1024;
const USAGE = {
  dataBytes: 12 * MIB,
  safeQuotaBytes: 36 * MIB,
  configuredQuotaBytes: 0,
  budgetEnforced: true,
  memoryBytes: 100 * MIB,
  memoryLimitBytes: 256 * MIB,
  diskUsedBytes: 100 * MIB,
  diskTotalBytes: 1024 * MIB,
};

test('the notes give the data of the first replica, and the fullest memory and disk', () => {
  const second = { ...USAGE, dataBytes: 0, memoryLimitBytes: 512 * MIB, diskUsedBytes: 900 * MIB };
  assert.deepEqual(
    capacityNotes([
      { id: 'a', usage: USAGE, dataQuotaBytes: 36 * MIB },
      { id: 'b', usage: second, dataQuotaBytes: 0 },
    ]),
    [
      'Data: 12.0 MiB of a quota of 36.0 MiB',
      'Memory: 100 MiB of 256 MiB at the fullest replica, a',
      'Disk: 900 MiB of 1.0 GiB at the fullest replica, b',
    ],
  );
  assert.deepEqual(capacityNotes([]), []);
});

test('the notes say when the safe quota is not enforced, and omit a disk of unknown size', () => {
  const usage = { ...USAGE, budgetEnforced: false, diskUsedBytes: 0, diskTotalBytes: 0 };
  assert.deepEqual(capacityNotes([{ id: 'a', usage, dataQuotaBytes: 0 }]), [
    'Data: 12.0 MiB, no quota; the safe quota of 36.0 MiB is not enforced',
    'Memory: 100 MiB of 256 MiB at the fullest replica, a',
  ]);
});

function refusing(cause: 'disk' | 'memory'): string[] {
  return capacityNotes(
    ['A', 'B'].map((id) => ({ ...EMPTY_FIGURES, id, writesRefused: { cause, message: `${id} refuses.` } })),
  ).slice(1);
}

test('a refusal of the whole cluster is noted once, and a lack of memory for each replica', () => {
  assert.match(refusing('disk').join('\n'), /^A refuses\. Enlarge the volume.*$/);
  assert.match(refusing('memory').join('\n'), /^A refuses\. B refuses\. .*raise its memory limit\.$/);
});
