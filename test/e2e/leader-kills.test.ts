/** Measures how long clients wait for a write after a leader is killed. */
import assert from 'node:assert/strict';
import { story } from './testing/story.ts';

const KILLS = Number(process.env['E2E_LEADER_KILLS'] ?? '20');
const BACK_MS = 120_000;
/** After more crashes of one pod, the kubelet waits for minutes before it restarts it. */
const CRASHES_MAX = 2;
/** The documented limit. */
const GAP_MS_MAX = 3_000;

story(`after each of ${KILLS} killed leaders, writes continue within three seconds`, async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  const gaps: number[] = [];
  for (let kill = 0; kill < KILLS; kill += 1) {
    const leader = await cluster.leader();
    const pod = (await cluster.pods()).find(({ metadata }) => metadata.name === leader);
    const crashes = pod?.status.containerStatuses?.[0]?.restartCount ?? 0;
    const isCrash = kill % 2 === 0 && crashes < CRASHES_MAX;
    await load.mark();
    await (isCrash ? world.namespace.crash(leader, 'node') : world.namespace.killPod(leader));
    await load.progress(300);
    const { longestGapMs } = await load.measurements();
    gaps.push(longestGapMs);
    world.log(`${isCrash ? 'crashed' : 'deleted'} ${leader}: ${longestGapMs} ms`);
    await cluster.healthy(BACK_MS);
  }
  world.log(await load.assertNothingLost());
  assert.ok(Math.max(...gaps) < GAP_MS_MAX, `the slowest took ${Math.max(...gaps)} ms`);
});
