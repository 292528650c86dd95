import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BATCH_RECORD_BYTES, entryRecord } from '../codec/wal-record.ts';
import { MemoryFiles } from './files/memory-files.ts';
import { appended, BALLOT, closed, durable, entry, opened, SEGMENT_BYTES } from './log-under-test.ts';
import { eventually } from '../../lib/testing/eventually.ts';
import { batchStart } from './segments/sectors.ts';
import type { WriteAheadLog } from './write-ahead-log.ts';

/** Fills a segment exactly. The preparation of the next one hangs until `reportFree` is called. */
async function exactlyFull(): Promise<{ log: WriteAheadLog; reportFree: (bytes: number) => void }> {
  const files = new MemoryFiles();
  const { promise: free, resolve: reportFree } = Promise.withResolvers<number>();
  files.freeBytes = (done) => void free.then((bytes) => done(undefined, bytes));
  const { log } = await opened(files);
  await eventually('the next segment is ready', () => log.segments > 1);
  log.holdBack(1);
  await appended(log, [entry(1, 'x'.repeat(SEGMENT_BYTES / 2))]);
  const before = log.writtenBytes;
  await appended(log, [entry(2, 'x'.repeat(SEGMENT_BYTES / 2))]);
  const usedBytes = batchStart(log.writtenBytes - before) + BATCH_RECORD_BYTES;
  const empty = entryRecord({ slot: 3, ballot: BALLOT, value: { kind: 'commands', bytes: Buffer.alloc(0) } });
  const length = SEGMENT_BYTES - usedBytes - empty.length;
  await appended(log, [entry(3, 'x'.repeat(length))]);
  assert.equal(log.segments, 2);
  return { log, reportFree };
}

test('a probe is pending until the disk completes it, even if the segment is exactly full', async () => {
  for (let length = SEGMENT_BYTES - 1_024; length < SEGMENT_BYTES; length += 8) {
    const { log } = await opened(new MemoryFiles());
    await appended(log, [entry(1, 'x'.repeat(length))]);
    await eventually('the next segment is ready', () => log.segments > 1);
    log.probe();
    assert.ok(log.durability.isPending, `after an entry of ${length} bytes`);
    await durable(log);
    assert.equal(log.durability.isPending, false);
    await closed(log);
  }
});

test('a probe is pending while the preparation of the next segment hangs', async () => {
  const { log, reportFree } = await exactlyFull();
  log.probe();
  log.probe();
  assert.ok(log.durability.isPending);
  reportFree(10 * SEGMENT_BYTES);
  await durable(log);
  assert.deepEqual([log.durability.isPending, log.segments], [false, 3]);
  await closed(log);
});

test('a probe ends if there is no space for the next segment, but a record keeps waiting', async () => {
  const { log, reportFree } = await exactlyFull();
  const calls: string[] = [];
  log.probe();
  log.whenDurable(() => calls.push('probe'));
  log.append(entry(4, 'waits'));
  log.whenDurable(() => calls.push('record'));
  reportFree(0);
  await eventually('the log is full', () => log.full);
  log.flush();
  assert.deepEqual(calls, ['probe']);
  await closed(log);
});
