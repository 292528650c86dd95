/** Clients fill clusters that have a memory limit, and a pod is killed for lack of memory. */
import assert from 'node:assert/strict';
import type { Cluster } from './testing/cluster.ts';
import { type Filler, startFiller } from './testing/filler.ts';
import { SMALL_SPEC, story, type World } from './testing/story.ts';

const ROLLED_MS = 240_000;
const REPORTED_MS = 60_000;
/** Processes that are each smaller than the replica, so that the kernel chooses the replica. */
const EXHAUST_MEMORY = `for i in 1 2 3 4 5 6 7 8; do node -e 'const kept = Buffer.alloc(3e7, 1); setTimeout(() => kept.length, 3e4)' & done; wait`;

/** The memory alone limits the data. */
const limitedTo = (memory: string): object => ({
  resources: { ...SMALL_SPEC.resources, limits: { memory } },
  pod: { env: [{ name: 'PAXOSKV_VOLUME_SIZE', value: '0' }] },
});

async function assertNoRestarts(cluster: Cluster): Promise<void> {
  const pods = await cluster.pods();
  assert.deepEqual(
    pods.map(({ status }) => status.containerStatuses?.[0]?.restartCount),
    [0, 0, 0],
  );
}

/** Returns the number of acknowledged values. */
async function fillUntilRefused(
  world: World,
  cluster: Cluster,
  filler: Filler,
  kind: 'strings' | 'hash',
): Promise<number> {
  const { values, errors } = await filler.fill(kind, 512);
  assert.ok(errors.length > 0 && errors.every((error) => error.startsWith('-OOM ')), errors.join(''));
  // The quota of 229 MiB also counts keys, and the unused space in the pages of a collection.
  assert.ok(values * 4_000 > 160 * 1024 * 1024, `only ${values} values fit`);
  await cluster.names('QuotaReached');
  world.log(await world.namespace.must('get', 'paxoscluster', '-o', 'wide'));
  await cluster.healthy(REPORTED_MS);
  await assertNoRestarts(cluster);
  return values;
}

story(
  'MSETs fill a cluster with 512Mi and no quota, and a lower limit waits until the data fits',
  async (world) => {
    const cluster = await world.createCluster(3, limitedTo('512Mi'));
    const filler = await startFiller(cluster);
    const values = await fillUntilRefused(world, cluster, filler, 'strings');
    assert.equal(await filler.command('DBSIZE'), `:${values}\r\n`);
    assert.match(
      await world.namespace.must('get', 'paxoscluster', '-o', 'wide'),
      / False +2\d\dMi +229Mi +\d+Mi\/512Mi /,
    );

    const limits = (): Promise<string> =>
      world.namespace.must(
        'get',
        'statefulset,pods',
        '-l',
        'paxoskv.dev/cluster=demo',
        '-o',
        'jsonpath={..containers[0].resources.limits.memory}',
      );
    await cluster.patch(limitedTo('256Mi'));
    world.log(await cluster.names('LimitBelowData'));
    assert.equal(await limits(), '512Mi 512Mi 512Mi 512Mi');

    assert.equal(await filler.command('FLUSHALL'), '+OK\r\n');
    assert.equal(await filler.command('SET', 'kept', 'yes'), '+OK\r\n');
    await cluster.healthy(ROLLED_MS);
    assert.equal(await limits(), '256Mi 256Mi 256Mi 256Mi');
    await assertNoRestarts(cluster);
    assert.equal(await filler.command('GET', 'kept'), '$3\r\nyes\r\n');
  },
);

story('one hash fills a cluster whose quota is half of its memory limit', async (world) => {
  const cluster = await world.createCluster(3, { ...limitedTo('512Mi'), engine: { dataQuota: '256Mi' } });
  const { message } = await cluster.condition(
    'MemorySufficient',
    ({ reason }) => reason === 'QuotaExceedsMemory',
    REPORTED_MS,
  );
  world.log(message);
  const filler = await startFiller(cluster);
  const values = await fillUntilRefused(world, cluster, filler, 'hash');
  assert.equal(await filler.command('HLEN', 'hash'), `:${values}\r\n`);
  assert.equal(await filler.command('DEL', 'hash'), ':1\r\n');
  await cluster.names('Serving');
  assert.equal(await filler.command('SET', 'again', 'yes'), '+OK\r\n');
});

story('an OOM kill is named, also after the pod is ready again', async (world) => {
  const cluster = await world.createCluster(3, limitedTo('256Mi'));
  await world.namespace.run('exec', 'demo-1', '--container=node', '--', 'sh', '-c', EXHAUST_MEMORY);
  world.log(await cluster.names('OOMKilled'));
  await cluster.healthy(ROLLED_MS);
  world.log(await cluster.names('OOMKilled'));
  const described = await world.namespace.must('describe', 'paxoscluster', 'demo');
  assert.match(described, /Warning +OOMKilled .*demo-1.*raise spec\.resources\.limits\.memory/);
});
