/**
 * Gateways and replicas of the previous release can be upgraded in either order, and connections move between
 * the releases. Gateways and replicas that are further apart say what to do.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { GatewayLoad } from '../standby/testing/gateway-load.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { GATEWAY_PROGRAM, RealGateway } from '../testing/real-gateway.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const PREVIOUS = releaseNamed('0.6.0');
const OUTDATED = releaseNamed('0.5.0');
const skip = sourcesMissing(PREVIOUS, OUTDATED);

for (const age of ['old', 'new']) {
  test(`the ${age} gateway keeps its connections while the replicas are upgraded`, { skip }, async (t) => {
    const older = programsOf(PREVIOUS);
    const mixed = await MixedCluster.start(t, 3, older.replica);
    const program = [process.execPath, age === 'old' ? older.gateway : GATEWAY_PROGRAM];
    const gateway = await RealGateway.start(mixed.cluster, { t, program });
    const load = await GatewayLoad.start(t, gateway.port);
    await load.works();
    await mixed.restart(0, REPLICA_PROGRAM);

    // The connections follow the leader. When it is killed, the older release must resume them.
    await mixed.makeLeader(0);
    await load.works();
    await mixed.cluster.kill(0);
    await load.works();
    mixed.launch(0, REPLICA_PROGRAM);
    await mixed.cluster.ready(0);

    for (const index of [1, 2]) {
      await mixed.restart(index, REPLICA_PROGRAM);
      await load.works();
    }
    await mixed.finishUpgrade();
    await mixed.cluster.kill(await mixed.cluster.leader());
    await load.works();
    await load.finish();
  });
}

test(
  'a request that needs the next version fails behind a gateway as it does directly',
  { skip },
  async (t) => {
    const mixed = await MixedCluster.start(t, 1, programsOf(PREVIOUS).replica);
    await mixed.restart(0, REPLICA_PROGRAM);
    const gateway = await RealGateway.start(mixed.cluster, { t });
    const replies: (string | undefined)[][] = [];
    for (const port of [mixed.cluster.address(0).redisPort, gateway.port]) {
      const client = await RespConnection.open(port);
      t.after(() => client.close());
      const key = `count-${port}`;
      const pipeline = [
        client.ask('INCR', key),
        client.ask('CONFIG', 'SET', 'cross-slot-commands', 'auto'),
        client.ask('INCR', key),
      ];
      replies.push(await Promise.all(pipeline));
    }
    const [direct = [], behindGateway] = replies;
    assert.match(direct.join(''), /^:1\r\n-.*paxosctl upgrade finish.*\r\n:2\r\n$/);
    assert.deepEqual(behindGateway, direct);
  },
);

test('a gateway of 0.5.0 is refused, and both logs name the remedy once', { skip }, async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const program = [process.execPath, programsOf(OUTDATED).gateway];
  const gateway = await RealGateway.start(cluster, { t, program, awaitsReadiness: false });
  await gateway.logged(/using the replica at/);
  const client = await RespConnection.open(gateway.port);
  t.after(() => client.close());
  const reply = client.ask('SET', 'key', 'value');
  const remedy = /Replace it with a gateway of 0\.6\.0 or later/;
  await gateway.logged(remedy);
  await gateway.stop();
  assert.notEqual(await reply, '+OK\r\n');
  for (const lines of [gateway.output.split('\n'), cluster.lines(0)])
    assert.equal(lines.filter((line) => remedy.test(line)).length, 1);
});

test(
  'a gateway says what to do about a cluster of 0.5.0, and uses it after the upgrade',
  { skip },
  async (t) => {
    const mixed = await MixedCluster.start(t, 1, programsOf(OUTDATED).replica);
    const gateway = await RealGateway.start(mixed.cluster, { t, awaitsReadiness: false });
    await gateway.logged(/its cluster version is below 7.*older-data\.md/);
    assert.equal((await gateway.get('/readyz')).code, 503);
    await mixed.restart(0, REPLICA_PROGRAM);
    await gateway.ready();
    const client = await RespConnection.open(gateway.port);
    t.after(() => client.close());
    assert.equal(await client.ask('INCR', 'n'), ':1\r\n');
  },
);
