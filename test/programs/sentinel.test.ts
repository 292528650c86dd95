/** Clients in Python, Go and Java that are configured for Redis Sentinel, with their default settings. */
import path from 'node:path';
import { test } from 'node:test';
import { poll } from '../testing/poll.ts';
import { RealCluster, LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { namedBy } from '../testing/sentinel.ts';
import { installAll } from './testing/languages.ts';
import { REDISSON, SENTINEL_CLIENTS, SentinelWriter } from './testing/sentinel-writer.ts';
import { startService } from './testing/service.ts';

const sentinel = { masterName: 'mymaster' };
const skipped = await installAll(SENTINEL_CLIENTS.map(({ language }) => language));
const withoutJava = skipped.get('java') ?? false;

/** The replica that the first Sentinel names. The clients ask that one first. */
async function namedReplica(cluster: RealCluster): Promise<number> {
  return await poll('a master is named', async () => {
    const named = await namedBy(cluster, 0, sentinel.masterName);
    return named >= 0 ? named : undefined;
  });
}

test('clients lose no acknowledged write when the named replica is killed', async (t) => {
  const cluster = await RealCluster.start(t, 3, { ...LIMITED_REPLICAS, sentinel });
  await namedReplica(cluster);
  const ports = cluster.indexes.map((index) => cluster.sentinelPort(index));
  const writers = new Map<string, SentinelWriter>();
  for (const client of SENTINEL_CLIENTS.filter(({ language }) => skipped.get(language) === undefined)) {
    const writer = new SentinelWriter(t, client, ports);
    writers.set(client.name, writer);
    // They start one after the other, because together they would starve the replicas.
    await writer.progress();
  }

  const named = await namedReplica(cluster);
  await cluster.kill(named);
  for (const { name, language } of SENTINEL_CLIENTS) {
    await t.test(name, { skip: skipped.get(language) ?? false }, async () => {
      const writer = writers.get(name) as SentinelWriter;
      await writer.progress();
      await writer.assertNothingLost(cluster.address((named + 1) % 3).redisPort);
    });
  }
});

// Redisson refuses to start unless it reaches Sentinels at two different addresses.
test('Redisson needs only one address of a Service or load balancer', { skip: withoutJava }, async (t) => {
  let ready = [0, 1, 2];
  const redisPort = await startService(t, () => ready.map((index) => cluster.address(index).redisPort));
  const sentinels = (): number[] => ready.map((index) => cluster.sentinelPort(index));
  const [port, secondPort] = [await startService(t, sentinels), await startService(t, sentinels)];
  const options = [
    `--sentinel-master-address=127.0.0.1:${redisPort}`,
    `--sentinel-addresses=127.0.0.1:${port},127.0.0.1:${secondPort}`,
  ];
  const cluster: RealCluster = await RealCluster.start(t, 3, {
    ...LIMITED_REPLICAS,
    sentinel,
    loadBalancer: '127.0.0.1',
    program: path.join(import.meta.dirname, 'testing/replica-with-options.ts'),
    environment: { ...LIMITED_REPLICAS.environment, REPLICA_OPTIONS: options.join(' ') },
  });
  const writer = new SentinelWriter(t, REDISSON, [port]);
  await writer.progress();

  const leader = await cluster.leader();
  ready = ready.filter((index) => index !== leader);
  await cluster.kill(leader);
  await writer.progress();
  await writer.assertNothingLost(redisPort);
});
