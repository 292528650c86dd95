/** Programs that use pub/sub through a cluster client, before and after a split. See README.md. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import { LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { inJava, inNode, JudgingApplication } from './testing/judging-application.ts';
import { installAll, JAVA_LIBRARIES } from './testing/languages.ts';

const missing = await installAll(['node', 'java']);

test(
  "Socket.IO's fetchSockets() works with the cluster client of ioredis",
  { skip: missing.get('node') ?? false },
  async (t) => {
    // The adapter adds up the subscribers that the master and each of its replicas report.
    const cluster = await ShardedCluster.start(t, { ...LIMITED_REPLICAS, shards: 0, replicas: 3 });
    const application = inNode('socket-io-rooms.mjs', 'cluster');
    const servers = new JudgingApplication(t, application, cluster.address(0).clusterPort);
    for (const number of [0, 1]) await servers.ask(number);
    await cluster.growTo(2);
    for (const number of [2, 3]) await servers.ask(number);
  },
);

test(
  'Lettuce keeps the shard channels that a split does not move, and is told of the others',
  { skip: missing.get('java') ?? false },
  async (t) => {
    const cluster = await ShardedCluster.start(t, { ...LIMITED_REPLICAS, shards: 1 });
    const application = inJava(JAVA_LIBRARIES, 'LettuceShardChannels.java');
    const subscriber = new JudgingApplication(t, application, cluster.address(0).clusterPort);
    assert.equal(await subscriber.ask(0), '', 'subscriptions have ended before the split');
    await cluster.growTo(2);
    const ended = (await subscriber.ask(1)).match(/\S+/g) ?? [];
    const staying = ended.filter((channel) => cluster.shardOf(keySlot(channel)) === 0);
    assert.deepEqual(
      staying,
      [],
      'the subscriptions of these channels have ended, although they did not move',
    );
  },
);
