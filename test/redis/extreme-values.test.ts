/** Values at the edge of their range, on real replicas and beside a real Redis. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { commandByName } from '../../node/src/kv/execution/registry.ts';
import { Caller } from '../../node/src/kv/testing/caller.ts';
import { StoreReplica } from '../../node/src/replica/testing/store-replica.ts';
import { denseCounter } from '../../node/src/servers/resp/testing/hostile-requests.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { runServer } from '../../node/src/servers/resp/testing/running-server.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const skip = existsSync(REDIS) ? false : `${REDIS} is not installed`;
const LARGEST = '9223372036854775807';

test(
  'PFCOUNT agrees with Redis on overwritten registers, unless the estimate overflows',
  { skip },
  async (t) => {
    const ours = await RespConnection.open((await runServer(t, new StoreReplica())).port);
    const redis = await RespConnection.open(await startRedis(t));
    t.after(() => [ours, redis].forEach((connection) => connection.close()));
    for (let register = 0; register < 64; register += 1) {
      for (const keys of [['counter'], ['counter', 'absent']]) {
        const [actual, expected] = await Promise.all(
          [ours, redis].map(async (connection) => {
            await connection.ask('SET', 'counter', denseCounter(register));
            return await connection.ask('PFCOUNT', ...keys);
          }),
        );
        // The estimate is about 0.72 × 2^(14 + register), which needs more than 63 bits from 50 on.
        assert.equal(actual, register < 50 ? expected : `:${LARGEST}\r\n`, `registers of ${register}`);
      }
    }
  },
);

test('under version 3, commands return what release 0.2.0 puts into its digest', () => {
  const caller = new Caller();
  caller.store.state.agreedVersion = 3;
  caller.words('SET', 'counter', denseCounter(63), 'PXAT', LARGEST);
  assert.equal(caller.call('PFCOUNT counter'), Number.POSITIVE_INFINITY);
  assert.equal(caller.call('PEXPIRETIME counter'), 2n ** 63n);
});

test('a cluster returns the largest integer for a count or an expiry time that overflows', async (t) => {
  const cluster = await RealCluster.start(t);
  const client = await RespConnection.open(cluster.address(await cluster.leader()).redisPort);
  t.after(() => client.close());
  const largest = `:${LARGEST}\r\n`;
  assert.equal(await client.ask('SET', 'counter', denseCounter(63), 'PXAT', LARGEST), '+OK\r\n');
  assert.equal(await client.ask('PFCOUNT', 'counter'), largest);
  assert.equal(await client.ask('PEXPIRETIME', 'counter'), largest);
  for (const words of ['MULTI', 'SET other 1', 'PFCOUNT counter', 'PEXPIRETIME counter']) {
    await client.ask(...words.split(' '));
  }
  assert.equal(await client.ask('EXEC'), `*3\r\n+OK\r\n${largest}${largest}`);
  await cluster.assertSameState();
});

test('a geospatial search with a million options finishes', () => {
  const caller = new Caller();
  caller.call('GEOADD places 13 52 here');
  const search = 'found places FROMMEMBER here BYRADIUS 1 m'.split(' ');
  const options = Array.from({ length: 1_000_000 }, () => 'STOREDIST');
  const code = commandByName('GEOSEARCHSTORE')?.code ?? 0;
  assert.equal(
    caller.store.executor.execute(code, [...search, ...options], { nowMs: caller.nowMs, random: 0 }),
    1,
  );
});
