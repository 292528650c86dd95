/** Replicas compare their digests by themselves. One that differs from a quorum stops, and keeps its data. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import type { Divergence } from '../../node/lib/admin-api/divergence.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { FAULTY_REPLICA, setFaults } from '../testing/machine-faults.ts';
import { jsonOf, paxosctl, paxosctlAt, succeeded, succeeds } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { answer, idOf } from './testing/requests.ts';

const program = path.join(import.meta.dirname, '../testing/flipping-replica.ts');
const BALANCE = '$7\r\nbalance\r\n';

function admin(cluster: RealCluster, index: number, route: string, method = 'GET'): Promise<Response> {
  return fetch(`http://127.0.0.1:${cluster.address(index).adminPort}${route}`, { method });
}

/** Changes one byte at a replica, and logs a command whose reply shows that. */
async function diverge(cluster: RealCluster, index: number, via: number): Promise<void> {
  await answer(cluster, via, 'SET', 'victim', 'balance');
  await cluster.assertSameState();
  process.kill(cluster.pid(index), 'SIGUSR2');
  await eventually('the byte is flipped', () => cluster.lines(index).join().includes('flipped a byte'));
  assert.equal(await answer(cluster, via, 'GETEX', 'victim', 'PERSIST'), BALANCE);
}

async function untilStopped(cluster: RealCluster, index: number): Promise<Divergence> {
  const divergence = await poll(
    `replica ${index} has stopped`,
    async () => (await cluster.status(index))?.divergence ?? undefined,
  );
  const status = await cluster.status(index);
  assert.deepEqual([status?.ready, status?.role, status?.leader], [false, 'follower', null]);
  assert.match(status?.unreadyReasons.join() ?? '', /its data differs from that of a quorum/);
  await assert.rejects(RespConnection.open(cluster.address(index).redisPort), /ECONNREFUSED/);
  return divergence;
}

test('a leader whose replies differ stops, also after a restart, while the others go on', async (t) => {
  const cluster = await RealCluster.start(t, 3, { program });
  const odd = await cluster.leader();
  const [one = 0, other = 0] = cluster.indexes.filter((index) => index !== odd);
  const id = await idOf(cluster, odd);
  await diverge(cluster, odd, one);
  const divergence = await untilStopped(cluster, odd);
  assert.match(
    divergence.evidence,
    /^the digest of the log at slot \d+ is \w{16} here, but \w{16} on the replicas/,
  );
  assert.equal(await answer(cluster, one, 'SET', 'later', '1'), '+OK\r\n');
  assert.equal(await answer(cluster, other, 'GET', 'victim'), BALANCE);
  assert.match(await (await admin(cluster, odd, '/metrics')).text(), /^paxoskv_is_diverged 1$/m);
  const status = await succeeds(() => paxosctlAt(cluster, [one], ['status']));
  assert.match(status.out, new RegExp(`${id} +diverged`));
  assert.match(status.error, /back it up before you replace it/);
  const verified = await paxosctlAt(cluster, [one], ['verify', '--output', 'json']);
  const states = (jsonOf(verified) as { id: string; state: string }[]).map(
    (row) => `${row.id === id} ${row.state}`,
  );
  assert.deepEqual([verified.code, states.toSorted()], [1, ['false same', 'false same', 'true different']]);

  // Only a person who names the replica gets its data.
  for (const route of ['/v1/backup', '/v1/log/entries'])
    assert.equal((await admin(cluster, odd, route)).status, 503);
  const file = path.join(scratchDirectory(), 'evidence');
  const backup = succeeded(
    await paxosctlAt(cluster, [one], ['backup', file, '--replica', id, '--allow-stale']),
  );
  assert.match(backup.error, /differs from that of a quorum/);
  assert.ok(readFileSync(file).includes('calance'), 'the backup has the flipped value');

  await cluster.kill(odd);
  cluster.restart(odd);
  assert.deepEqual(await untilStopped(cluster, odd), divergence);
  // The stopped replica does not vote, so the loss of another one is the loss of the quorum.
  await cluster.kill(other);
  await poll('nobody leads', async () => (await cluster.status(one))?.leader === null);
  cluster.restart(other);

  // The fault was in memory, so the replayed log is right.
  cluster.signal(odd, 'SIGTERM');
  await cluster.ended(odd);
  const verdict = await paxosctl(['verify', '--dir', cluster.directoryOf(odd)]);
  assert.deepEqual([verdict.code, / diverged /.test(verdict.out)], [1, true]);
  await cluster.kill(one);
  const mixed = await paxosctl([
    'recover',
    '--dir',
    cluster.directoryOf(odd),
    '--dir',
    cluster.directoryOf(one),
  ]);
  assert.match(mixed.error, /differs from that of a quorum[^]*omit this directory/);
  cluster.restart(one);
  rmSync(path.join(cluster.directoryOf(odd), 'diverged'));
  cluster.restart(odd);
  await cluster.allReady();
  await cluster.assertSameState();
});

test('a replica whose stored data differs stops after a content check', async (t) => {
  const cluster = await RealCluster.start(t, 3, { program, environment: { VERIFY_INTERVAL: '1s' } });
  await answer(cluster, 0, 'SET', 'victim', 'balance');
  await answer(cluster, 2, 'GET', 'victim');
  process.kill(cluster.pid(2), 'SIGUSR2');
  assert.match((await untilStopped(cluster, 2)).evidence, /^the digest of the contents/);
  for (const index of [0, 1]) assert.equal(await answer(cluster, index, 'GET', 'victim'), BALANCE);
});

test('a replica that returns with other data stops before a snapshot replaces it', async (t) => {
  const cluster = await RealCluster.start(t, 3, { program });
  await answer(cluster, 0, 'SET', 'victim', 'balance');
  await answer(cluster, 0, 'SET', 'trigger', '1');
  await answer(cluster, 0, 'GETEX', 'victim', 'PERSIST');
  // Its peers will have only the checkpoints of these slots.
  const client = await RespConnection.open(cluster.address(0).redisPort);
  for (let count = 0; count < 130; count += 1) await client.ask('INCR', 'count');
  await cluster.assertSameState();
  await cluster.kill(2);
  await answer(cluster, 0, 'INCR', 'count');
  for (let count = 0; count < 4_200; count += 1) await client.ask('INCR', 'count');
  for (let count = 0; count < 140; count += 1) await client.ask('SET', 'padding', 'x'.repeat(2 ** 20));
  client.close();
  for (const index of [0, 1]) {
    assert.equal((await admin(cluster, index, '/v1/snapshot', 'POST')).status, 200);
    await eventually(
      'the log is trimmed',
      () => !readdirSync(cluster.directoryOf(index)).includes('log-000000000001'),
    );
  }

  writeFileSync(path.join(cluster.directoryOf(2), 'flip'), '');
  cluster.restart(2);
  assert.equal((await untilStopped(cluster, 2)).slot % 64, 0);
  assert.deepEqual(
    readdirSync(cluster.directoryOf(2)).filter((name) => /^snapshot-\d+$/.test(name)),
    [],
  );
});

test('two voters that differ both report it, and both go on', async (t) => {
  const cluster = await RealCluster.start(t, 2, { program });
  await diverge(cluster, 1, 0);
  for (const index of cluster.indexes) {
    const peer = await idOf(cluster, 1 - index);
    await poll('the difference is reported', async () =>
      (await cluster.status(index))?.differences?.[0]?.includes(peer),
    );
    assert.match(await (await admin(cluster, index, '/metrics')).text(), /^paxoskv_differing_peers 1$/m);
    assert.equal(await answer(cluster, index, 'SET', 'later', '1'), '+OK\r\n');
  }
  assert.equal(cluster.lines(0).filter((line) => line.includes('differs from that of replica')).length, 1);
});

test('a replica with --debug-falsify-digests keeps serving', async (t) => {
  const cluster = await RealCluster.start(t, 3, { program: FAULTY_REPLICA });
  await cluster.kill(2);
  setFaults(cluster, 2, { options: ['--debug-falsify-digests'] });
  cluster.restart(2);
  await answer(cluster, 0, 'SET', 'key', 'value');
  await cluster.allReady();
  assert.equal((await paxosctlAt(cluster, [0], ['verify'])).code, 1);
  const { uptimeMs = 0 } = (await cluster.status(2)) ?? {};
  await poll(
    'three rounds have passed',
    async () => ((await cluster.status(2))?.uptimeMs ?? 0) > uptimeMs + 3_000,
  );
  for (const index of cluster.indexes) {
    const status = await cluster.status(index);
    assert.deepEqual([status?.ready, status?.divergence, status?.differences], [true, null, []]);
  }
});
