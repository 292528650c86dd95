import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { temporaryDirectory } from '../../src/storage/testing/temporary-directory.ts';
import { checkVolumeClaim } from './volume-claim.ts';

function volume(t: TestContext) {
  const root = temporaryDirectory(t, 'claim');
  const [directory, file] = [path.join(root, 'replica'), path.join(root, 'orders.json')];
  mkdirSync(directory);
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text);
  const report = (volumeClaims: object | undefined): void =>
    writeFileSync(file, JSON.stringify({ removedReplicas: [], retiredClusters: [], volumeClaims }));
  /** Resolves to true if the replica would start in quarantine. */
  const start = async (claims: object | undefined, waitMs?: number): Promise<boolean> => {
    const copied = path.join(directory, 'copied');
    rmSync(copied, { force: true });
    report(claims);
    await checkVolumeClaim({ directory, file, pod: 'kv-0', note, signal: t.signal }, waitMs);
    return existsSync(copied);
  };
  return { notes, report, start };
}

test('a pod waits for a claim that the operator reports late', async (t) => {
  const { report, start } = volume(t);
  const first = start({});
  report({ 'kv-0': 'first' });
  assert.equal(await first, false);
  const restored = start({});
  report({ 'kv-0': 'second' });
  assert.equal(await restored, true);
  assert.equal(await start({ 'kv-0': 'second' }), false);
});

test('without a report a pod starts, in quarantine if its volume had a claim before', async (t) => {
  const { start } = volume(t);
  assert.equal(await start({}, 10), false);
  assert.equal(await start({ 'kv-0': 'first' }), false);
  assert.equal(await start({}, 10), true);
  assert.equal(await start({ 'kv-0': 'second' }), false, 'one quarantine is enough');
});

test('a pod does not wait for an operator that reports no claims', async (t) => {
  const { notes, start } = volume(t);
  await start({ 'kv-0': 'first' });
  assert.deepEqual([await start(undefined), notes], [false, []]);
});
