import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../lib/testing/eventually.ts';
import { copyEvidence, markAsCopy, markAsOriginal, renewStamp } from './directory-mark.ts';
import { temporaryDirectory } from './testing/temporary-directory.ts';

const LOG = 'log-000000000001';

/** A directory with a log and no marks, as earlier releases leave it, and a free name beside it. */
function directories(t: TestContext): [original: string, other: string] {
  const parent = temporaryDirectory(t, 'copy');
  const original = join(parent, 'original');
  mkdirSync(original);
  writeFileSync(join(original, LOG), '');
  return [original, join(parent, 'other')];
}

/** The clock of a file system advances in steps of some milliseconds. */
async function clockAdvanced(): Promise<void> {
  const sinceMs = Date.now();
  await eventually('the clock has advanced', () => Date.now() > sinceMs + 20);
}

const isCopy = (directory: string): boolean => copyEvidence(directory, true) !== undefined;

test('a directory without marks is no copy, and neither is one that was renamed or got other permissions', (t) => {
  const [original, other] = directories(t);
  assert.equal(isCopy(original), false);
  markAsOriginal(original);
  markAsOriginal(original);
  assert.equal(readdirSync(original).length, 2, 'one mark replaces the other');
  renameSync(original, other);
  for (const name of readdirSync(other)) chmodSync(join(other, name), 0o660);
  assert.equal(isCopy(other), false);
});

test('a copy is recognized until it is marked as the original', (t) => {
  const [original, copy] = directories(t);
  markAsOriginal(original);
  execFileSync('cp', ['-a', original, copy]);
  assert.deepEqual([isCopy(original), isCopy(copy)], [false, true]);
  assert.equal(copyEvidence(copy, false), undefined, 'the check can be turned off');
  markAsCopy(copy);
  assert.match(copyEvidence(copy, false) ?? '', /contains the file "copied"/);
  markAsOriginal(copy);
  assert.equal(isCopy(copy), false);
});

test('a copy from before the last start is recognized when it is written over the original', async (t) => {
  const [original, copy] = directories(t);
  await clockAdvanced();
  markAsOriginal(original);
  cpSync(original, copy, { recursive: true });
  await clockAdvanced();
  markAsOriginal(original);
  execFileSync('cp', ['-a', `${copy}/.`, original]);
  assert.equal(isCopy(original), true);
});

test('a copy from before the last renewal is recognized when it is written over the original', async (t) => {
  const [original, copy] = directories(t);
  markAsOriginal(original);
  await renewStamp(original);
  cpSync(original, copy, { recursive: true });
  await renewStamp(original);
  assert.equal(isCopy(original), false);
  execFileSync('cp', ['-a', `${copy}/.`, original]);
  assert.equal(isCopy(original), true);
  markAsOriginal(original);
  assert.equal(isCopy(original), false);
});

test('an interrupted renewal does not make a directory a copy', async (t) => {
  const [directory] = directories(t);
  markAsOriginal(directory);
  for (const [name, content] of [
    ['stamp.unfinished', ''],
    ['stamp.unfinished', 'mark-1-1'],
    ['stamp', ''],
  ] as const) {
    writeFileSync(join(directory, name), content);
    assert.equal(isCopy(directory), false);
    await renewStamp(directory);
    assert.equal(isCopy(directory), false);
  }
});

test('a reused inode number is told by the birth time, and an unknown birth time proves nothing', (t) => {
  const [directory] = directories(t);
  let file = join(directory, 'mark');
  writeFileSync(file, '');
  const { ino, birthtimeNs } = statSync(file, { bigint: true });
  const isCopyWith = (inode: bigint, birthNs: bigint): boolean => {
    const renamed = join(directory, `mark-${inode}-${birthNs}`);
    renameSync(file, renamed);
    file = renamed;
    return isCopy(directory);
  };
  assert.equal(isCopyWith(ino, 1n), birthtimeNs !== 0n);
  assert.equal(isCopyWith(ino, 0n), false);
  assert.equal(isCopyWith(ino + 1n, 0n), true);
});

test('a directory without a log is no copy: its replica gets a new id', (t) => {
  const [directory] = directories(t);
  markAsCopy(directory);
  rmSync(join(directory, LOG));
  assert.equal(isCopy(directory), false);
});
