/** A cluster gets more memory and other volumes while it serves. */
import assert from 'node:assert/strict';
import { mustKubectl } from '../testing/api-server.ts';
import { type Cluster, conditionOf, repliesAt, whyNotHealthy } from './testing/cluster.ts';
import { startBullMqPod } from './testing/jobs.ts';
import { installOperator, nodesOf } from './testing/placement.ts';
import { BOUNDED_CLASS, story, UNBOUND, type World } from './testing/story.ts';
import { until, untilTrue } from './testing/waiting.ts';

const MIB = 1024 * 1024;
const CHANGED_MS = 120_000;
const MOVED_MS = 600_000;
const SMALL = { limits: { memory: '256Mi' } };

/** Creates a StorageClass with the provisioner of an existing one, and returns its name. */
async function anotherClass({ namespace, context }: World, more: object = {}): Promise<string> {
  const { name } = namespace;
  const model: object = JSON.parse(
    await mustKubectl(['get', 'storageclass', BOUNDED_CLASS ?? 'standard', '-o', 'json']),
  );
  await mustKubectl(['create', '-f', '-'], { ...model, metadata: { name }, ...more });
  context.after(() => mustKubectl(['delete', 'storageclass', name]));
  return name;
}

/** The pods, and how often their replicas have started. */
async function processes(cluster: Cluster): Promise<string[]> {
  const pods = await cluster.pods();
  return pods.map(({ metadata, status }) => `${metadata.uid} ${status.containerStatuses?.[0]?.restartCount}`);
}

async function memoryOf({ namespace }: Cluster, kind: 'requests' | 'limits'): Promise<string[]> {
  const output = `jsonpath={..spec.containers[0].resources.${kind}.memory}`;
  return (await namespace.must('get', 'pods', '-l', 'paxoskv.dev/cluster=demo', '-o', output)).split(' ');
}

async function claims({ namespace }: Cluster, fields: string): Promise<string[]> {
  const lines = await namespace.must('get', 'pvc', '-o', `jsonpath={range .items[*]}${fields}{"\\n"}{end}`);
  return lines.trimEnd().split('\n');
}

async function safeQuota({ namespace }: Cluster): Promise<number> {
  const { password } = await namespace.secret('demo-auth');
  const info = await repliesAt(namespace, 'demo-0', '127.0.0.1', `AUTH ${password}`, 'INFO memory');
  return Number(/^data_quota_safe:(\d+)/m.exec(info)?.[1]);
}

/** Checks all the while that no voter is missing. */
async function move(
  { log }: World,
  cluster: Cluster,
  storage: { size: string; storageClassName: string },
): Promise<void> {
  await cluster.patch({ storage });
  let last = '';
  await until('the replicas have moved', MOVED_MS, async () => {
    const resource = await cluster.read();
    const { members = [], message = '' } = resource.status ?? {};
    const progress = `${conditionOf(resource, 'StorageReady')?.message}; ${message}`;
    if (progress !== last) log((last = progress));
    assert.doesNotMatch(message, /Forbidden/);
    assert.ok(members.filter(({ role }) => role !== 'Learner').length >= resource.spec.replicas, last);
    const yet = whyNotHealthy(resource);
    return yet === undefined ? { done: true } : { yet };
  });
  const { replicas } = (await cluster.read()).spec;
  const wanted = Array(replicas).fill(`${storage.size} ${storage.storageClassName}`).join();
  await until('only the new claims are left', CHANGED_MS, async () => {
    const yet = (await claims(cluster, '{.status.capacity.storage} {.spec.storageClassName}')).join();
    return yet === wanted ? { done: true } : { yet };
  });
}

story(
  'BullMQ notices neither more memory nor a move to larger volumes of another class',
  async (world) => {
    await installOperator(world, false);
    const cluster = await world.createCluster(3, { resources: SMALL, gateway: undefined });
    const jobs = await startBullMqPod(world.namespace);
    const before = await processes(cluster);
    assert.equal(await safeQuota(cluster), 36 * MIB);

    await cluster.patch({ resources: { limits: { memory: '512Mi' } } });
    await untilTrue('the quota has risen', CHANGED_MS, async () => (await safeQuota(cluster)) === 229 * MIB);
    world.log('the quota has risen');
    await cluster.healthy(CHANGED_MS);
    assert.deepEqual(await processes(cluster), before, 'no replica restarts');
    assert.deepEqual(await memoryOf(cluster, 'requests'), Array(3).fill('512Mi'));

    await move(world, cluster, { size: '2Gi', storageClassName: await anotherClass(world) });
    assert.equal((await nodesOf(cluster)).size, 3, 'each replica has its own node again');
    const report = await jobs.assertExact();
    world.log(JSON.stringify(report));
    assert.equal(report.closedConnections, 0);
  },
  { workers: 3, installed: false },
);

story(
  'a single replica survives a misspelt class, and moves to a volume that it cannot expand to',
  async (world) => {
    const storageClassName = await anotherClass(world);
    const storage = { size: '1Gi', storageClassName, retentionPolicy: { whenDeleted: 'Delete' } };
    const cluster = await world.createCluster(1, { resources: SMALL, storage, gateway: UNBOUND });
    const load = await world.load(cluster);
    const before = await processes(cluster);
    world.log(
      await cluster.names('VolumePending', () => cluster.patch({ storage: { storageClassName: 'typo' } })),
    );
    await cluster.patch({ storage });
    await cluster.healthy(CHANGED_MS);
    assert.deepEqual(await processes(cluster), before, 'the correction undoes the edit');

    await move(world, cluster, { size: '2Gi', storageClassName });
    await load.progress(100);
    world.log(await load.assertNothingLost());
  },
);

story('claims change in place, and a change that is infeasible is named and undone', async (world) => {
  const { namespace, log } = world;
  const storageClassName = await anotherClass(world, { allowVolumeExpansion: true });
  const cluster = await world.createCluster(3, {
    resources: SMALL,
    storage: { size: '1Gi', storageClassName },
  });
  const before = await processes(cluster);
  await cluster.patch({ storage: { size: '2Gi', volumeAttributesClassName: 'gold' } });
  await until('the claims have changed', CHANGED_MS, async () => {
    const yet = (
      await claims(cluster, '{.spec.resources.requests.storage} {.spec.volumeAttributesClassName}')
    ).join();
    return yet === '2Gi gold,2Gi gold,2Gi gold' ? { done: true } : { yet };
  });
  // No resizer runs for this provisioner, so the story reports its verdict. No new volume is provided either.
  await mustKubectl([
    'create',
    'quota',
    'claims',
    '--namespace',
    namespace.name,
    '--hard=persistentvolumeclaims=3',
  ]);
  const status = {
    allocatedResources: { storage: '2Gi' },
    allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' },
  };
  for (const ordinal of [0, 1, 2])
    await namespace.must(
      'patch',
      'pvc',
      cluster.claim(ordinal),
      '--subresource=status',
      '--type=merge',
      '-p',
      JSON.stringify({ status }),
    );
  log(
    (await cluster.condition('StorageReady', ({ reason }) => reason === 'VolumeGrowthInfeasible', CHANGED_MS))
      .message,
  );
  await cluster.patch({ storage: { size: '1Gi', volumeAttributesClassName: null } });
  await cluster.healthy(CHANGED_MS);
  assert.deepEqual(await processes(cluster), before);

  await cluster.patch({ resources: { requests: { memory: '64Ti' }, limits: { memory: '64Ti' } } });
  await untilTrue('a pod restarts instead', CHANGED_MS, async () =>
    /cannot be resized in place/.test(
      await namespace.must('get', 'events', '--field-selector=reason=OutdatedPodDeleted'),
    ),
  );
  await cluster.patch({ resources: { requests: null, ...SMALL } });
  await cluster.healthy(MOVED_MS);
  assert.deepEqual(await memoryOf(cluster, 'limits'), Array(3).fill('256Mi'), 'the resize is withdrawn');
  await cluster.patch({ resources: { requests: { memory: '320Mi' }, limits: { memory: '320Mi' } } });
  await cluster.healthy(MOVED_MS);
  assert.deepEqual((await processes(cluster)).slice(0, 2), before.slice(0, 2), 'the other pods are resized');
});
