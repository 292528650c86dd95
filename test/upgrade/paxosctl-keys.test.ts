/** The newest paxosctl must work with a cluster that has not been upgraded yet. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import { programsOf, RELEASES, sourcesMissing } from '../testing/releases.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const KEY = 'a/../b ?';

for (const release of RELEASES) {
  test(
    `put, get and del work with a replica of release ${release.name}`,
    { skip: sourcesMissing(release) },
    async (t) => {
      const mixed = await MixedCluster.start(t, 1, programsOf(release).replica);
      await mixed.agreesOn(release.version);
      const redis = await connectTo(t, mixed.cluster.address(0).redisPort);
      const run = async (...args: string[]) => succeeded(await paxosctlAt(mixed.cluster, [0], args)).out;

      await run('put', KEY, 'blue', '--ttl', '3600');
      assert.equal(await call(redis, 'GET', KEY), 'blue');
      assert.ok(Number(await call(redis, 'TTL', KEY)) > 3_000);
      assert.equal((await run('get', KEY)).trim(), 'blue');
      await run('del', KEY);
      assert.equal(await call(redis, 'EXISTS', KEY), 0);
    },
  );
}
