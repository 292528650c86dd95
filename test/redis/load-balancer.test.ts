/** Redis Cluster clients that reach the replicas only through one address. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import net from 'node:net';
import { pipeline } from 'node:stream';
import { test } from 'node:test';
import { Cluster, Redis } from 'ioredis';
import { createCluster } from 'redis';
import { RealCluster } from '../testing/real-cluster.ts';

const host = '127.0.0.1';

test('behind a load balancer, every replica is the same single master, and cluster clients work', async (t) => {
  let connections = 0;
  const balancer = net.createServer((client) => {
    connections += 1;
    const replica = net.connect(cluster.address(connections % 3).clusterPort, host);
    pipeline(client, replica, client, () => client.destroy());
  });
  await once(balancer.listen(0, host), 'listening');
  t.after(() => balancer.close());
  const { port } = balancer.address() as net.AddressInfo;
  const cluster = await RealCluster.start(t, 3, { loadBalancer: `${host}:${port}` });

  const id = '1'.padStart(40, '0');
  for (const { clusterPort } of cluster.addresses) {
    const redis = new Redis(clusterPort, host);
    t.after(() => redis.disconnect());
    assert.equal(await redis.set('key', 'without MOVED'), 'OK');
    assert.deepEqual(await redis.cluster('SLOTS'), [[0, 16_383, [host, port, id, []]]]);
    assert.equal(await redis.cluster('MYID'), id);
    assert.match(
      String(await redis.cluster('NODES')),
      new RegExp(`^${id} ${host}:${port}@\\d+ myself,master .* 0-16383\n$`),
    );
    assert.deepEqual(JSON.stringify(await redis.call('CLUSTER', 'SHARDS')).match(/"port",\d+/g), [
      `"port",${port}`,
    ]);
    assert.deepEqual((await redis.role())[2], []);
    assert.match(await redis.info('replication'), /connected_slaves:0/);
    redis.disconnect();
  }

  const io = new Cluster([{ host, port }]);
  const node = createCluster({ rootNodes: [{ url: `redis://${host}:${port}` }] });
  try {
    await node.connect();
    await io.set('key', 'through the balancer');
    assert.equal(await node.get('key'), 'through the balancer');
  } finally {
    io.disconnect();
    node.destroy();
  }
});
