import assert from 'node:assert/strict';
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { requireDiskSpace } from './room.ts';

const AMPLE_MEMORY_BYTES = 2 ** 50;

test('directories that share a file system each need room for the data', () => {
  const { bavail, bsize } = statfsSync(tmpdir());
  const dataBytes = (bavail * bsize) / 3;
  requireDiskSpace(dataBytes, [tmpdir()], AMPLE_MEMORY_BYTES);
  assert.throws(
    () => requireDiskSpace(dataBytes, Array.from({ length: 7 }, tmpdir), AMPLE_MEMORY_BYTES),
    /does not fit on the disk/,
  );
});

test('data that exceeds the memory must fit into the volume quota', () => {
  const { bavail, bsize } = statfsSync(tmpdir());
  const seed = (share: number) => requireDiskSpace(share * bavail * bsize, [tmpdir()], 256 * 2 ** 20);
  seed(1 / 10);
  assert.throws(() => seed(3 / 4), /does not fit on the disk/);
});
