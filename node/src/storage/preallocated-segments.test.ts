import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { Corruption } from '../../lib/errors.ts';
import { eventually } from '../../lib/testing/eventually.ts';
import { DiskFiles } from './files/disk-files.ts';
import { supportsPreallocation } from './files/file-system.ts';
import type { Files } from './files/files.ts';
import { MemoryFiles } from './files/memory-files.ts';
import { Preallocator } from './files/preallocator.ts';
import { appended, closed, entry, opened, text } from './log-under-test.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';
import type { WalOptions, WriteAheadLog } from './write-ahead-log.ts';

const SEGMENT_BYTES = 512 * 1024;
const OPTIONS = { segmentBytes: SEGMENT_BYTES };
const LARGE = 'v'.repeat(160_000);

/** Three large entries fit into a segment, so the seventh is the first one in the third segment. */
async function withLargeWrites(files: Files, options: Partial<WalOptions>): Promise<WriteAheadLog> {
  const { log } = await opened(files, { ...OPTIONS, ...options });
  log.holdBack(1);
  for (let slot = 1; slot <= 7; slot += 1) await appended(log, [entry(slot, LARGE)]);
  await settle();
  return log;
}

/** Adds the number of each preallocated segment to `numbers`. */
function recording(numbers: number[]): Partial<WalOptions> {
  return {
    preallocate(name, _bytes, done) {
      numbers.push(Number(/\d+/.exec(name)?.[0]));
      done(true);
    },
  };
}

for (const isDiskFull of [false, true]) {
  test(`the log leaves a preallocated segment when writes become small${isDiskFull ? ', also on a full disk' : ''}`, async () => {
    const files = new MemoryFiles();
    const preallocated: number[] = [];
    const log = await withLargeWrites(files, recording(preallocated));
    if (isDiskFull) files.freeBytes = (done) => done(undefined, 0);
    for (let slot = 8; slot <= 500; slot += 1) await appended(log, [entry(slot, 'v')]);
    await closed(log);
    assert.deepEqual(preallocated, [3, 4]);
    assert.ok(
      files
        .images()
        .get('log-000000000004')
        ?.some((byte) => byte !== 0),
    );
    assert.equal(log.bytes, (isDiskFull ? 4 : 5) * SEGMENT_BYTES);
    assert.equal((await opened(files, OPTIONS)).recovered.entries.length, 500);
  });
}

test('no segment is preallocated without ample space', async () => {
  const files = new MemoryFiles();
  const preallocated: number[] = [];
  files.freeBytes = (done) => done(undefined, 20 * SEGMENT_BYTES);
  await withLargeWrites(files, recording(preallocated));
  assert.deepEqual(preallocated, []);
});

test('a torn write in a preallocated segment is cut off, and a changed byte is corruption', async () => {
  const files = new MemoryFiles();
  const log = await withLargeWrites(files, recording([]));
  await appended(log, [entry(8, LARGE)]);
  await closed(log);
  const [torn, changed] = [files.images(), files.images()];
  torn.get('log-000000000003')?.fill(0, 262_144, 262_144 + 4096);
  changed.get('log-000000000003')?.fill(1, 262_144, 262_145);
  assert.equal((await opened(new MemoryFiles(torn), OPTIONS)).recovered.entries.length, 7);
  await assert.rejects(opened(new MemoryFiles(changed), OPTIONS), Corruption);
});

for (const succeeds of [true, false]) {
  test(`all segments reserve their space on a real disk if preallocation ${succeeds ? 'succeeds' : 'fails'}`, async (t) => {
    const directory = temporaryDirectory(t, 'preallocated');
    if (!supportsPreallocation(directory)) return t.skip('the file system is neither ext4 nor XFS');
    const { preallocate } = new Preallocator(
      succeeds ? directory : path.join(directory, 'missing'),
      () => {},
    );
    await closed(await withLargeWrites(new DiskFiles(directory), { preallocate }));
    for (const name of readdirSync(directory))
      assert.ok(statSync(path.join(directory, name)).blocks * 512 >= SEGMENT_BYTES, name);
    const { log, recovered } = await opened(new DiskFiles(directory), OPTIONS);
    await closed(log);
    assert.equal(recovered.entries.map(text).at(-1), `7:${LARGE}`);
  });
}

test('preallocation changes no content, and fails instead of waiting for a stopped or dead shell', async (t) => {
  const directory = temporaryDirectory(t, 'with "quotes" and $words');
  if (!supportsPreallocation(directory)) return t.skip('the file system is neither ext4 nor XFS');
  if (process.platform !== 'linux') return t.skip('this system has no /proc');
  const warnings: string[] = [];
  const { preallocate } = new Preallocator(directory, (reason) => warnings.push(reason));
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').trim().split(' ');
  const shell = Number(children.at(-1));
  // The command line is empty until the kernel has loaded the program.
  await eventually('the shell runs', () =>
    readFileSync(`/proc/${shell}/cmdline`, 'utf8').includes(directory),
  );
  const reserves = (name: string) => new Promise<boolean>((done) => preallocate(name, 65_536, done));
  writeFileSync(path.join(directory, 'present'), 'abc');
  assert.equal(await reserves('absent'), false);
  process.kill(shell, 'SIGSTOP');
  const whileStopped = await reserves('present');
  process.kill(shell, 'SIGCONT');
  await eventually('the shell answers again', () => reserves('present'));
  process.kill(shell, 'SIGKILL');
  assert.deepEqual([whileStopped, await reserves('present'), warnings.length], [false, false, 1]);
  assert.deepEqual(readdirSync(directory), ['present']);
  assert.equal(readFileSync(path.join(directory, 'present'), 'utf8'), 'abc');
});
