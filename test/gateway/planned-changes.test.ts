/**
 * Planned changes neither lose nor repeat the job of a busy worker, on either route and with either setting.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { StandbyPair } from '../testing/standby.ts';
import { BusyWorkers } from './testing/busy-workers.ts';

const portsOf = ({ addresses }: RealCluster): number[] => addresses.map(({ redisPort }) => redisPort);

test('busy workers get each job once while the replicas and the gateway are restarted', async (t) => {
  const cluster = await RealCluster.start(t);
  let gateway = await RealGateway.start(cluster, { t });
  const { port } = gateway;
  const workers = await BusyWorkers.start(t, [port, ...portsOf(cluster)]);
  for (const index of cluster.indexes) {
    cluster.signal(index, 'SIGTERM');
    await cluster.ended(index);
    cluster.restart(index);
    await cluster.allReady();
    await workers.work();
    assert.equal(await gateway.stop(), 0);
    gateway = await RealGateway.start(cluster, { t, port });
  }
  await workers.finish(port, [cluster]);
});

test('busy workers get each job once across switchovers', async (t) => {
  const pair = await StandbyPair.start(t, { replicas: 1 });
  const clusters = [pair.first.cluster, pair.second.cluster];
  const args = [`--standby-endpoints=127.0.0.1:${pair.second.cluster.address(0).redisPort}`];
  const { port } = await RealGateway.start(pair.first.cluster, { t, args });
  const workers = await BusyWorkers.start(t, [port, ...clusters.flatMap(portsOf)]);
  for (let count = 0; count < 2; count += 1) {
    succeeded(await pair.switchover());
    await workers.work();
  }
  await workers.finish(port, clusters);
});

test('busy workers get each job once across a split', async (t) => {
  const sharded = await ShardedCluster.start(t, { shards: 1, replicas: 1 });
  const source = sharded.shard(0).cluster;
  const { port } = await RealGateway.start(source, { t });
  const workers = await BusyWorkers.start(t, [port, ...portsOf(source)]);
  await sharded.growTo(2);
  await workers.finish(port, [source, sharded.shard(1).cluster]);
});
