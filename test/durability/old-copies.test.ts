/** Copies from before the cluster grew, which start while the later voters are down. */
import assert from 'node:assert/strict';
import { existsSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { copyOf } from '../testing/directory-copy.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { addMember, growBeyondCopies, untilTrusted } from './testing/copies.ts';
import { answer, ask, idOf } from './testing/requests.ts';

const [A, B, C] = [0, 1, 2] as const;
const ACKNOWLEDGED = '$12\r\nacknowledged\r\n';

function peerAddress(cluster: RealCluster, index: number): string {
  return `127.0.0.1:${cluster.address(index).peerPort}`;
}

/** Waits until the copy has run long enough to be elected, and checks that it waits for these addresses. */
async function assertAwaits(cluster: RealCluster, copy: number, silent: readonly number[]): Promise<void> {
  const states = silent.map((index) => `${peerAddress(cluster, index)} has not answered`).join(' and ');
  const wait = `elects no leader while ${states}: `;
  const status = await poll(`the copy ${wait}`, async () => {
    const found = await cluster.status(copy);
    return found !== undefined && found.uptimeMs > 6_000 && found.unreadyReasons[0]?.includes(wait) && found;
  });
  assert.deepEqual([status.ready, status.leader], [false, null]);
  assert.match(status.unreadyReasons[0] ?? '', /empty directory.*paxosctl member trust.*--peers/);
  await eventually('the log names the addresses', () =>
    cluster.lines(copy).some((line) => line.includes(wait)),
  );
}

for (const [before, after, how] of [
  [1, 3, 'option'],
  [3, 5, 'file'],
] as const) {
  test(`copies of ${before} of ${after} voters wait for the addresses in the ${how}, and no write is lost`, async (t) => {
    const cluster = await RealCluster.startUnjoined(t, after);
    const [copies, added] = [cluster.indexes.slice(0, before), cluster.indexes.slice(before)];
    (await growBeyondCopies(cluster, before))();
    for (const index of copies) cluster.restartNamingPeers(index, how);
    for (const index of copies) await assertAwaits(cluster, index, added);
    assert.match((await ask(cluster, A, 'GET', 'key')) ?? '', /^-CLUSTERDOWN/);

    for (const index of added) cluster.restart(index);
    for (const index of copies) await untilTrusted(cluster, index);
    for (const index of cluster.indexes)
      assert.equal(await answer(cluster, index, 'GET', 'key'), ACKNOWLEDGED);
    assert.doesNotMatch(cluster.story(), /different histories/);
  });
}

test('an empty replica counts as an answer', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 3);
  (await growBeyondCopies(cluster, 1))();
  for (const index of [B, C]) rmSync(cluster.directoryOf(index), { recursive: true });
  cluster.restart(B);
  cluster.restartNamingPeers(A, 'option');
  await assertAwaits(cluster, A, [C]);
  cluster.restart(C);
  await untilTrusted(cluster, A);
  assert.equal(await answer(cluster, A, 'SET', 'key', 'new'), '+OK\r\n');
});

for (const how of ['option', 'file'] as const)
  test(`copies of a whole cluster do not wait for a removed member that the ${how} would name`, async (t) => {
    const cluster = await RealCluster.start(t);
    await answer(cluster, A, 'SET', 'key', 'acknowledged');
    succeeded(await paxosctlAt(cluster, [A, B], ['member', 'remove', await idOf(cluster, C)]));
    await cluster.ended(C);
    for (const index of [A, B]) {
      const directory = cluster.directoryOf(index);
      await eventually('the address is recorded', () =>
        existsSync(path.join(directory, 'vacated-addresses')),
      );
    }
    // After these writes and a snapshot, no replayed entry names the removed member.
    await write(cluster, A, 600);
    for (const index of [A, B])
      await fetch(`http://127.0.0.1:${cluster.address(index).adminPort}/v1/snapshot`, { method: 'POST' });
    await cluster.kill(A, B);
    for (const index of [A, B]) copyOf(cluster.directoryOf(index))();
    for (const index of [A, B]) cluster.restartNamingPeers(index, how);
    for (const index of [A, B]) await untilTrusted(cluster, index);
    assert.equal(await answer(cluster, B, 'GET', 'key'), ACKNOWLEDGED);
  });

test('a copy refuses to start with a malformed list of peers, and names the file', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 1);
  await idOf(cluster, A);
  await cluster.kill(A);
  copyOf(cluster.directoryOf(A))();
  writeFileSync(path.join(cluster.directoryOf(A), 'peers'), 'replica-1:seven\r\n');
  cluster.restart(A);
  assert.equal(await cluster.ended(A), 'exit code 2');
  assert.match(cluster.story(), /peers \(port of replica-1\).*seven/);
});

/** Each write takes a slot of its own. */
async function write(cluster: RealCluster, index: number, count: number): Promise<void> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  for (let written = 0; written < count; written += 1)
    assert.match((await connection.ask('INCR', 'count')) ?? '', /^:/);
  connection.close();
}

async function assertStaysApart(cluster: RealCluster): Promise<void> {
  for (const index of [B, C]) {
    await eventually(`replica ${index} logs the refusal`, () =>
      cluster.lines(index).some((line) => line.includes('have different histories')),
    );
  }
  await answer(cluster, B, 'SET', 'later', 'at the originals');
  await answer(cluster, A, 'SET', 'later', 'at the copy');
  assert.equal(await answer(cluster, A, 'GET', 'key'), '$4\r\ncopy\r\n');
  assert.equal(await answer(cluster, C, 'GET', 'key'), ACKNOWLEDGED);
  assert.equal(await answer(cluster, C, 'GET', 'later'), '$16\r\nat the originals\r\n');
}

async function untilReported(cluster: RealCluster, index: number): Promise<void> {
  await poll(`replica ${index} reports the other history`, async () =>
    (await cluster.status(index))?.differences?.some((text) => text.includes('different histories')),
  );
}

for (const longer of ['originals', 'copy'] as const) {
  test(`originals that nobody named never merge with a copy that has led, if the log of the ${longer} is longer`, async (t) => {
    const cluster = await RealCluster.startUnjoined(t, 3);
    const restore = await growBeyondCopies(cluster, 1);
    restore();
    cluster.restart(A);
    await untilTrusted(cluster, A);
    await answer(cluster, A, 'SET', 'key', 'copy');
    // Each of the four membership changes has taken 1,024 slots.
    if (longer === 'copy') await write(cluster, A, 4_500);
    for (const index of [B, C]) cluster.restart(index);
    for (const index of cluster.indexes) await untilReported(cluster, index);
    const [copy, original] = [await cluster.status(A), await cluster.status(B)];
    assert.equal((copy?.applied ?? 0) > (original?.applied ?? 0), longer === 'copy');
    await assertStaysApart(cluster);

    await cluster.kill(A, B, C);
    for (const index of cluster.indexes) cluster.restart(index);
    for (const index of cluster.indexes) await untilReported(cluster, index);
    assert.equal(await answer(cluster, A, 'GET', 'later'), '$11\r\nat the copy\r\n');
    await assertStaysApart(cluster);
  });
}

test('an original that was a learner in the copy never merges, although the copy has since changed its members', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 3);
  for (const index of cluster.indexes) await idOf(cluster, index);
  succeeded(await paxosctlAt(cluster, [A], ['bootstrap']));
  await cluster.ready(A);
  await addMember(cluster, [A], B);
  await cluster.ready(B);
  await cluster.kill(A);
  const restore = copyOf(cluster.directoryOf(A));
  cluster.restart(A);
  await cluster.ready(A);
  await answer(cluster, A, 'SET', 'key', 'acknowledged');
  await answer(cluster, B, 'GET', 'key');
  await write(cluster, B, 20);
  await cluster.kill(A, B);

  restore();
  cluster.restart(A);
  await untilTrusted(cluster, A);
  await answer(cluster, A, 'SET', 'key', 'copy');
  await addMember(cluster, [A], C);
  await cluster.ready(C);
  // Only the file of the new learner remembers where the copy began to lead.
  await cluster.kill(A, C);
  rmSync(path.join(cluster.directoryOf(A), 'fork-points'));
  cluster.restart(C);
  await idOf(cluster, C);
  cluster.restart(A);
  await eventually('the point is adopted', () =>
    existsSync(path.join(cluster.directoryOf(A), 'fork-points')),
  );
  cluster.restart(B);
  for (const index of cluster.indexes) await untilReported(cluster, index);
  const [copy, original] = [await cluster.status(A), await cluster.status(B)];
  assert.ok((original?.applied ?? Infinity) + 500 < (copy?.applied ?? 0), 'the original has fetched nothing');
});
