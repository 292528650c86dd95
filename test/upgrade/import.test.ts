/**
 * The current `paxosctl import` with replicas of the releases. Version 3 cuts a transaction at its work limit
 * instead of rolling it back.
 */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { withoutMarks } from '../testing/exported-lines.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { programsOf, releasesAt, releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const COSTLY = Array.from({ length: 120 }, () => ['COPY long twin REPLACE', 'INCR copies']).flat();
const UNGUARDED = '--allow-client-writes';
const CUT = /warning: a transaction was applied in several parts/;

async function failsInPart(t: TestContext, { cluster }: MixedCluster): Promise<void> {
  const target = await connectTo(t, cluster.address(0).redisPort);
  await target.ask('FLUSHALL');
  const port = await startRedis(t, '--repl-diskless-sync-delay', '0');
  const redis = await connectTo(t, port);
  const following = paxosctlAt(cluster, [0], ['import', '--from', `redis://127.0.0.1:${port}`, UNGUARDED], {
    onStart: (child) => t.after(() => void child.kill()),
  });
  const hasCheckpoint = async (): Promise<boolean> =>
    (await call(target, 'HEXISTS', 'paxosctl-import:state', 'checkpoint')) === 1;
  await eventually('the snapshot is copied', hasCheckpoint);
  // An upgraded replica admits only a write that names the state of the copy.
  await target.ask('MSET', 'list', 'in the way', 'pointer', 'paxosctl-import:state');
  await redis.pipeline([['MULTI'], ['INCR', 'first'], ['RPUSH', 'list', 'a'], ['INCR', 'last'], ['EXEC']]);
  assert.match((await following).error, /RPUSH "list" cannot be copied: WRONGTYPE/);
  assert.deepEqual(await call(target, 'MGET', 'first', 'last'), ['1', null]);
  assert.equal(await hasCheckpoint(), false);
}

async function hasOnlyDatabase0({ cluster }: MixedCluster): Promise<void> {
  const exported = succeeded(await paxosctlAt(cluster, [0], ['export', '--prefix', 'first']));
  assert.equal(withoutMarks(exported.out), '{"key":"first","value":"1"}\n');
  for (const input of ['{"db":1,"key":"a","value":"1"}', 'SELECT 1\nSET a 1']) {
    const { error } = await paxosctlAt(cluster, [0], ['import'], { input });
    assert.match(error, /needs database 1, but the cluster has only database 0.*\n.*complete the upgrade/);
  }
}

for (const release of releasesAt(3)) {
  test(
    `import completes what release ${release.name} cuts off`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const mixed = await MixedCluster.start(t, 1, programsOf(release).replica);
      await mixed.agreesOn(release.version);
      const { cluster } = mixed;
      const ours = await connectTo(t, cluster.address(0).redisPort);

      const run = async (...lines: string[]): Promise<string> =>
        succeeded(await paxosctlAt(cluster, [0], ['import'], { input: lines.join('\n') })).error;

      await t.test('in a file, with a warning only if it was a MULTI', async () => {
        assert.equal(await run('SETRANGE long 2000000 x', ...COSTLY), '');
        assert.match(await run('MULTI', ...COSTLY, 'EXEC'), CUT);
        assert.equal(await call(ours, 'GET', 'copies'), '240');
      });

      await t.test('from a running Redis', { skip: !existsSync(REDIS) }, async (context) => {
        await ours.ask('FLUSHALL');
        const port = await startRedis(context, '--repl-diskless-sync-delay', '0');
        const redis = await connectTo(context, port);
        await redis.ask('SETRANGE', 'long', '8000000', 'x');
        const from = ['import', '--from', `redis://127.0.0.1:${port}`, UNGUARDED];
        const following = paxosctlAt(cluster, [0], from, {
          onStart: (child) => context.after(() => void child.kill()),
        });
        await eventually('the snapshot is copied', async () => (await call(ours, 'EXISTS', 'long')) === 1);
        await redis.pipeline([['MULTI'], ...COSTLY.map((line) => line.split(' ')), ['EXEC']]);
        assert.equal(await Promise.race([call(redis, 'WAIT', '1', '0'), following]), 1);
        succeeded(await paxosctlAt(cluster, [0], [...from, '--switch']));
        await redis.ask('PUBLISH', 'channel', 'wakes the first paxosctl');
        assert.match((await following).error, CUT);
        assert.equal(await call(ours, 'GET', 'copies'), '120');
      });

      await t.test(
        'a write that fails cannot be rolled back, and leaves no position',
        { skip: !existsSync(REDIS) },
        async (context) => {
          await failsInPart(context, mixed);
          await hasOnlyDatabase0(mixed);
        },
      );
    },
  );

  test(
    `import follows a Redis through an upgraded leader while a member runs ${release.name}`,
    { skip: sourcesMissing(release) || !existsSync(REDIS) },
    async (t) => {
      const mixed = await MixedCluster.start(t, 2, programsOf(release).replica);
      await mixed.agreesOn(release.version);
      await mixed.restart(0, REPLICA_PROGRAM);
      await mixed.makeLeader(0);
      await failsInPart(t, mixed);
      await hasOnlyDatabase0(mixed);
    },
  );
}

for (const release of releasesSupporting(4)) {
  test(
    `import and export cover the databases of ${release.name}, and no transaction is cut`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const mixed = await MixedCluster.start(t, 1, programsOf(release).replica);
      await mixed.agreesOn(release.version);
      const input = ['SELECT 1', 'SETRANGE long 2000000 x', 'MULTI', ...COSTLY, 'EXEC'].join('\n');
      assert.equal(succeeded(await paxosctlAt(mixed.cluster, [0], ['import'], { input })).error, '');
      const { out } = succeeded(
        await paxosctlAt(mixed.cluster, [0], ['export', '--prefix', 'copies', '--allow-incomplete']),
      );
      assert.deepEqual(JSON.parse(withoutMarks(out)), { db: 1, key: 'copies', value: '120' });
    },
  );
}

for (const release of releasesAt(7)) {
  test(
    `a live migration is refused while a replica of ${release.name} would accept the writes of clients`,
    { skip: sourcesMissing(release) || !existsSync(REDIS) },
    async (t) => {
      const { cluster } = await MixedCluster.start(t, 1, programsOf(release).replica);
      const from = [
        'import',
        '--from',
        `redis://127.0.0.1:${await startRedis(t, '--repl-diskless-sync-delay', '0')}`,
        '--switch',
      ];
      const { code, error } = await paxosctlAt(cluster, [0], from);
      assert.equal(code, 4);
      assert.match(error, /accepts writes of clients.*\n.*upgrade all replicas first/);
      succeeded(await paxosctlAt(cluster, [0], [...from, UNGUARDED]));
    },
  );
}
