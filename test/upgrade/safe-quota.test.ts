/** The safe quota on real replicas that believe that they run in small containers. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { programsOf, PREVIOUS_RELEASE, RELEASES, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const MIB = 2 ** 20;
const OUT_OF_MEMORY = "-OOM command not allowed when used memory > 'maxmemory'.\r\n";
/** The memory then sets the quota. */
const WITHOUT_VOLUME = { PAXOSKV_VOLUME_SIZE: '0' };

function containerOf(mebibytes: number): string {
  return `--import=data:text/javascript,process.constrainedMemory=()=>${mebibytes * MIB}`;
}

/** Repeats the request after an election. */
function ask(cluster: RealCluster, index: number, ...words: string[]): Promise<string> {
  return eventually(`replica ${index} answers ${words[0]}`, async () => {
    const connection = await RespConnection.open(cluster.address(index).redisPort);
    const reply = await connection.ask(...words).finally(() => connection.close());
    return /^-(CLUSTERDOWN|UNKNOWNOUTCOME)/.test(reply ?? '') ? undefined : reply;
  });
}

/** Adds a key of half a MiB. */
function addKey(cluster: RealCluster, index: number, key: number): Promise<string> {
  return ask(cluster, index, 'SETRANGE', `key:${key}`, String(MIB / 2 - 1), 'x');
}

async function infoShows(cluster: RealCluster, field: string, mebibytes: number): Promise<void> {
  for (const index of cluster.indexes) {
    await eventually(`replica ${index} has a ${field} of ${mebibytes} MiB`, async () =>
      (await ask(cluster, index, 'INFO', 'memory')).includes(`\n${field}:${mebibytes * MIB}\r`),
    );
  }
}

test('the quota follows the smallest member, although a higher one is configured', async (t) => {
  const environment = { ...WITHOUT_VOLUME, NODE_OPTIONS: containerOf(1024) };
  const cluster = await RealCluster.start(t, 3, { environment, dataQuota: '10GiB' });
  await infoShows(cluster, 'maxmemory', 616);
  const large = await cluster.leader();
  const small = (large + 1) % 3;
  const restartWith = async (mebibytes: number): Promise<void> => {
    await cluster.kill(small);
    environment.NODE_OPTIONS = containerOf(mebibytes);
    cluster.restart(small);
    await cluster.ready(small);
  };

  await restartWith(256);
  await infoShows(cluster, 'maxmemory', 36);
  let keys = 0;
  while ((await addKey(cluster, large, keys)).startsWith(':')) assert.ok((keys += 1) <= 73);
  assert.ok(keys >= 64, `only ${keys} keys fit`);
  assert.equal(await addKey(cluster, large, keys), OUT_OF_MEMORY);
  assert.equal(await ask(cluster, small, 'STRLEN', 'key:0'), `:${MIB / 2}\r\n`);
  assert.match(await ask(cluster, small, 'DEL', 'key:0', 'key:1'), /^:/);
  assert.match(await addKey(cluster, large, 0), /^:/);

  await restartWith(512);
  await infoShows(cluster, 'maxmemory', 229);
  await cluster.assertSameState();
});

for (const release of RELEASES.filter(({ version }) => version < 4)) {
  test(
    `a cluster upgraded from ${release.name} accepts what it accepted before, until its data fits at version 8`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const environment = { ...WITHOUT_VOLUME, NODE_OPTIONS: containerOf(256) };
      const mixed = await MixedCluster.start(t, 1, programsOf(release).replica, { environment });
      const { cluster } = mixed;
      const script = "return #string.rep('x', 5e7)";
      const runScript = async (): Promise<string[]> => [
        await ask(cluster, 0, 'EVAL', script, '0'),
        await ask(cluster, 0, 'EVALSHA_RO', hash('sha1', script), '0'),
      ];
      const results = [':50000000\r\n', ':50000000\r\n'];
      assert.match(await addKey(cluster, 0, 0), /^:/);
      if (release.version >= 3) assert.deepEqual(await runScript(), results);

      await mixed.restart(0, REPLICA_PROGRAM);
      await infoShows(cluster, 'data_quota_safe', 36);
      await infoShows(cluster, 'maxmemory', 0);
      for (let key = 1; key < 80; key += 1) assert.match(await addKey(cluster, 0, key), /^:/);
      assert.deepEqual(await runScript(), results);
      await eventually('it warns', () => cluster.lines(0).some((line) => line.includes('is not enforced')));

      await mixed.finishUpgrade();
      assert.match(await addKey(cluster, 0, 80), /^:/);
      await infoShows(cluster, 'maxmemory', 0);
      const deleted = Array.from({ length: 30 }, (_, key) => `key:${key}`);
      assert.equal(await ask(cluster, 0, 'DEL', ...deleted), ':30\r\n');
      await infoShows(cluster, 'maxmemory', 36);
      let key = 0;
      while ((await addKey(cluster, 0, key)).startsWith(':')) assert.ok((key += 1) < 30);
      assert.equal(await addKey(cluster, 0, key), OUT_OF_MEMORY);
      for (const reply of await runScript()) assert.match(reply, /budget of 33554432 bytes/);

      assert.equal(await ask(cluster, 0, 'CONFIG', 'SET', 'enforce-memory-budget', 'no'), '+OK\r\n');
      await infoShows(cluster, 'maxmemory', 0);
      assert.deepEqual(await runScript(), results);
    },
  );
}

for (const release of [PREVIOUS_RELEASE]) {
  test(
    `a cluster that ${release.name} created keeps its safe quota after an upgrade`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const environment = { ...WITHOUT_VOLUME, NODE_OPTIONS: containerOf(256) };
      const mixed = await MixedCluster.start(t, 1, programsOf(release).replica, { environment });
      await infoShows(mixed.cluster, 'maxmemory', 36);
      assert.match(await addKey(mixed.cluster, 0, 0), /^:/);
      // With more memory, the upgraded replica must propose a quota of its own.
      environment.NODE_OPTIONS = containerOf(512);
      await mixed.restart(0, REPLICA_PROGRAM);
      await infoShows(mixed.cluster, 'maxmemory', 229);
    },
  );
}
