import assert from 'node:assert/strict';
import { fromGatewayBinding } from './testing/application.ts';
import { Cluster } from './testing/cluster.ts';
import {
  assertFilled,
  assertSplitPodsGone,
  fill,
  shardsReady,
  SPLIT_MS,
  startShardedApplication,
} from './testing/shards.ts';
import { SMALL_SPEC, story, UNBOUND } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

story(
  'a new sharded cluster serves through a gateway, and returns with its retained volumes',
  async (world) => {
    const { namespace, log } = world;
    const cluster = new Cluster(namespace, 'demo');
    const networkPolicy = { clients: [{ podSelector: { matchLabels: { 'paxoskv.dev/e2e': 'client' } } }] };
    const spec = { ...SMALL_SPEC, replicas: 1, shards: 2, tls: { managed: true }, networkPolicy };
    await cluster.apply({ ...spec, gateway: UNBOUND });
    await shardsReady(world, cluster, 2);
    await assert.rejects(cluster.patch({ shards: 3 }), /must be a multiple of its previous value/);
    const { members = [] } = (await cluster.read()).status?.shards ?? {};
    assert.deepEqual(
      members.map(({ name, slots }) => `${name} ${slots}`),
      ['demo 0-8191', 'demo-s1 8192-16383'],
    );
    await assertSplitPodsGone(cluster);

    await world.context.test('a client without cluster mode uses both shards', async () => {
      const application = await startShardedApplication(cluster, [fromGatewayBinding('REDIS_CA', 'ca.crt')]);
      log(JSON.stringify(await application.assertExact()));
    });

    await fill(cluster, 'kept');
    await cluster.remove();
    await untilTrue('all shards are gone', SPLIT_MS, async () => {
      return (await namespace.list('paxoscluster,pods', 'paxoskv.dev/shard-of=demo')).length === 0;
    });
    await cluster.apply(spec);
    await shardsReady(world, cluster, 2);
    await assertFilled(cluster, 'kept');
  },
);
