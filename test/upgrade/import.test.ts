/** Today's `paxosctl import` with a replica of release 0.2.0, which cuts a transaction at its work limit instead of rolling it back. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import { REDIS, startRedis } from '../../node/src/resp/testing/redis-server.ts';
import { eventually } from '../../node/src/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster, programsOf } from './testing/mixed-cluster.ts';

const release = releaseNamed('0.2.0');
const COSTLY = Array.from({ length: 120 }, () => ['COPY long twin REPLACE', 'INCR copies']).flat();
const CUT = /warning: a transaction was applied in several parts/;

test('import completes what release 0.2.0 cuts off', { skip: sourcesMissing(release) }, async (t) => {
  const mixed = await MixedCluster.start(t, 1, programsOf(t, release).replica);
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
    const from = ['import', '--from', `redis://127.0.0.1:${port}`];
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
});
