/** Which clusters offer JSON and search, as the probes of programs see it. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { finishUpgrade } from '../testing/finish-upgrade.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { RealOperator } from '../testing/operator.ts';
import { addressesFor, paxosctl, paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

/** Each request, and the reply from which a program concludes that it can use the commands. */
const PROBES = {
  'JSON.GET absent': /^\$-1/,
  'FT._LIST': /^\*0/,
  'MODULE LIST': /search|ReJSON/,
  HELLO: /search|ReJSON/,
  'INFO modules': /module:name=(?:search|ReJSON)/,
  'COMMAND INFO json.set ft.search': /json\.set|ft\.search/,
};
const ALL = Object.keys(PROBES);
const release = releaseNamed('0.4.0');

async function positiveProbes(port: number, database = 0): Promise<string[]> {
  const connection = await RespConnection.open(port);
  await connection.ask('SELECT', String(database));
  const positive: string[] = [];
  for (const [request, pattern] of Object.entries(PROBES))
    if (pattern.test((await connection.ask(...request.split(' '))) ?? '')) positive.push(request);
  connection.close();
  return positive;
}

test(
  'an upgraded cluster, and one from an older backup, must opt in',
  { skip: sourcesMissing(release) },
  async (t) => {
    const mixed = await MixedCluster.start(t, 1, programsOf(release).replica);
    const { cluster } = mixed;
    const { redisPort } = cluster.address(0);
    const backup = path.join(temporaryDirectory(t, 'paxoskv-upgrade'), 'backup');
    await execute(cluster, ['SET key value']);
    succeeded(await paxosctlAt(cluster, [0], ['backup', backup], { program: programsOf(release).paxosctl }));
    await mixed.restart(0, REPLICA_PROGRAM);
    await mixed.finishUpgrade();
    assert.deepEqual(await positiveProbes(redisPort), []);

    await execute(cluster, ['FLUSHALL']);
    assert.equal((await new RealOperator(cluster).ask(0, 'POST', '/v1/snapshot'))?.status, 200);
    await mixed.restart(0, REPLICA_PROGRAM);
    assert.deepEqual(await positiveProbes(redisPort), []);
    succeeded(await paxosctlAt(cluster, [0], ['config', 'set', 'json-and-search', 'yes']));
    assert.deepEqual(await positiveProbes(redisPort), ALL);

    const directory = temporaryDirectory(t, 'paxoskv-upgrade');
    const portBase = await freePortBase(1);
    succeeded(
      await paxosctl(['restore', backup, `--dir=${directory}/replica-0`, ...addressesFor(portBase, 1)]),
    );
    const restored = await RealCluster.start(t, 1, { directory, portBase });
    await finishUpgrade(restored);
    await execute(restored, ['SET key again']);
    assert.deepEqual(await positiveProbes(restored.address(0).redisPort), []);
    await restored.kill(0);
  },
);

test('a sharded database has documents but reports neither module, unlike the other databases', async (t) => {
  const shards = await ShardedCluster.start(t);
  const { port } = await RealGateway.start(shards.shard(0).cluster, { t });
  assert.deepEqual(await positiveProbes(port), ['JSON.GET absent']);
  assert.deepEqual(await positiveProbes(port, 1), ALL);
});
