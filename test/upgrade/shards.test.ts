/** Each shard has its own cluster version, so shards can be upgraded one after the other. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CounterLoad } from '../sharding/testing/counter-load.ts';
import { replyOf } from '../standby/testing/single-requests.ts';
import { GATEWAY_PROGRAM, RealGateway } from '../testing/real-gateway.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { upgradeSite } from './testing/upgrade-site.ts';

const RELEASE = releaseNamed('0.6.0');

test(
  'upgraded shards serve clients and the gateways of both releases, and follow one that is finished',
  { skip: sourcesMissing(RELEASE) },
  async (t) => {
    const older = programsOf(RELEASE);
    const order = [1, 0];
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
    const url = `http://127.0.0.1:${cluster.address(1).adminPort}/v1/version`;
    assert.equal((await fetch(url, { method: 'POST', body: '{"version":8}' })).status, 200);
    await cluster.shard(0).until('it has followed the other shard', ({ version }) => version === 8);
    await increment();
    await load.assertLinearizable();
  },
);
