/** Scales a cluster under load. */
import assert from 'node:assert/strict';
import { watchingLines } from './testing/reason-column.ts';
import { story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const SCALED_MS = 300_000;

story('a cluster is scaled 1→3→5→3 under load', async (world) => {
  const cluster = await world.createCluster(1);
  const load = await world.load(cluster);
  const { clusterId } = (await cluster.read()).status ?? {};
  for (const replicas of [3, 5, 3]) {
    const { status } = await watchingLines(world.namespace, ['-o', 'wide'], async (lines) => {
      await world.namespace.must('scale', 'paxoscluster', cluster.name, `--replicas=${replicas}`);
      const scaled = await cluster.healthy(SCALED_MS);
      assert.doesNotMatch(lines.join('\n'), /Fail|CrashLoop|Lost/, 'scaling is not reported as a fault');
      return scaled;
    });
    const voters = (await cluster.replicas()).filter(({ voter }) => voter === true);
    assert.equal(voters.length, replicas, 'all replicas vote');
    assert.equal(status?.clusterId, clusterId);
    world.log(`${replicas} replicas vote, ${status?.leader} leads`);
    await load.progress(100);
  }
  // By default, the volumes of removed replicas are deleted.
  await until('the claims of those that left are gone', SCALED_MS, async () => {
    const names = (await world.namespace.list('pvc')).map(({ metadata }) => metadata.name);
    return names.length === 3 ? { done: true } : { yet: names.join(', ') };
  });
  world.log(await load.assertNothingLost());
});
