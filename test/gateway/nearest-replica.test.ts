import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GatewayLoad } from '../standby/testing/gateway-load.ts';
import { poll } from '../testing/poll.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ZonedCluster } from './testing/zoned-cluster.ts';

/** A busy machine can make a follower lag again, which doubles the wait for it. */
const CHOICE_MS_MAX = 120_000;

async function prefers(which: RealGateway, address: string): Promise<void> {
  const sample = `paxoskv_gateway_preferred_replica{address="${address}"} 1`;
  await poll(sample, async () => (await which.get('/metrics')).text.includes(sample), CHOICE_MS_MAX);
}

test('a gateway uses the follower in its zone while that keeps up, also when the leader dies', async (t) => {
  const cluster = await ZonedCluster.start(t);
  const leader = await cluster.leader();
  const near = cluster.replicas.find((replica) => replica !== leader) ?? assert.fail('there is no follower');
  cluster.near = near;
  const endpoints = cluster.replicas.map((replica) => cluster.addressOf(replica));
  const gateway = await RealGateway.start(endpoints, { t });
  const loyal = await RealGateway.start(endpoints, { t, args: ['--prefer=leader'] });

  await prefers(gateway, cluster.addressOf(near));
  await gateway.logged(/moving to the replica at .* which is nearer than the leader/);
  assert.ok((await gateway.metric('round_trip_seconds', cluster.addressOf(leader))) > 0);
  const load = await GatewayLoad.start(t, gateway.port);
  await load.works();

  cluster.congested = (await near.status())?.id;
  await gateway.logged(/leaving the nearest replica/);
  await prefers(gateway, cluster.addressOf(leader));
  await load.works();
  cluster.congested = undefined;
  await prefers(gateway, cluster.addressOf(near));
  await poll('the connections have returned', async () => {
    const moves = await gateway.metric('moves_total', 'nearest');
    return moves > 0 && moves >= (await gateway.metric('moves_total', 'leader'));
  });
  await load.works();
  await prefers(loyal, cluster.addressOf(leader));
  assert.doesNotMatch(loyal.output, /nearer than the leader/);

  const moves = await gateway.metric('moves_total');
  await leader.kill();
  await load.works();
  await load.works();
  await prefers(gateway, cluster.addressOf(near));
  assert.equal(await gateway.metric('moves_total'), moves);
  await load.finish();
});
