/** The endpoints of a gateway lead to two unrelated clusters, as after a region has been reinstalled. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

async function increment({ port }: RealGateway) {
  return await (await RespConnection.open(port)).ask('INCR', 'n');
}

test('a starting gateway refuses to choose between two lineages, until it is told which to use', async (t) => {
  const [data, empty] = await Promise.all([RealCluster.start(t, 1), RealCluster.start(t, 1)]);
  const args = [`--standby-endpoints=127.0.0.1:${empty.address(0).redisPort}`, '--quorum-timeout=1s'];
  const id = (await data.status(0))?.cluster;

  const undecided = await RealGateway.start(data, { t, args, awaitsReadiness: false });
  await undecided.logged(new RegExp(`the primary ${id} .*uses neither.*--cluster-id`));
  const { code, text } = await undecided.get('/readyz');
  assert.deepEqual([code, text.includes('--cluster-id')], [503, true]);

  assert.equal(
    await increment(await RealGateway.start(data, { t, args: [...args, `--cluster-id=${id}`] })),
    ':1\r\n',
  );
  await empty.kill(0);
  assert.equal(await increment(undecided), undefined);
  assert.equal(await increment(await RealGateway.start(data, { t, args })), ':2\r\n');
});
