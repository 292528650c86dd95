/** Stops the leader under load, with and without a clean shutdown. */
import assert from 'node:assert/strict';
import { story } from './testing/story.ts';

const BACK_MS = 120_000;

story(
  'another replica becomes the leader after the leader is killed, and no write is lost',
  async (world) => {
    const cluster = await world.createCluster(3);
    const load = await world.load(cluster);
    const { clusterId } = (await cluster.read()).status ?? {};

    const first = await cluster.leader();
    await load.mark();
    await cluster.names('VoterMissing', () => world.namespace.killPod(first));
    await load.progress(300);
    world.log(
      `the pod ${first} was deleted by force: ${(await load.measurements()).longestGapMs} ms without a write at most`,
    );
    await cluster.healthy(BACK_MS);

    const second = await cluster.leader();
    await load.mark();
    await cluster.names('ContainerFailed', () => world.namespace.crash(second, 'node'));
    await load.progress(300);
    world.log(
      `the process of ${second} crashed: ${(await load.measurements()).longestGapMs} ms without a write at most`,
    );
    const { status } = await cluster.healthy(BACK_MS);
    world.log(`${status?.leader} leads, all three are back`);

    assert.equal(status?.clusterId, clusterId);
    world.log(await load.assertNothingLost());
  },
);
