/** A replica loses its volume, with its pod or while the pod keeps its claim. */
import assert from 'node:assert/strict';
import { story, type World } from './testing/story.ts';
import type { Cluster } from './testing/cluster.ts';
import { until } from './testing/waiting.ts';

const HEALED_MS = 180_000;

/** Waits until the pod runs another replica, which is a voter. */
async function healed(world: World, cluster: Cluster, pod: string, lostId: string): Promise<void> {
  await until(`${pod} is another replica`, HEALED_MS, async () => {
    const members = (await cluster.read()).status?.members ?? [];
    const isGone = members.every(({ id }) => id !== lostId);
    return isGone ? { done: true } : { yet: `${lostId} is still a member: ${JSON.stringify(members)}` };
  });
  await cluster.healthy(HEALED_MS);
  const ids = (await cluster.replicas()).filter(({ voter }) => voter === true).map(({ id }) => id);
  assert.equal(ids.length, 3);
  assert.ok(!ids.includes(lostId), 'the lost replica id is not used again');
  assert.ok((await world.namespace.events('VolumeLost')).length > 0, 'there is an event');
}

const idOf = async (cluster: Cluster, pod: string): Promise<string> => {
  const member = (await cluster.read()).status?.members?.find((each) => each.pod === pod);
  assert.ok(member, `${pod} is a member`);
  return member.id;
};

story('a claim is deleted with its pod, under load: the replica is replaced', async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  const leader = await cluster.leader();
  for (const pod of ['demo-0', 'demo-1', 'demo-2']
    .filter((each) => each !== leader)
    .slice(0, 1)
    .concat(leader)) {
    const lostId = await idOf(cluster, pod);
    await world.namespace.must('delete', 'pvc', `data-${pod}`, '--wait=false');
    await cluster.names('VolumeLost', () => world.namespace.must('delete', 'pod', pod, '--wait=false'));
    await healed(world, cluster, pod, lostId);
    world.log(`${pod} lost its claim, ${lostId} was replaced by ${await idOf(cluster, pod)}`);
  }
  world.log(await load.assertNothingLost());
});

story('a volume is wiped in place, under load: the replica is replaced', async (world) => {
  const cluster = await world.createCluster(3);
  const load = await world.load(cluster);
  const pod = await cluster.leader();
  const lostId = await idOf(cluster, pod);
  const wipe = `for (const name of fs.readdirSync('/data')) fs.rmSync('/data/' + name, { recursive: true })`;
  await world.namespace.must('exec', pod, '--container=node', '--', 'node', '--eval', wipe);
  await cluster.names('VolumeLost', () => world.namespace.crash(pod, 'node'));
  await healed(world, cluster, pod, lostId);
  world.log(`${pod} was wiped, ${lostId} was replaced by ${await idOf(cluster, pod)}`);
  world.log(await load.assertNothingLost());
});
