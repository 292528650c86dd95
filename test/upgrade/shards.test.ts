/** Each shard has its own cluster version, so shards can be upgraded in any order, and during a split. */
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { CounterLoad } from '../sharding/testing/counter-load.ts';
import { incrementSpreadKeys } from '../sharding/testing/spread-keys.ts';
import { logged } from '../standby/testing/replicator-checks.ts';
import { replyOf } from '../standby/testing/single-requests.ts';
import { GATEWAY_PROGRAM, RealGateway } from '../testing/real-gateway.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { programsOf, releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { upgradeSite } from './testing/upgrade-site.ts';

const ORDERS = [
  [0, 1],
  [1, 0],
];

for (const release of releasesSupporting(5)) {
  describe(`shards of ${release.name}`, { skip: sourcesMissing(release) }, () => {
    // Gateways before release 0.5.0 cannot use upgraded shards.
    for (const order of release.version < 6 ? [] : ORDERS) {
      test(`serve clients and both gateways if shard ${order[0]} is upgraded first`, async (t) => {
        const older = programsOf(release);
        const cluster = await ShardedCluster.start(t, { program: older.replica });
        const clients = await Promise.all(
          [older.gateway, GATEWAY_PROGRAM].map(async (file) => {
            const gateway = await RealGateway.start(cluster.shard(0).cluster, {
              t,
              program: [process.execPath, file],
            });
            return await connectTo(t, gateway.port);
          }),
        );
        let count = 0;
        const increment = async (): Promise<void> => {
          for (const client of clients) {
            count += 1;
            for (const shard of order) assert.equal(await call(client, 'INCR', cluster.keyIn(shard)), count);
          }
        };
        const load = new CounterLoad(t);
        for (const site of cluster.shards) load.add(site.cluster);
        await increment();
        for (const shard of order) {
          await upgradeSite(cluster.shard(shard));
          await increment();
          await load.progress();
          for (const [index, client] of clients.entries()) {
            const user = `after-${shard}-${index}`;
            assert.equal(await call(client, 'ACL', 'SETUSER', user, 'on', '>secret'), 'OK');
            for (const each of order)
              assert.equal(await replyOf(cluster.address(each).clusterPort, ['AUTH', user, 'secret']), 'OK');
          }
        }
        await load.assertLinearizable();
      });
    }

    // Later versions rise only on request, which is refused during a split.
    if (release.version >= 6) return;

    test('finish a split once its source has the version of its target', async (t) => {
      const cluster = await ShardedCluster.start(t, { shards: 1, program: programsOf(release).replica });
      const split = await cluster.seedSplit(2);
      await upgradeSite(split.target);
      await split.startReplicator();
      await logged(split.target, new RegExp(`has cluster version ${release.version}, but`));
      await incrementSpreadKeys(cluster.address(0).clusterPort, 1);
      await upgradeSite(split.source);
      await split.finish();
      await incrementSpreadKeys(cluster.address(0).clusterPort, 2);
    });

    test('serve a given range again if only the target is upgraded', async (t) => {
      const cluster = await ShardedCluster.start(t, { shards: 1, program: programsOf(release).replica });
      await incrementSpreadKeys(cluster.address(0).clusterPort, 1);
      const split = await cluster.beginSplit();
      await split.runThrough('give');
      await upgradeSite(split.target);
      await split.startReplicator();
      // The target declines the range only if it hears of the source's version before it can take the range.
      await split.source.until(
        'the split ends',
        ({ handover }) => handover?.phase === 'reclaimed' || handover?.phase === 'completed',
      );
      await incrementSpreadKeys(cluster.address(0).clusterPort, 2);
    });
  });
}
