/**
 * Load makes three replicas slower, and nothing else happens: no request fails, no election begins, and a
 * follower that restarts catches up. `PAXOSKV_TEST_LOAD_SECONDS` makes each load last longer.
 */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import type { Redis } from 'ioredis';
import {
  type BulkLoad,
  CALLS_PER_SCRIPT,
  LARGE_VALUE_BYTES,
  LARGE_VALUES,
  LONG_SCRIPTS,
  PIPELINED_ZADDS,
} from '../../bench/overload/bulk-loads.ts';
import { startClosedLoop, startLightClient } from '../../bench/overload/generators.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { connectOnce, IS_ON_REDIS, startServers, withoutElection } from '../testing/servers-at-scale.ts';

/** By default a little longer than a request may wait for a cluster that makes no progress. */
const LOAD_MS = Number(process.env['PAXOSKV_TEST_LOAD_SECONDS'] ?? 2) * 1_000;
const CATCH_UP_DEADLINE_MS = 120_000;

/** Checks what a load has stored, given the number of its requests that succeeded. */
type Check = (redis: Redis, succeeded: number) => Promise<void>;

const checkRanking: Check = async (redis) => {
  // The clients start at different positions of their ring, so their first pipelines cover all members.
  assert.ok((await redis.zcard('bulk:ranking')) > 9_900);
};

const checkValues: Check = async (redis) => {
  const keys = await redis.keys('bulk:value:*');
  assert.equal(keys.length, LARGE_VALUES.clients);
  for (const key of keys) assert.equal(await redis.strlen(key), LARGE_VALUE_BYTES);
};

const checkCounters: Check = async (redis, succeeded) => {
  const counters = await redis.mget(await redis.keys('bulk:counter:*'));
  const calls = counters.reduce((sum, counter) => sum + Number(counter), 0);
  assert.equal(calls, succeeded * CALLS_PER_SCRIPT, 'each script ran exactly once');
};

function connect(t: TestContext, port: number): Redis {
  const redis = connectOnce(port);
  t.after(() => redis.disconnect());
  return redis;
}

/** Runs a load and a light client at each port during `work`. Returns how many bulk requests succeeded. */
async function underLoad(
  ports: readonly number[],
  load: BulkLoad,
  work: () => Promise<void>,
): Promise<number> {
  const bulk = await startClosedLoop(ports, load);
  const all = [bulk, ...(await Promise.all(ports.map(startLightClient)))];
  try {
    await work();
  } finally {
    await Promise.all(all.map((each) => each.stop()));
  }
  assert.deepEqual(
    all.map(({ outcomes }) => outcomes.errors),
    all.map(() => ({})),
    'neither the bulk load (first) nor a light client gets errors',
  );
  return bulk.outcomes.succeeded;
}

test('real load', async (t) => {
  const servers = await startServers(t);
  const port = servers.ports[0] as number;

  await t.test('one pipeline has 600 scripts that compute', (each) =>
    servers.withoutElection(async () => {
      const script = "local sum = 0 for i = 1, 500000 do sum = sum + i end return redis.call('INCR', 'runs')";
      const outcomes = await connect(each, port)
        .pipeline(Array.from({ length: 600 }, () => ['eval', script, 0]))
        .exec();
      assert.deepEqual(
        outcomes?.map(([error, reply]) => error?.message ?? reply),
        Array.from({ length: 600 }, (_, index) => index + 1),
      );
    }),
  );

  for (const [name, load, check] of [
    ['100 clients send pipelines of 1,000 ZADDs', PIPELINED_ZADDS, checkRanking],
    ['50 clients write values of 1 MiB', LARGE_VALUES, checkValues],
    ['50 clients run scripts of 5,000 calls', LONG_SCRIPTS, checkCounters],
  ] as const) {
    await t.test(name, (each) =>
      servers.withoutElection(async () => {
        const succeeded = await underLoad(servers.ports, load, () => pause(LOAD_MS));
        await check(connect(each, port), succeeded);
      }),
    );
  }
});

/** Kills the follower, keeps it away for a while, and waits until it has caught up with a log that grows. */
async function restartAndCatchUp(cluster: RealCluster, leader: number, follower: number): Promise<void> {
  await cluster.kill(follower);
  await pause(LOAD_MS);
  cluster.restart(follower);
  const hasCaughtUp = async (): Promise<boolean> => {
    const chosen = (await cluster.status(leader))?.chosen ?? Infinity;
    // A replica of a busy cluster is always a little behind, so it gets a second to reach that slot.
    await pause(1_000);
    const status = await cluster.status(follower);
    return status !== undefined && status.ready && status.applied >= chosen;
  };
  await poll('the follower has caught up', hasCaughtUp, CATCH_UP_DEADLINE_MS);
}

test('a follower that restarts catches up while the load continues', { skip: IS_ON_REDIS }, async (t) => {
  const cluster = await RealCluster.start(t);
  for (const [name, load, check] of [
    ['of 1 MiB values', LARGE_VALUES, checkValues],
    ['of scripts', LONG_SCRIPTS, checkCounters],
  ] as const) {
    await t.test(`under a load ${name}`, async (each) => {
      const leader = await cluster.leader();
      const follower = (leader + 1) % 3;
      const others = cluster.indexes.filter((index) => index !== follower);
      const ports = others.map((index) => cluster.address(index).redisPort);
      await withoutElection(cluster, async () => {
        const succeeded = await underLoad(ports, load, () => restartAndCatchUp(cluster, leader, follower));
        await check(connect(each, cluster.address(follower).redisPort), succeeded);
      });
    });
  }
});
