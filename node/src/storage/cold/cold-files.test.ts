import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test } from 'node:test';
import { DiskRuns } from './disk-runs.ts';
import { isInVolume, quotaOfDisk } from './volume-quota.ts';

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;

const damaged = (problem: string): never => assert.fail(problem);

function runsIn(directory: string) {
  const refusals: string[] = [];
  return {
    refusals,
    runs: new DiskRuns(directory, { refused: ({ message }) => refusals.push(message), damaged }),
  };
}

test('a run returns what was appended, leaves no name behind, and reports a missing end', (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-runs-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = runsIn(directory).runs.create();
  assert(file.append(Buffer.from('first ')));
  const target = Buffer.alloc(4);
  file.read(0, target);
  assert(file.append(Buffer.from('second')));
  file.seal();
  file.read(4, target);
  assert.equal(target.toString(), 't se');
  assert.deepEqual(readdirSync(directory), []);
  assert.throws(() => file.read(10, target), /ends within the block at byte 10/);
  file.remove();
});

test('a background read that is in flight survives the removal of its run, and a later one fails', async (t) => {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-runs-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = runsIn(directory).runs.create();
  assert(file.append(Buffer.from('first second')));
  const readLater = async (offset: number): Promise<string | false> => {
    const target = Buffer.alloc(4);
    const isRead = await new Promise<boolean>((resolve) => {
      file.readLater(offset, target, resolve);
    });
    return isRead && target.toString();
  };
  const reads = [readLater(4), readLater(10)];
  file.remove();
  assert.deepEqual(await Promise.all([...reads, readLater(4)]), ['t se', false, false]);
});

test('a disk that takes no file refuses the bytes', () => {
  const { runs, refusals } = runsIn(path.join(import.meta.filename, 'no-directory'));
  const file = runs.create();
  assert.equal(file.append(Buffer.from('bytes')), false);
  assert.match(refusals.join(''), /ENOTDIR/);
  file.remove();
});

test('a replica takes a sixth of its own volume, and a small share of any other disk', () => {
  for (const [totalBytes, usableBytes, isVolume, quotaBytes] of [
    [10 * GIB, 9.4 * GIB, true, 1_621 * MIB],
    [400 * MIB, 400 * MIB, true, 0],
    [10 * GIB, 5 * GIB, true, 128 * MIB],
    [50 * GIB, 49 * GIB, false, GIB],
    [4_000 * GIB, 3_000 * GIB, false, 2 * GIB],
    [0, 0, false, 0],
    [2 ** 63, 2 ** 63, true, 44_739_157 * MIB],
  ] as const)
    assert.equal(quotaOfDisk({ totalBytes, usableBytes, isVolume }), quotaBytes);
});

test('only the mount of a whole file system is a volume', () => {
  const mounts = [
    '1 0 0:1 / / rw - overlay overlay rw',
    '2 1 8:16 / /data rw - ext4 /dev/sdb rw',
    '3 1 8:1 /var/local-path/pvc-1 /shared rw - ext4 /dev/sda1 rw',
    '',
  ].join('\n');
  const directories = ['/data', '/data/replica', '/database', '/shared/replica', '/home/me'];
  assert.deepEqual(
    directories.map((each) => isInVolume(each, mounts)),
    [true, true, false, false, false],
  );
});
