import assert from 'node:assert/strict';
import { statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { requireDiskSpace } from './room.ts';

test('directories that share a file system each need room for the data', () => {
  const { bavail, bsize } = statfsSync(tmpdir());
  const dataBytes = (bavail * bsize) / 3;
  requireDiskSpace(dataBytes, [tmpdir()]);
  assert.throws(
    () => requireDiskSpace(dataBytes, Array.from({ length: 7 }, tmpdir)),
    /does not fit on the disk/,
  );
});
