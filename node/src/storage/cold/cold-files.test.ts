import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { crc32 } from 'node:zlib';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { DiskRuns } from './disk-runs.ts';
import { lastRunSerial } from './run-name.ts';
import { RunVerifier } from './run-verifier.ts';
import { isInVolume, quotaOfDisk } from './volume-quota.ts';

const MIB = 1024 * 1024;
const GIB = 1024 * MIB;

const damaged = (_serial: number, problem: string): never => assert.fail(problem);
const failed = (_serial: number, error: Error): never => assert.fail(error);

function runsIn(directory: string, lastSerial = 0) {
  const refusals: string[] = [];
  const refused = ({ message }: Error): number => refusals.push(message);
  return { refusals, runs: new DiskRuns(directory, { refused, damaged, failed }, lastSerial) };
}

for (const isScratch of [false, true])
  test(`a ${isScratch ? 'scratch' : 'named'} run returns what was appended, and reports a missing end`, async (t) => {
    const directory = temporaryDirectory(t, 'runs');
    const file = runsIn(directory).runs.create(isScratch);
    assert(file.append(Buffer.from('first ')));
    const target = Buffer.alloc(4);
    file.read(0, target);
    assert(file.append(Buffer.from('second')));
    file.seal();
    await new Promise<void>((resolve) => file.sync(resolve));
    file.read(4, target);
    assert.equal(target.toString(), 't se');
    assert.deepEqual(readdirSync(directory), isScratch ? [] : ['cold-000000000001']);
    assert.throws(() => file.read(10, target), /ends within the block at byte 10/);
    file.remove();
    await new Promise<void>((resolve) => file.sync(resolve));
    assert.deepEqual(readdirSync(directory), []);
  });

test('a later process reads the runs of an earlier one, and reuses none of their names', (t) => {
  const directory = temporaryDirectory(t, 'runs');
  writeFileSync(path.join(directory, 'cold-000000000004'), 'kept');
  writeFileSync(path.join(directory, 'cold-000000000007.damaged'), 'lost');
  const { runs } = runsIn(directory, lastRunSerial(readdirSync(directory)));
  const target = Buffer.alloc(4);
  runs.open(4).read(0, target);
  assert.equal(target.toString(), 'kept');
  assert.throws(() => runs.open(7).read(0, target), /it is missing/);
  assert.equal(runs.create(false).serial, 8);
});

test('a background read fails beyond the end of its run, and after its removal', async (t) => {
  const directory = temporaryDirectory(t, 'runs');
  const file = runsIn(directory).runs.create(false);
  assert(file.append(Buffer.from('first second')));
  const readLater = async (offset: number): Promise<string | false> => {
    const target = Buffer.alloc(4);
    const isRead = await new Promise<boolean>((resolve) => {
      file.readLater(offset, target, resolve);
    });
    return isRead && target.toString();
  };
  assert.deepEqual(await Promise.all([readLater(4), readLater(10)]), ['t se', false]);
  file.remove();
  await new Promise<void>((resolve) => file.sync(resolve));
  assert.deepEqual(await readLater(4), false);
});

test('a disk that takes no file refuses the bytes', (t) => {
  const { runs, refusals } = runsIn(path.join(temporaryDirectory(t, 'runs'), 'no-directory'));
  const file = runs.create(true);
  assert.equal(file.append(Buffer.from('bytes')), false);
  assert.match(refusals.join(''), /ENOENT/);
  file.remove();
});

test('the verifier of a run takes pieces of any size, and finds a changed or missing byte', () => {
  const blocks = { ends: [5, 6, 11], checksums: ['first', ' ', 'third'].map((text) => crc32(text)) };
  const verify = (text: string, pieceBytes: number): void => {
    const verifier = new RunVerifier(blocks);
    for (let at = 0; at < text.length; at += pieceBytes)
      verifier.verify(Buffer.from(text.slice(at, at + pieceBytes)));
    verifier.finish();
  };
  for (const pieceBytes of [1, 4, 100]) {
    verify('first third, and what came later', pieceBytes);
    assert.throws(() => verify('first thirD', pieceBytes), /the block at byte 6 does not match/);
    assert.throws(() => verify('first thir', pieceBytes), /it has 10 bytes instead of 11/);
  }
});

test('a replica takes a third of its own volume, and a small share of any other disk', () => {
  for (const [totalBytes, usableBytes, isVolume, quotaBytes] of [
    [10 * GIB, 9.4 * GIB, true, 3_242 * MIB],
    [400 * MIB, 400 * MIB, true, 0],
    [10 * GIB, 5 * GIB, true, 128 * MIB],
    [50 * GIB, 49 * GIB, false, GIB],
    [4_000 * GIB, 3_000 * GIB, false, 2 * GIB],
    [0, 0, false, 0],
    [2 ** 63, 2 ** 63, true, 89_478_314 * MIB],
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
