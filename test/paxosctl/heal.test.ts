/** `paxosctl heal`, with real processes that lose their directories. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctl, paxosctlAt, succeeded, succeeds } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

test('one lost disk is replaced, even by two healers at once; two lost disks bootstrap no second cluster', async (t) => {
  const cluster = await RealCluster.start(t);
  const run = (...args: string[]) => paxosctlAt(cluster, cluster.indexes, args);
  const loseDisks = async (...indexes: number[]): Promise<void> => {
    await cluster.kill(...indexes);
    for (const index of indexes) {
      rmSync(cluster.directoryOf(index), { recursive: true });
      cluster.restart(index);
      await eventually('it answers', () => cluster.status(index));
    }
  };
  await succeeds(() => run('put', 'greeting', 'hello'));

  await loseDisks(await cluster.leader());
  for (const said of await Promise.all([run('heal'), run('heal')])) succeeded(said);
  const { out, error } = await succeeds(() => run('status'));
  assert.match(out + error, /3 of 3 voters/);
  await cluster.assertSameState();
  assert.match((await succeeds(() => run('get', 'greeting'))).out, /hello/);

  await loseDisks(0, 1);
  await eventually('nobody leads', async () => (await cluster.status(2))?.role !== 'leader');
  const hopeless = await run('heal', '--wait=1s');
  assert.equal(hopeless.code, 1);
  assert.match(hopeless.out, /paxosctl recover/);
  for (const index of [0, 1]) assert.equal((await cluster.status(index))?.cluster, null);
});

test('a cluster is not whole while a replica in --endpoints is no member', async (t) => {
  const cluster = await RealCluster.start(t);
  const run = (...args: string[]) => paxosctlAt(cluster, cluster.indexes, args);
  const failsWith = (words: string) =>
    eventually(`heal says "${words}"`, async () => {
      const { code, out } = await run('heal', '--wait=1ms');
      return code === 1 && out.includes(words);
    });
  const { id } = await eventually('it answers', () => cluster.status(2));
  await cluster.kill(2);
  await succeeds(() => run('member', 'remove', id));
  await failsWith('ECONNREFUSED');

  rmSync(cluster.directoryOf(2), { recursive: true });
  cluster.restart(2);
  await failsWith('paxosctl member add');
});

test('replicas of two clusters are not taken for one whole cluster', async (t) => {
  const clusters = [await RealCluster.start(t, 1), await RealCluster.start(t, 1)];
  const endpoints = clusters.map((cluster) => `127.0.0.1:${cluster.address(0).adminPort}`);
  const { code, out } = await paxosctl(['heal', '--wait=1ms', `--endpoints=${endpoints.join()}`]);
  assert.equal(code, 1, out);
  assert.match(out, /belong to 2 clusters/);
});
