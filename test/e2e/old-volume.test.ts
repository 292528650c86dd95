/** The first pod returns with its data from the time when it was the only replica. */
import assert from 'node:assert/strict';
import { inPod } from './testing/cluster.ts';
import { story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const HEALTHY_MS = 300_000;
const ADDED = ['demo-1', 'demo-2'];

story('an old copy waits for the pods that were added later, and no write is lost', async (world) => {
  const { namespace } = world;
  const run = (pod: string, code: string): Promise<string> =>
    namespace.must('exec', pod, '--container=node', '--', 'node', '--eval', code);
  const cluster = await world.createCluster(1);
  await run('demo-0', `fs.cpSync('/data/replica', '/data/old', { recursive: true })`);
  await cluster.patch({ replicas: 3 });
  await cluster.healthy(HEALTHY_MS);
  await inPod(cluster, 'paxosctl put key acknowledged');

  await run('demo-0', `fs.renameSync('/data/old', '/data/next')`);
  // This mark keeps the added replicas from opening their peer ports.
  for (const pod of ADDED) await run(pod, `fs.writeFileSync('/data/replica/diverged', '')`);
  await cluster.killAllPods();
  await cluster.names('ReplicaDiverged');
  await untilTrue('the copy has waited for 40 s, and goes on waiting', HEALTHY_MS, async () => {
    const { stdout } = await namespace.run('logs', 'demo-0', '--container=node');
    return /elects no leader while demo-1\S+ has not answered and demo-2/.test(stdout);
  });
  assert.doesNotMatch(await namespace.must('logs', 'demo-0', '--container=node'), /new leader/);

  for (const pod of ADDED) {
    await run(pod, `fs.rmSync('/data/replica/diverged')`);
    await namespace.killPod(pod);
  }
  await cluster.healthy(HEALTHY_MS);
  assert.equal((await inPod(cluster, 'paxosctl get key')).trim(), 'acknowledged');
  await inPod(cluster, 'paxosctl verify');
});
