import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { closeSync, openSync, readFileSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from '../../../lib/testing/fast-check.ts';
import { DIRECT_WRITE_BYTES_MAX, DirectAppender } from './direct-appender.ts';
import { DiskFiles } from './disk-files.ts';
import { hasDirectIo } from './file-system.ts';
import type { File } from './files.ts';
import { ZEROS } from './zeros.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { toPromise } from '../to-promise.ts';

test('on ext4 and XFS direct I/O takes a short append and the zeros of a segment, and leaves a long append', async (t) => {
  const path = join(temporaryDirectory(t, 'append'), 'log');
  const expected = Buffer.alloc(3 * DIRECT_WRITE_BYTES_MAX).fill('before', 0, 5_000);
  writeFileSync(path, expected);
  if (process.platform !== 'linux' || !hasDirectIo(statfsSync(path).type))
    return t.skip('another file system');
  const descriptor = openSync(path, 'r');
  const appender = await new Promise<DirectAppender | undefined>((resolve) => {
    DirectAppender.open(descriptor, resolve);
  });
  closeSync(descriptor);
  assert.ok(appender !== undefined);
  t.after(() => appender.close(assert.ifError));
  const chunks = [randomBytes(10), randomBytes(DIRECT_WRITE_BYTES_MAX / 2), randomBytes(7)];
  assert.equal(await toPromise<boolean>((done) => appender.append(5_000, chunks, done)), true);
  const long = [...chunks, ...chunks];
  assert.equal(await toPromise<boolean>((done) => appender.append(5_000, long, done)), false);
  expected.set(Buffer.concat(chunks), 5_000);
  assert.equal(await toPromise<boolean>((done) => appender.append(expected.length, [ZEROS], done)), true);
  assert.ok(readFileSync(path).equals(Buffer.concat([expected, ZEROS])));
});

test('a reader sees the same file whichever of its writes were appends, with gaps, repeats and growth', async (t) => {
  const directory = temporaryDirectory(t, 'append');
  const path = join(directory, 'log');
  const length = fc.oneof(fc.nat(300), fc.nat(9_000), fc.constantFrom(0, 512, 4_096));
  const step = fc.record({
    how: fc.constantFrom('append', 'append', 'write'),
    gap: length,
    length,
    repeats: fc.boolean(),
  });
  const property = fc.property(fc.nat(100), fc.array(step), async (sectors, steps) => {
    let expected = Buffer.alloc(512 * sectors);
    writeFileSync(path, expected);
    const file = await toPromise<File>((done) => new DiskFiles(directory).open('log', done));
    let offset = 0;
    let end = 0;
    for (const each of steps) {
      if (!each.repeats) offset = end + each.gap;
      end = Math.max(end, offset + Math.max(1, each.length));
      const bytes = randomBytes(end - offset);
      const at = offset;
      await toPromise<void>((done) => file[each.how](at, [bytes.subarray(0, 9), bytes.subarray(9)], done));
      expected = Buffer.concat([expected], Math.max(expected.length, end));
      expected.set(bytes, at);
      assert.ok(readFileSync(path).equals(expected));
    }
    await toPromise<void>((done) => file.close(done));
  });
  await fc.assert(property);
});

test('zeros overwrite and extend a file in whole blocks or not, and later appends see them', async (t) => {
  const directory = temporaryDirectory(t, 'append');
  const path = join(directory, 'log');
  for (const [offset, length] of [
    [0, 4_096],
    [8_192, 16_384],
    [8_192, 512],
    [9_000, 4_096],
  ] as const) {
    const expected = Buffer.alloc(Math.max(12_288, offset + length));
    writeFileSync(path, expected.subarray(0, 12_288));
    const file = await toPromise<File>((done) => new DiskFiles(directory).open('log', done));
    const bytes = randomBytes(10_000);
    await toPromise<void>((done) => file.append(0, [bytes], done));
    await toPromise<void>((done) => file.write(offset, [ZEROS.subarray(0, length)], done));
    await toPromise<void>((done) => file.append(10_000, [Buffer.from('next')], done));
    await toPromise<void>((done) => file.close(done));
    expected.set(bytes);
    expected.fill(0, offset, offset + length).write('next', 10_000);
    assert.ok(readFileSync(path).equals(expected), `${length} zeros at ${offset}`);
  }
});
