import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { File } from '../files/files.ts';
import { MemoryFiles } from '../files/memory-files.ts';
import { appended, entry, opened, read, readTexts } from '../log-under-test.ts';
import { toPromise } from '../to-promise.ts';
import { FileRepair } from './file-repair.ts';
import type { SnapshotPart } from './snapshot-part.ts';
import { Snapshots } from './snapshots.ts';

const SEGMENT = 'log-000000000001';

/** A log with two entries in its first segment. Any fatal error fails the test. */
async function logWithRepair() {
  const files = new MemoryFiles();
  const { log } = await opened(files);
  await appended(log, [entry(1, 'one'), entry(2, 'two')]);
  const snapshots = await toPromise<Snapshots>((done) => Snapshots.open(files, done));
  const notices: string[] = [];
  const required = new Set<number>();
  const repair = new FileRepair({
    log,
    snapshots,
    observe: (event) => void notices.push(event.kind === 'notice' ? event.name : event.kind),
    requireSnapshot: (through) => void required.add(through),
  });
  return { files, log, snapshots, notices, required, repair };
}

async function proceed(repair: FileRepair): Promise<void> {
  for (let turn = 0; turn < 10; turn += 1) {
    repair.proceed();
    await nextTurn();
  }
}

test('a segment that a read finds damaged is removed, but only after a snapshot covers it', async () => {
  const { files, log, snapshots, notices, required, repair } = await logWithRepair();
  const offset = Buffer.from(files.images().get(SEGMENT) ?? []).indexOf('two');
  const file = await toPromise<File>((done) => files.open(SEGMENT, done));
  await toPromise<void>((done) => file.write(offset, [Buffer.from('twi')], done));
  for (const from of [1, 2]) await assert.rejects(read(log, from, 2, 1_000), { code: 'UNDER_REPAIR' });
  await proceed(repair);
  assert.deepEqual([notices, [...required], files.images().has(SEGMENT)], [['file-damaged'], [2], true]);

  const part = await toPromise<SnapshotPart>((done) => snapshots.create(2, done));
  await toPromise<void>((done) => snapshots.publish(part, done));
  await proceed(repair);
  assert.deepEqual([notices, files.images().has(SEGMENT)], [['file-damaged', 'file-repaired'], false]);
  await assert.rejects(read(log, 1, 2, 1_000), { code: 'NOT_HELD' });
  await appended(log, [entry(3, 'three')]);
  assert.deepEqual(await readTexts(log, 3, 3), ['3:three']);
});

test('a segment that a read cannot open counts as damaged', async () => {
  const { files, log, repair } = await logWithRepair();
  await toPromise<void>((done) => files.unlink(SEGMENT, done));
  await assert.rejects(read(log, 1, 2, 1_000), { code: 'UNDER_REPAIR', message: /ENOENT/ });
  assert.equal(repair.unrepaired, 1);
});
