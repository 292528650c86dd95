import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { imagesOfRelease, NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { fromGatewayBinding } from './testing/application.ts';
import {
  assertFilled,
  assertSplitPodsGone,
  fill,
  shardsReady,
  SPLIT_MS,
  startShardedApplication,
} from './testing/shards.ts';
import { startSidekiq } from './testing/sidekiq.ts';
import { story, UNBOUND } from './testing/story.ts';

story(
  'a cluster of release 0.6.0 grows to four shards with TLS, while Sidekiq uses database 1',
  async (world) => {
    const { context, log } = world;
    if (spawnSync('sidekiq', ['--version']).status !== 0) {
      assert.ok(!THOROUGH, 'the release check needs Sidekiq');
      context.skip('Sidekiq is not installed');
      return;
    }
    const cluster = await world.createCluster(THOROUGH ? 3 : 1, {
      image: imagesOfRelease('0.6.0').node,
      tls: { managed: true },
    });
    await fill(cluster, 'from 0.6.0');
    // A shard with a single replica has no quorum while its pod restarts.
    await cluster.patch({
      image: NODE_IMAGE,
      gateway: { ...UNBOUND, ...(!THOROUGH && { quorumTimeoutSeconds: 300 }) },
    });
    await cluster.healthy(SPLIT_MS);
    const podIds = async (): Promise<string[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
    const pods = await podIds();
    const application = await startShardedApplication(cluster, [fromGatewayBinding('REDIS_CA', 'ca.crt')]);
    const finishSidekiq = await startSidekiq(context, cluster);

    await assert.rejects(cluster.patch({ shards: 2 }), /must be 1 at first/);
    for (const shards of [1, 2, 4]) {
      await cluster.patch({ shards });
      await shardsReady(world, cluster, shards);
      log(JSON.stringify(await application.assertExact()));
      await assertFilled(cluster, 'from 0.6.0');
    }
    log(`Sidekiq has run ${await finishSidekiq()} jobs`);
    assert.deepEqual(await podIds(), pods, 'sharding restarts no replica');
    await assertSplitPodsGone(cluster);

    await cluster.patch({ pod: { annotations: { restarted: 'once' } } });
    await shardsReady(world, cluster, 4);
    assert.equal((await application.assertExact()).closedConnections, 0);
  },
);
