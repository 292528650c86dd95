/** Replicas that start from copies of their data directories, as real processes. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { copyOf } from '../testing/directory-copy.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { answer, ask, idOf } from './testing/requests.ts';
import { growBeyondCopies, untilTrusted } from './testing/copies.ts';

const [A, B, C] = [0, 1, 2] as const;

/** Waits until the replica has been up long enough for a copy to be elected, and waits only for `voter`. */
async function assertWaitsFor(cluster: RealCluster, index: number, voter: string): Promise<void> {
  const status = await poll('the copy waits for one voter', async () => {
    const found = (await cluster.status(index)) as Awaited<ReturnType<RealCluster['status']>> & {
      readonly quarantined: boolean;
    };
    const waits = found?.unreadyReasons.some((reason) => reason.endsWith(`heard from voter ${voter}`));
    return waits && found.uptimeMs > 6_000 ? found : undefined;
  });
  assert.deepEqual([status.quarantined, status.ready, status.leader], [true, false, null]);
}

test('an old copy forms no quorum with a replica that missed a write, and the write survives', async (t) => {
  const cluster = await RealCluster.start(t);
  const idOfA = await idOf(cluster, A);
  await cluster.kill(B);
  const restore = copyOf(cluster.directoryOf(B));
  cluster.restart(B);
  await cluster.ready(B);
  await cluster.kill(C);
  await answer(cluster, A, 'SET', 'key', 'acknowledged');
  await cluster.kill(A, B);

  restore();
  for (const index of [B, C]) cluster.restart(index);
  await assertWaitsFor(cluster, B, idOfA);
  assert.match((await ask(cluster, C, 'GET', 'key')) ?? '', /^-CLUSTERDOWN/);
  assert.match(cluster.lines(B).join('\n'), /is a copy \(the file mark-\d+-\d+ has a different/);

  await cluster.kill(B);
  cluster.restart(B);
  await assertWaitsFor(cluster, B, idOfA);

  cluster.restart(A);
  await untilTrusted(cluster, B);
  await cluster.kill(A, B);
  cluster.restart(B);
  await cluster.ready(B);
  assert.equal(await answer(cluster, C, 'GET', 'key'), '$12\r\nacknowledged\r\n');
});

test('a copy that is restored twice is quarantined twice, and the write in between survives', async (t) => {
  const cluster = await RealCluster.start(t);
  const idOfA = await idOf(cluster, A);
  await cluster.kill(A, B, C);
  const restore = copyOf(cluster.directoryOf(B));
  restore();
  for (const index of cluster.indexes) cluster.restart(index);
  await untilTrusted(cluster, B);
  await cluster.kill(C);
  await answer(cluster, A, 'SET', 'key', 'acknowledged');
  await cluster.kill(A, B);

  restore();
  for (const index of [B, C]) cluster.restart(index);
  await assertWaitsFor(cluster, B, idOfA);
  cluster.restart(A);
  await untilTrusted(cluster, B);
  await cluster.kill(A);
  assert.equal(await answer(cluster, C, 'GET', 'key'), '$12\r\nacknowledged\r\n');
});

test('a cluster whose directories were all restored starts, and an operator can trust a copy', async (t) => {
  const cluster = await RealCluster.start(t);
  const [idOfA, idOfB] = [await idOf(cluster, A), await idOf(cluster, B)];
  await answer(cluster, A, 'SET', 'key', 'kept');
  await cluster.kill(A, B, C);
  for (const index of cluster.indexes) copyOf(cluster.directoryOf(index))();
  for (const index of cluster.indexes) cluster.restart(index);
  for (const index of cluster.indexes) await untilTrusted(cluster, index);
  assert.equal(await answer(cluster, B, 'GET', 'key'), '$4\r\nkept\r\n');

  await cluster.kill(A, B);
  // If the survivor leads, the copy could hear from it before it steps down, and would name it as the leader.
  await poll(
    'the survivor does not lead',
    async () => ((await cluster.status(C))?.role ?? 'leader') !== 'leader',
  );
  copyOf(cluster.directoryOf(B))();
  cluster.restart(B);
  await assertWaitsFor(cluster, B, idOfA);
  const trust = ['member', 'trust', idOfB];
  const unconfirmed = await paxosctlAt(cluster, [B], trust);
  assert.equal(unconfirmed.code, 4);
  assert.match(unconfirmed.error, /can lose acknowledged writes[^]*--yes/);
  assert.match(succeeded(await paxosctlAt(cluster, [B], [...trust, '--yes'])).out, /votes again/);
  assert.equal(await answer(cluster, B, 'GET', 'key'), '$4\r\nkept\r\n');
  assert.match(succeeded(await paxosctlAt(cluster, [B], trust)).out, /is not quarantined/);
});

test('the only voter starts from a copy', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  await answer(cluster, A, 'SET', 'key', 'kept');
  await cluster.kill(A);
  copyOf(cluster.directoryOf(A))();
  cluster.restart(A);
  await untilTrusted(cluster, A);
  assert.equal(await answer(cluster, A, 'GET', 'key'), '$4\r\nkept\r\n');
});

for (const [before, after] of [
  [1, 3],
  [3, 5],
] as const) {
  test(`copies of all voters rejoin a cluster that has since grown from ${before} to ${after}`, async (t) => {
    const cluster = await RealCluster.startUnjoined(t, after);
    const [first, added] = [cluster.indexes.slice(0, before), cluster.indexes.slice(before)];
    const restore = await growBeyondCopies(cluster, before);
    restore();
    for (const index of added) cluster.restart(index);
    for (const index of added) await idOf(cluster, index);
    for (const index of first) cluster.restart(index);
    for (const index of first) await untilTrusted(cluster, index);
    for (const index of cluster.indexes)
      assert.equal(await answer(cluster, index, 'GET', 'key'), '$12\r\nacknowledged\r\n');
  });
}

test('a copy of a running replica is recognized when it is written over the directory after a shutdown', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const [directory, copy] = [cluster.directoryOf(A), temporaryDirectory(t, 'copy')];
  await eventually('the stamp is written', () => existsSync(path.join(directory, 'stamp')));
  cluster.signal(A, 'SIGSTOP');
  cpSync(directory, copy, { recursive: true });
  cluster.signal(A, 'SIGCONT');
  cluster.signal(A, 'SIGTERM');
  await eventually('the replica has exited', () => !cluster.isRunning(A));
  execFileSync('cp', ['-a', `${copy}/.`, directory]);
  cluster.restart(A);
  await eventually('the copy is recognized', () => /is a copy \(the file stamp/.test(cluster.story()));
});
