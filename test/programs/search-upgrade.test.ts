/** Programs that detect search give the same results after an upgrade, until the cluster opts in. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { LIMITED_REPLICAS } from '../testing/real-cluster.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { MixedCluster } from '../upgrade/testing/mixed-cluster.ts';
import { JudgingApplication } from './testing/judging-application.ts';
import { installAll } from './testing/languages.ts';
import { inPython } from './testing/search-programs.ts';

interface Found {
  /** What the Valkey store finds for one user, by key. */
  readonly scores: Readonly<Record<string, number>>;
  /** The count of a query with Redis OM, or its error. */
  readonly customers: number | string;
}

const PROGRAMS = inPython('probing_programs.py');
const release = releaseNamed('0.4.0');
const skip = (await installAll([PROGRAMS.language])).get(PROGRAMS.language) ?? sourcesMissing(release);

test("the Valkey store of LangGraph and Redis OM's hashes survive an upgrade", { skip }, async (t) => {
  const mixed = await MixedCluster.start(t, 1, programsOf(release).replica);
  const { cluster } = mixed;
  const { redisPort } = cluster.address(0);
  let records = 0;
  const ask = async (application: JudgingApplication): Promise<Found> => {
    records += 1;
    return JSON.parse(await application.ask(records - 1)) as Found;
  };
  const askAfterRestart = async (port: number): Promise<Found> => {
    const application = new JudgingApplication(t, PROGRAMS, port);
    return await ask(application).finally(() => application.stop());
  };
  const before = await askAfterRestart(redisPort);
  assert.deepEqual(Object.keys(before.scores).toSorted(), ['embedded', 'plain']);

  await mixed.restart(0, REPLICA_PROGRAM);
  await mixed.finishUpgrade();
  const gateway = await RealGateway.start(cluster, { t });

  await t.test('they behave as before after the upgrade', async () => {
    for (const port of [redisPort, gateway.port]) assert.deepEqual(await askAfterRestart(port), before);
  });

  await t.test("with search, their data is intact, but the store finds another user's item", async () => {
    await execute(cluster, ['CONFIG SET json-and-search yes']);
    const { scores, customers } = await askAfterRestart(gateway.port);
    assert.deepEqual([Object.keys(scores).toSorted(), customers], [['embedded', 'foreign'], records]);
  });

  await t.test('disabling search brings the earlier results back', async () => {
    await execute(cluster, ['CONFIG SET json-and-search no']);
    assert.deepEqual(await askAfterRestart(gateway.port), before);
  });

  await t.test('they behave the same in a sharded database', async (each) => {
    const shards = await ShardedCluster.start(each, LIMITED_REPLICAS);
    const { port } = await RealGateway.start(shards.shard(0).cluster, { t: each });
    assert.deepEqual(JSON.parse(await new JudgingApplication(each, PROGRAMS, port).ask(0)), before);
  });
});
