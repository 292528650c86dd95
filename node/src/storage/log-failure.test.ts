import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Done, File, Files } from './files/files.ts';
import {
  appended,
  closed,
  durable,
  entry,
  opened,
  readTexts,
  SEGMENT_BYTES,
  text,
} from './log-under-test.ts';
import { MemoryFiles } from './files/memory-files.ts';

test('WriteAheadLog is full without space for a spare, keeps what waits, and continues when there is space', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  const { log } = await opened(files);
  await appended(log, [entry(1, 'one')]);
  files.fail = (operation, name) => (operation === 'write' && name.endsWith('.new') ? 'ENOSPC' : undefined);
  const writes = Array.from({ length: 120 }, (_, index) => entry(index + 2, 'v'.repeat(400)));
  let done = false;
  for (const write of writes) {
    log.append(write);
    log.flush();
    await turns(20);
  }
  log.whenDurable(() => (done = true));
  log.flush();
  await turns(200);
  assert.equal(log.full, true);
  assert.equal(done, false);
  assert.deepEqual(await readTexts(log, 1, 1), ['1:one']);
  log.retrySpace();
  await turns(200);
  assert.equal(log.full, true);

  files.fail = () => undefined;
  log.retrySpace();
  await durable(log);
  assert.equal(done, true);
  assert.equal(log.full, false);
  await closed(log);
  const again = await opened(files);
  assert.equal(again.recovered.entries.length, 121);
  await closed(again.log);
});

test('a restart does not give the log the space that is reserved for a snapshot', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  const snapshotBytes = 10 * SEGMENT_BYTES;
  files.freeBytes = (done) => done(undefined, snapshotBytes);
  const { log } = await opened(files);
  await turns(100);
  log.holdBack(snapshotBytes);
  for (let slot = 1; !log.full; slot += 1) await appended(log, [entry(slot, 'v'.repeat(400))]);
  await closed(log);

  const { log: restarted } = await opened(files);
  await turns(100);
  restarted.holdBack(snapshotBytes);
  await turns(100);
  assert.deepEqual([restarted.full, restarted.segments], [true, 2]);

  restarted.holdBack(SEGMENT_BYTES);
  restarted.retrySpace();
  await turns(100);
  assert.deepEqual([restarted.full, restarted.segments], [false, 3]);
  await closed(restarted);
});

test('the spare space of the log stays the same when a removed snapshot becomes the reserve', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  const snapshotBytes = 100 * SEGMENT_BYTES;
  let freeBytes = 11 * SEGMENT_BYTES;
  files.freeBytes = (done) => done(undefined, freeBytes);
  const { log } = await opened(files);
  log.holdBack(SEGMENT_BYTES);
  for (let slot = 1; log.segments < 4; slot += 1) await appended(log, [entry(slot, 'v'.repeat(400))]);
  await turns(100);
  freeBytes += snapshotBytes;
  log.holdBack(SEGMENT_BYTES + snapshotBytes);
  assert.equal(log.spareBytes, 10 * SEGMENT_BYTES);
  await closed(log);
});

test('a log that has used up its last segment can be opened again without space', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  const segmentBytes = 256 * 1024;
  const { log } = await opened(files, { segmentBytes });
  await turns(100);
  files.fail = (operation, name) => (operation === 'write' && name.endsWith('.new') ? 'ENOSPC' : undefined);
  for (const slot of [1, 2]) await appended(log, [entry(slot, 'v'.repeat(segmentBytes - 2048))]);
  await turns(100);
  for (let slot = 3; slot < 100; slot += 1) log.append(entry(slot, ''));
  log.flush();
  await turns(100);
  await closed(log);
  const again = await opened(files, { segmentBytes });
  assert.ok(again.recovered.entries.length > 2);
  await closed(again.log);
});

test('waiting records may borrow two segments from the space for a snapshot, while that is idle', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  const snapshotBytes = 10 * SEGMENT_BYTES;
  files.freeBytes = (done) => done(undefined, snapshotBytes);
  const { log } = await opened(files);
  await turns(100);
  const segmentsAfter = async (given: { slots?: number[]; isIdle?: boolean; mayBorrow?: boolean }) => {
    const { slots = [], isIdle = true, mayBorrow = true } = given;
    log.holdBack(snapshotBytes, isIdle);
    for (const slot of slots) log.append(entry(slot, 'v'.repeat(SEGMENT_BYTES * 0.75)));
    log.flush();
    await turns(200);
    log.retrySpace(mayBorrow);
    await turns(200);
    assert.equal(log.full, true);
    return log.segments;
  };
  await appended(log, [entry(1, 'v'.repeat(SEGMENT_BYTES * 0.75))]);
  assert.equal(await segmentsAfter({ slots: [2] }), 2);
  assert.equal(await segmentsAfter({ slots: [3], isIdle: false }), 2);
  assert.equal(await segmentsAfter({ mayBorrow: false }), 2);
  assert.equal(await segmentsAfter({}), 3);
  await durable(log);
  assert.equal(await segmentsAfter({ slots: [4] }), 4);
  assert.equal(await segmentsAfter({ slots: [5] }), 4);
  await closed(log);
});

test('WriteAheadLog is full when there is no space for a long record', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  const { log } = await opened(files);
  await turns(100);
  files.fail = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  log.append(entry(1, 'v'.repeat(SEGMENT_BYTES)));
  log.flush();
  await turns(100);
  assert.equal(log.full, true);
  files.fail = () => undefined;
  log.retrySpace();
  await durable(log);
  assert.equal(log.full, false);
  await closed(log);
});

test('WriteAheadLog open() fails when an empty directory has no space', async () => {
  const files = new FaultyFiles(new MemoryFiles());
  files.fail = (operation) => (operation === 'write' ? 'ENOSPC' : undefined);
  await assert.rejects(opened(files), { code: 'DISK_FAILURE' });
});

for (const operation of ['write', 'sync'] as const) {
  test(`WriteAheadLog waits while there is no space to overwrite a segment, seen at the ${operation}`, async () => {
    const files = new FaultyFiles(new MemoryFiles());
    const { log } = await opened(files, { fatal: (error) => assert.fail(error) });
    await appended(log, [entry(1, 'one')]);
    await turns(100);
    files.fail = (asked) => (asked === operation ? 'ENOSPC' : undefined);
    let completed = 0;
    log.append(entry(2, 'two'));
    log.whenDurable(() => (completed += 1));
    log.flush();
    await turns(100);
    log.append(entry(3, 'three'));
    log.flush();
    log.retrySpace();
    await turns(100);
    assert.deepEqual([completed, log.full, log.exhausted], [0, true, true]);
    assert.deepEqual(await readTexts(log, 1, 1), ['1:one']);

    files.fail = () => undefined;
    log.retrySpace();
    await durable(log);
    assert.deepEqual([completed, log.full, log.exhausted], [1, false, false]);
    await closed(log);
    const again = await opened(files);
    assert.deepEqual(again.recovered.entries.map(text), ['1:one', '2:two', '3:three']);
    await closed(again.log);
  });

  test(`WriteAheadLog can be closed while a ${operation} has no space, and what it has acknowledged is there`, async () => {
    const files = new FaultyFiles(new MemoryFiles());
    const { log } = await opened(files, { fatal: (error) => assert.fail(error) });
    await appended(log, [entry(1, 'one')]);
    files.fail = (asked) => (asked === operation ? 'ENOSPC' : undefined);
    log.append(entry(2, 'two'));
    log.whenDurable(() => assert.fail('nothing is acknowledged without space'));
    log.flush();
    await turns(100);
    await closed(log);
    files.fail = () => undefined;
    const again = await opened(files);
    assert.equal(again.recovered.entries.map(text)[0], '1:one');
    await closed(again.log);
  });

  test(`WriteAheadLog completes nothing after a failed ${operation}, and says so once`, async () => {
    const files = new FaultyFiles(new MemoryFiles());
    const failures: Error[] = [];
    const { log } = await opened(files, { fatal: (error) => failures.push(error) });
    await turns(100);
    files.fail = (asked) => (asked === operation ? 'EIO' : undefined);
    let completed = 0;
    log.append(entry(1, 'one'));
    log.whenDurable(() => (completed += 1));
    log.flush();
    await turns(100);
    files.fail = () => undefined;
    log.append(entry(2, 'two'));
    log.whenDurable(() => (completed += 1));
    log.flush();
    await turns(100);
    assert.equal(completed, 0);
    assert.deepEqual(
      failures.map((error) => (error as Error & { code: string }).code),
      ['DISK_FAILURE'],
    );
    await closed(log);
  });
}

/** Fails operations with the code that `fail` returns. */
class FaultyFiles implements Files {
  fail: (operation: 'write' | 'sync', name: string) => string | undefined = () => undefined;
  readonly #files: Files;

  constructor(files: Files) {
    this.#files = files;
  }

  list(done: Done<string[]>): void {
    this.#files.list(done);
  }

  create(name: string, done: Done<File>): void {
    this.#files.create(name, (error, file) => done(error, this.#wrap(file)));
  }

  open(name: string, done: Done<File>): void {
    this.#files.open(name, (error, file) => done(error, this.#wrap(file)));
  }

  rename(from: string, to: string, done: Done): void {
    this.#files.rename(from, to, done);
  }

  unlink(name: string, done: Done): void {
    this.#files.unlink(name, done);
  }

  freeBytes(done: Done<number>): void {
    this.#files.freeBytes(done);
  }

  syncDirectory(done: Done): void {
    this.#files.syncDirectory(done);
  }

  #wrap(file: File): File {
    const failing = (operation: 'write' | 'sync', done: Done): Done => {
      const code = this.fail(operation, file.name);
      return code === undefined ? done : () => done(Object.assign(new Error(code), { code }));
    };
    return {
      name: file.name,
      size: (done) => file.size(done),
      read: (offset, length, done) => file.read(offset, length, done),
      readInto: (offset, target, done) => file.readInto(offset, target, done),
      write: (offset, chunks, done) => file.write(offset, chunks, failing('write', done)),
      append: (offset, chunks, done) => file.append(offset, chunks, failing('write', done)),
      sync: (done) => file.sync(failing('sync', done)),
      close: (done) => file.close(done),
    };
  }
}

/** Waits for `count` rounds of in-memory I/O completions. */
async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn += 1) await Promise.resolve();
}
