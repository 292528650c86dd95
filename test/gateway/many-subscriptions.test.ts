/** The number of a subscriber's channels does not decide whether it survives the failure of its replica. */
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { LargeSubscriber } from './testing/large-subscriber.ts';

const SMALLEST_GATEWAY = [...FOLLOW_LEADER, '--memory-limit=128MiB'];

for (const [kind, users] of [
  ['channel', 100_000],
  ['pattern', 3_000],
] as const) {
  test(`a subscriber of ${users} ${kind}s misses nothing while its replicas are stopped, killed and paused`, async (t) => {
    const cluster = await RealCluster.start(t);
    const gateway = await RealGateway.start(cluster, { t, args: SMALLEST_GATEWAY });
    const subscriber = await LargeSubscriber.start(t, gateway.port, kind, users);
    for (const signal of ['SIGTERM', 'SIGKILL', 'SIGSTOP'] as const) {
      await subscriber.works();
      // A subscriber does not follow the leader, so the fault may have to hit any replica.
      const serving = await replicaOfSubscriber(cluster);
      cluster.signal(serving, signal);
      if (signal !== 'SIGSTOP') await cluster.ended(serving);
      await subscriber.works();
      if (signal === 'SIGSTOP') cluster.signal(serving, 'SIGCONT');
      else cluster.restart(serving);
      await cluster.allReady();
    }
    await subscriber.works();
    await subscriber.finish();
  });
}

test('subscriptions that do not fit in the gateway work until their replica fails, and then close', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t, args: SMALLEST_GATEWAY });
  const large = await LargeSubscriber.start(t, gateway.port, 'channel', 120_000);
  const serving = await replicaOfSubscriber(cluster);
  const small = await LargeSubscriber.start(t, gateway.port, 'channel', 2_000);
  await large.works();
  await large.finish();
  await cluster.kill(serving);
  await eventually('the large subscriber is disconnected', () => large.isClosed);
  await eventually('a replica logs the reason', () =>
    cluster.story().includes('its subscriptions did not fit in the memory of the gateway'),
  );
  await small.works();
  await small.finish();
});

/** A replica that has just been continued may still have the stream that the subscriber has left. */
function replicaOfSubscriber(cluster: RealCluster): Promise<number> {
  return eventually('exactly one replica has a subscriber', async () => {
    const serving: number[] = [];
    for (const index of cluster.indexes) {
      const connection = await RespConnection.open(cluster.address(index).redisPort);
      if (/pubsub_clients:[1-9]/.test((await connection.ask('INFO', 'clients')) ?? '')) serving.push(index);
      connection.close();
    }
    return serving.length === 1 && serving[0];
  });
}
