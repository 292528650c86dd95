import assert from 'node:assert/strict';
import type { Pod } from './testing/kube.ts';
import { ON_CONTROL_PLANE } from './testing/nodes.ts';
import { installOperator } from './testing/placement.ts';
import { assertFilled, fill, shardsReady, SPLIT_MS, startShardedApplication } from './testing/shards.ts';
import { story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

story(
  "a split completes although the node of the source's leader loses power and the operator restarts",
  async (world) => {
    const { namespace, nodes, operator, log } = world;
    await installOperator(world, false);
    const cluster = await world.createCluster(3, { shards: 1, gateway: ON_CONTROL_PLANE });
    await shardsReady(world, cluster, 1);
    await fill(cluster, 'before the split');
    const application = await startShardedApplication(cluster);

    const { nodeName = '' } = (await namespace.get<Pod>('pod', await cluster.leader())).spec;
    await cluster.patch({ shards: 2 });
    await untilTrue('the new shard follows its source', SPLIT_MS, async () => {
      return (await cluster.read()).status?.shards?.split?.phase === 'Following';
    });
    await nodes.kill(nodeName);
    assert.equal((await cluster.read()).status?.shards?.count, 1, 'the node failed during the split');
    await operator.scale(0);
    await application.assertExact();
    await operator.scale(1);
    await cluster.condition('Degraded', ({ status }) => status === 'True', SPLIT_MS);
    await nodes.start(nodeName);

    await shardsReady(world, cluster, 2);
    const report = await application.assertExact();
    log(JSON.stringify(report));
    assert.equal(report.closedConnections, 0);
    await assertFilled(cluster, 'before the split');
  },
  { workers: 3, installed: false },
);
