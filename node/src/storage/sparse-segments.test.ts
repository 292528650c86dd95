import assert from 'node:assert/strict';
import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { Corruption } from '../../lib/errors.ts';
import { DiskFiles } from './files/disk-files.ts';
import { hasSafeHoles } from './files/file-system.ts';
import type { Files } from './files/files.ts';
import { MemoryFiles } from './files/memory-files.ts';
import { appended, closed, entry, opened, text } from './log-under-test.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';
import type { WalOptions, WriteAheadLog } from './write-ahead-log.ts';

const OPTIONS = { segmentBytes: 64 * 1024, allowsSparse: true };
const LARGE = 'v'.repeat(20_000);

/** Three large entries fit into a segment, so the seventh is the first one in the third segment. */
async function withLargeWrites(files: Files, options: Partial<WalOptions> = {}): Promise<WriteAheadLog> {
  const { log } = await opened(files, { ...OPTIONS, ...options });
  log.holdBack(1);
  for (let slot = 1; slot <= 7; slot += 1) await appended(log, [entry(slot, LARGE)]);
  await settle();
  return log;
}

/** Returns `s` for each sparse segment and `n` for each normal one. */
function kinds(files: MemoryFiles): string {
  return [...files.images().values()]
    .map(({ length }) => (length < OPTIONS.segmentBytes ? 's' : 'n'))
    .join('');
}

test('large writes get sparse segments, which the log leaves when writes become small', async () => {
  const files = new MemoryFiles();
  const log = await withLargeWrites(files);
  assert.equal(kinds(files), 'nnss');
  for (let slot = 8; slot <= 120; slot += 1) await appended(log, [entry(slot, 'v')]);
  await closed(log);
  assert.equal(kinds(files), 'nnsnn');
  assert.equal(log.bytes, Buffer.concat([...files.images().values()]).length);
  assert.equal((await opened(files, OPTIONS)).recovered.entries.length, 120);
});

for (const restarts of [false, true]) {
  test(`an idle log reserves its space again${restarts ? ' after a restart' : ''}`, async () => {
    const files = new MemoryFiles();
    let log = await withLargeWrites(files);
    if (restarts) {
      await closed(log);
      ({ log } = await opened(files, OPTIONS));
      log.holdBack(1);
    }
    for (let probes = 0; probes < 2; probes += 1) {
      log.probe();
      await settle();
    }
    assert.equal(kinds(files), 'nnsnn');
  });
}

test('no segment is sparse on an unsuitable file system, or without ample space', async () => {
  const [unsuitable, small] = [new MemoryFiles(), new MemoryFiles()];
  small.freeBytes = (done) => done(undefined, 100 * OPTIONS.segmentBytes);
  await withLargeWrites(unsuitable, { allowsSparse: false });
  await withLargeWrites(small);
  assert.deepEqual([kinds(unsuitable), kinds(small)], ['nnnn', 'nnnn']);
});

test('a torn write in a sparse segment is cut off, and a changed byte is corruption', async () => {
  const files = new MemoryFiles();
  const log = await withLargeWrites(files);
  await appended(log, [entry(8, LARGE)]);
  await closed(log);
  const [torn, changed] = [files.images(), files.images()];
  torn.get('log-000000000003')?.fill(0, 32_768, 32_768 + 4096);
  changed.get('log-000000000003')?.fill(1, 32_768, 32_769);
  assert.equal((await opened(new MemoryFiles(torn), OPTIONS)).recovered.entries.length, 7);
  await assert.rejects(opened(new MemoryFiles(changed), OPTIONS), Corruption);
});

test('a sparse segment on a real disk takes no space before it is written', async (t) => {
  const directory = temporaryDirectory(t, 'sparse');
  if (!hasSafeHoles(directory)) return t.skip('the file system is neither ext4 nor XFS');
  await closed(await withLargeWrites(new DiskFiles(directory)));
  const { blocks, size } = statSync(path.join(directory, readdirSync(directory).toSorted().at(-1) ?? ''));
  assert.ok(blocks * 512 < size / 2);
  const { log, recovered } = await opened(new DiskFiles(directory), OPTIONS);
  await closed(log);
  assert.equal(recovered.entries.map(text).at(-1), `7:${LARGE}`);
});
