import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DiskFiles } from '../files/disk-files.ts';
import type { File } from '../files/files.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { toPromise } from '../to-promise.ts';
import { SnapshotPart } from './snapshot-part.ts';

test('a part that is closed while a write is in progress reports no failure of the disk', async (t) => {
  const files = new DiskFiles(temporaryDirectory(t, 'snapshot-part'));
  const part = new SnapshotPart(1, await toPromise<File>((done) => files.create('part', done)), 0, 100);
  const written = toPromise<void>((done) => part.write(0, new Uint8Array(100), done));
  await assert.doesNotReject(Promise.all([written, toPromise<void>((done) => part.close(done))]));
});
