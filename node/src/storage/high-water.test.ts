import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Done, File } from './files/files.ts';
import { MemoryFiles } from './files/memory-files.ts';
import { endOfNonzero } from './files/zeros.ts';
import { appended, closed, entry, opened, REPLICA, SEGMENT_BYTES } from './log-under-test.ts';
import type { WalOptions } from './write-ahead-log.ts';

type Images = Map<string, Uint8Array>;

const MARK = 'high-water';
const [FIRST, SECOND, THIRD] = ['log-000000000001', 'log-000000000002', 'log-000000000003'];

/** The timers of the mark, which run only when a test says so. */
class Surroundings {
  readonly warnings: string[] = [];
  readonly #timers: (() => void)[] = [];
  readonly highWater = {
    after: (_delayMs: number, callback: () => void) => this.#timers.push(callback),
    warn: (text: string) => this.warnings.push(text),
  };

  async passTime(): Promise<void> {
    for (let round = 0; round < 3; round += 1) {
      await nextTurn();
      for (const callback of this.#timers.splice(0)) callback();
    }
    await nextTurn();
  }
}

/** Writes the slots `from` to `through`, each in its own batch of about 1 KB, and returns the files. */
async function written(files: MemoryFiles, from: number, through: number, end: 'killed' | 'closed') {
  const surroundings = new Surroundings();
  const { log } = await opened(files, { highWater: surroundings.highWater });
  for (let slot = from; slot <= through; slot += 1) await appended(log, [entry(slot, 'v'.repeat(1_000))]);
  if (end === 'closed') await closed(log);
  else await surroundings.passTime();
  return files.images();
}

function changed(images: Images, name: string, change: (bytes: Uint8Array) => Uint8Array): MemoryFiles {
  return new MemoryFiles(new Map([...images, [name, change(Uint8Array.from(images.get(name) ?? []))]]));
}

function without(images: Images, ...names: string[]): Images {
  return new Map([...images].filter(([name]) => !names.includes(name)));
}

/** Zeroes the last sector that holds data, so that the last batch looks torn. */
function withoutLastSector(bytes: Uint8Array): Uint8Array {
  return bytes.fill(0, Math.floor((endOfNonzero(bytes, 0) - 1) / 512) * 512);
}

async function slotsIn(files: MemoryFiles, options: Partial<WalOptions> = {}): Promise<number> {
  const { log, recovered } = await opened(files, options);
  await closed(log);
  return recovered.entries.length;
}

for (const end of ['killed', 'closed'] as const) {
  test(`a log that was ${end} is refused if its last write is zeroed, and is left as it is`, async () => {
    const files = changed(await written(new MemoryFiles(), 1, 20, end), SECOND, withoutLastSector);
    const before = files.images();
    await assert.rejects(opened(files), {
      code: 'CORRUPTION',
      message: /^log-000000000002 has lost synced writes: .* must not vote.* replace this replica/,
    });
    assert.deepEqual(files.images(), before);
  });
}

test('a log is refused if its newest segments, or all of them, are zeroed or deleted', async () => {
  const images = await written(new MemoryFiles(), 1, 20, 'killed');
  const refusal = { message: /^log-000000000002 has lost synced writes/ };
  await assert.rejects(opened(changed(images, SECOND, (bytes) => bytes.fill(0))), refusal);
  await assert.rejects(opened(new MemoryFiles(without(images, SECOND, THIRD))), refusal);
  await assert.rejects(opened(new MemoryFiles(without(images, FIRST, SECOND, THIRD))), refusal);
});

test('a truncated segment is refused even without a mark', async () => {
  const images = without(await written(new MemoryFiles(), 1, 20, 'killed'), MARK);
  for (const name of [FIRST, SECOND]) {
    for (const size of [0, 512, 2_000, SEGMENT_BYTES - 1]) {
      const files = changed(images, name, (bytes) => bytes.subarray(0, size));
      await assert.rejects(opened(files), { code: 'CORRUPTION' }, `${name} with ${size} bytes`);
    }
  }
  await assert.rejects(opened(changed(images, SECOND, () => new Uint8Array(0))), {
    message: /^log-000000000002 was truncated: it has 0 bytes instead of 16384/,
  });
});

test('the small segments of a seed are accepted, also if the extension of its spare was interrupted', async () => {
  const seed = new MemoryFiles();
  const { log } = await opened(seed, { segmentBytes: 4_096 });
  await appended(log, [entry(1, 'one')]);
  await closed(log);
  const options = { seedSegmentBytes: 4_096 };
  assert.equal(await slotsIn(new MemoryFiles(seed.images()), options), 1);
  const extended = changed(seed.images(), SECOND, () => new Uint8Array(6_000));
  assert.equal(await slotsIn(extended, options), 1);
});

test('the sizes of a seed are refused in a log that did not begin as one', async () => {
  const images = without(await written(new MemoryFiles(), 1, 20, 'killed'), MARK);
  const cuts = [
    [SECOND, 12_288],
    [THIRD, 4_096],
  ] as const;
  for (const [name, size] of cuts) {
    const files = changed(images, name, (bytes) => bytes.subarray(0, size));
    await assert.rejects(opened(files, { seedSegmentBytes: 4_096 }), {
      message: new RegExp(`^${name} was truncated: it has ${size} bytes`),
    });
  }
});

test('a damaged mark is reported and replaced, and one that a crash left empty is only replaced', async () => {
  const images = await written(new MemoryFiles(), 1, 3, 'closed');
  const { length } = images.get(MARK) ?? [];
  assert.equal(length, 39);
  const flips = Array.from(
    { length },
    (_, at) => (bytes: Uint8Array) => bytes.with(at, (bytes[at] ?? 0) ^ 16),
  );
  const damages = [...flips, (bytes: Uint8Array) => bytes.subarray(0, 20)];
  const leftovers = [() => new Uint8Array(0), () => new Uint8Array(length)];
  for (const change of [...damages, ...leftovers]) {
    const files = changed(images, MARK, change);
    const { highWater, warnings } = new Surroundings();
    assert.equal(await slotsIn(files, { highWater }), 3);
    assert.equal(warnings.length, damages.includes(change) ? 1 : 0);
    await assert.rejects(opened(changed(files.images(), FIRST, (bytes) => bytes.fill(0))), /lost synced/);
  }
});

test('a release that does not know the mark may write to the log, trim it, or begin another one', async () => {
  const files = new MemoryFiles();
  const images = await written(files, 1, 5, 'closed');
  const { log } = await opened(files);
  for (let slot = 6; slot <= 60; slot += 1) await appended(log, [entry(slot, 'v'.repeat(1_000))]);
  log.dropThrough(50, 0);
  await appended(log, [entry(61, 'last')]);
  await closed(log);
  assert.equal(files.images().has(FIRST), false);
  assert.deepEqual(files.images().get(MARK), images.get(MARK));
  assert.equal(await slotsIn(files, { coveredThrough: 50 }), 11);

  const another = new MemoryFiles();
  await slotsIn(another, { generateReplicaId: () => REPLICA + 1 });
  assert.equal(await slotsIn(changed(another.images(), MARK, () => images.get(MARK) as Uint8Array)), 0);
});

test('a copy may have a later mark than log only if its replica was running', async () => {
  for (const end of ['killed', 'closed'] as const) {
    const early = await written(new MemoryFiles(), 1, 3, 'killed');
    const late = await written(new MemoryFiles(early), 4, 8, end);
    const copy = changed(early, MARK, () => late.get(MARK) as Uint8Array);
    await assert.rejects(opened(copy), /lost synced writes/);
    if (end === 'closed') await assert.rejects(opened(copy, { isCopy: true }), /lost synced writes/);
    else {
      assert.equal(await slotsIn(copy, { isCopy: true }), 3);
      assert.equal(await slotsIn(copy), 3, 'the copy starts after its quarantine too');
    }
  }
});

test('a copy without a mark that was written over a newer directory is told the way out', async () => {
  const early = without(await written(new MemoryFiles(), 1, 3, 'closed'), MARK);
  const late = await written(new MemoryFiles(early), 4, 8, 'closed');
  const overwritten = new Map([...late, ...early]);
  const advice = /no file high-water, delete that file/;
  await assert.rejects(opened(new MemoryFiles(overwritten), { isCopy: true }), advice);
  await assert.rejects(
    opened(new MemoryFiles(overwritten)),
    ({ message }: Error) => message.includes('lost synced writes') && !advice.test(message),
  );
  assert.equal(await slotsIn(new MemoryFiles(without(overwritten, MARK)), { isCopy: true }), 3);
});

/** Refuses to create the mark while `code` is set. */
class NoMarkFiles extends MemoryFiles {
  code: string | undefined;

  override create(name: string, done: Done<File>): void {
    const { code } = this;
    if (name !== MARK || code === undefined) return super.create(name, done);
    queueMicrotask(() => done(Object.assign(new Error(code), { code }), undefined as never));
  }
}

test('without space for the mark, a log starts, writes and closes, and writes the mark later', async () => {
  const files = new NoMarkFiles();
  files.code = 'ENOSPC';
  assert.equal((await written(files, 1, 2, 'closed')).has(MARK), false);
  const surroundings = new Surroundings();
  const { log } = await opened(files, { highWater: surroundings.highWater });
  await appended(log, [entry(3, 'v'.repeat(1_000))]);
  await surroundings.passTime();
  assert.equal(surroundings.warnings.length, 1);
  files.code = undefined;
  await surroundings.passTime();
  await assert.rejects(opened(changed(files.images(), FIRST, withoutLastSector)), /lost synced writes/);
});

test('any other error of the mark is a failure of the disk', async () => {
  const files = new NoMarkFiles();
  files.code = 'EIO';
  const failure = Promise.withResolvers<Error>();
  await opened(files, { highWater: new Surroundings().highWater, fatal: failure.resolve });
  assert.match((await failure.promise).message, /high-water mark .* failed: EIO/);
});
