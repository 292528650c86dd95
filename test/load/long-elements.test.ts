/** Long elements on real replicas. It writes gigabytes, so it runs only with PAXOSKV_TEST_LARGEST=1. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealOperator } from '../testing/operator.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const skip = process.env['PAXOSKV_TEST_LARGEST'] !== '1';

test('a replica that was away gets elements of 100 MiB with a snapshot', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const operator = new RealOperator(cluster);
  const connect = (index: number): Redis => {
    const { host, redisPort: port } = cluster.address(index);
    const redis = new Redis({ host, port, retryStrategy: () => null });
    t.after(() => redis.disconnect());
    return redis;
  };
  const leader = await cluster.leader();
  const [away = -1, other = -1] = cluster.indexes.filter((index) => index !== leader);
  await cluster.kill(away);
  const element = randomBytes(100 * 2 ** 20);
  const written = await connect(leader).pipeline().hset('hash', 'f', element).rpush('list', element).exec();
  // An error of ioredis holds the arguments of its command, which a failed assertion would try to print.
  assert.deepEqual(
    written?.map(([error, reply]) => error?.message ?? reply),
    [1, 1],
  );
  for (const index of [leader, other]) {
    assert.equal((await operator.ask(index, 'POST', '/v1/snapshot'))?.status, 200);
    await eventually(`replica ${index} has truncated its log`, () =>
      readdirSync(cluster.directoryOf(index)).includes('log-000000000001') ? undefined : true,
    );
  }
  cluster.restart(away);
  await cluster.ready(away);
  const redis = connect(away);
  assert.ok((await redis.hgetBuffer('hash', 'f'))?.equals(element));
  assert.ok((await redis.lpopBuffer('list'))?.equals(element));
  assert.ok(cluster.lines(away).some((line) => line.includes('installed a snapshot of ')));
  await cluster.assertSameState();
});
