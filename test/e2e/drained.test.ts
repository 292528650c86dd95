/** Evicts pods, as `kubectl drain` does. */
import assert from 'node:assert/strict';
import { story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const BACK_MS = 180_000;

story('evictions keep the quorum under load', async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  const leader = await cluster.leader();
  const others = ['demo-0', 'demo-1', 'demo-2'].filter((pod) => pod !== leader);
  await load.mark();
  await cluster.names('VoterMissing', async () => {
    assert.ok(await world.namespace.evict(leader), 'the first eviction is allowed');
    assert.ok(!(await world.namespace.evict(others[0] ?? '')), 'a second one is not');
  });
  for (const pod of others) {
    await until(`${pod} can be evicted when the others are ready`, BACK_MS, async () =>
      (await world.namespace.evict(pod))
        ? { done: true }
        : { yet: 'the PodDisruptionBudget does not allow it' },
    );
    world.log(`${pod} was evicted`);
  }
  await cluster.healthy(BACK_MS);
  world.log(`all three were evicted; ${(await load.measurements()).longestGapMs} ms without a write at most`);
  world.log(await load.assertNothingLost());
});
