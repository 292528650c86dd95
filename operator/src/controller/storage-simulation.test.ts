/** Changes the storage in a simulated world with nodes. The simulated operator checks the safety rules. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Scene } from '../../testing/node-scene.ts';
import { runStep } from '../../testing/scenario-steps.ts';
import type { PlannedSpec } from '../plan/observed.ts';

const GIB = 2 ** 30;
const ROUNDS_MAX = 400;

const claims = ({ world }: Scene): string[] =>
  [...world.volumes.values()].map(({ requested }) => `${requested.size} ${requested.storageClassName}`);
const uids = ({ world }: Scene): string[] =>
  [...world.volumes.values(), ...world.pods.values()].map(({ uid }) => uid);

/** Runs until the cluster is ready, and checks that it never has fewer voters than the spec asks for. */
async function settle(scene: Scene): Promise<void> {
  const { world } = scene;
  const [cluster] = world.clusters.values();
  const voters = Math.min(cluster?.voters.length ?? 0, world.spec.replicas);
  await scene.run(5);
  await scene.run(ROUNDS_MAX, () => {
    assert.ok(cluster && cluster.voters.length >= voters, 'the new member comes before the old one leaves');
    world.write(5);
    return (
      world.status.observedGeneration === world.generation && scene.condition('Ready').startsWith('True')
    );
  });
  assert.match(scene.condition('Ready'), /^True/);
  await scene.run(10);
}

async function edit(scene: Scene, storage: PlannedSpec['storage']): Promise<void> {
  runStep(scene.world, { kind: 'storage', storage });
  await settle(scene);
}

for (const replicas of [1, 3, 5])
  for (const [storage, wanted] of [
    [{ size: '20Gi' }, '20Gi standard'],
    [{ size: '5Gi' }, '5Gi standard'],
    [{ size: '10Gi', storageClassName: 'elastic' }, '10Gi elastic'],
  ] as const)
    test(`${replicas} replicas move to volumes of ${wanted}, although the operator crashes after every second write`, async () => {
      const scene = await Scene.on('abcde', replicas);
      scene.options = { ages: [0, 1, 2, 1], diesAfter: 2 };
      await edit(scene, storage);
      assert.deepEqual(claims(scene), Array(replicas).fill(wanted));
    });

test('a move reports its progress without a warning, and leaves one member on each node', async () => {
  const scene = await Scene.on('abc');
  runStep(scene.world, { kind: 'storage', storage: { size: '10Gi', storageClassName: 'elastic' } });
  const progress = new Set<string | undefined>();
  await scene.run(ROUNDS_MAX, () => {
    progress.add(/MovingVolumes: (\d of \d)/.exec(scene.condition('StorageReady'))?.[1]);
    assert.match(scene.condition('Degraded'), /^False/);
    return false;
  });
  assert.partialDeepStrictEqual([...progress], ['0 of 3', '1 of 3', '2 of 3']);
  assert.deepEqual(
    scene.operator.events.filter(({ type }) => type === 'Warning'),
    [],
  );
  scene.assertHealthyOn('abc');
});

test('a misspelt class removes no member, and its correction changes nothing', async () => {
  const scene = await Scene.on('abc');
  const before = uids(scene);
  runStep(scene.world, { kind: 'storage', storage: { size: '20Gi', storageClassName: 'missing' } });
  await scene.run(60);
  assert.match(scene.condition('StorageReady'), /^False MovingVolumes: 0 of 3/);
  await edit(scene, { size: '10Gi' });
  assert.deepEqual(uids(scene), before);
});

test('a move can be reversed at any step', async () => {
  for (let rounds = 0; rounds < 60; rounds += 1) {
    const scene = await Scene.on('abc');
    runStep(scene.world, { kind: 'storage', storage: { size: '20Gi', storageClassName: 'elastic' } });
    await scene.run(rounds);
    await edit(scene, { size: '10Gi', storageClassName: 'standard' });
    assert.deepEqual(claims(scene).slice(0, 3), Array(3).fill('10Gi standard'), `after ${rounds} rounds`);
  }
});

test('no member leaves while another one is down', async () => {
  const scene = await Scene.on('abcd');
  runStep(scene.world, { kind: 'storage', storage: { size: '20Gi' } });
  await scene.run(ROUNDS_MAX, () => scene.world.pods.get('demo-3')?.running === true);
  runStep(scene.world, { kind: 'stall', ordinal: 3 });
  const before = uids(scene);
  await scene.run(60);
  assert.deepEqual(uids(scene), before);
});

test('claims that are created together with an edit have the new size', async () => {
  const scene = await Scene.on('abc', 1);
  runStep(scene.world, { kind: 'scale', replicas: 3 });
  runStep(scene.world, { kind: 'storage', storage: { size: '20Gi' } });
  await scene.run(ROUNDS_MAX, () => scene.world.volumes.size > 1);
  assert.deepEqual(claims(scene).slice(1, 3), ['20Gi standard', '20Gi standard']);
});

async function elastic(maxSize: string): Promise<Scene> {
  const scene = await Scene.on('abc');
  await edit(scene, { size: '10Gi', maxSize, storageClassName: 'elastic' });
  return scene;
}

test('volumes double in place before the data reaches their quota, up to maxSize', async () => {
  const scene = await elastic('50Gi');
  const before = uids(scene);
  // Volumes of 10Gi hold 3.2 GiB of data.
  for (const [gibibytes, size] of [
    [2, '10Gi'],
    [2.5, '20Gi'],
    [5, '40Gi'],
    [0, '40Gi'],
    [12, '50Gi'],
  ] as const) {
    scene.world.dataBytes = gibibytes * GIB;
    await settle(scene);
    assert.deepEqual(claims(scene), Array(3).fill(`${size} elastic`));
  }
  assert.deepEqual(uids(scene), before);
  assert.equal(scene.operator.events.filter(({ reason }) => reason === 'ExpandingVolumes').length, 3);
});

test('new claims take the expanded size, also in a new resource, until an edit lowers it', async () => {
  const scene = await elastic('1Ti');
  const { world } = scene;
  world.dataBytes = 2.5 * GIB;
  await settle(scene);
  world.dataBytes = 0;
  runStep(world, { kind: 'recreate' });
  runStep(world, { kind: 'scale', replicas: 5 });
  await settle(scene);
  assert.deepEqual(claims(scene), Array(5).fill('20Gi elastic'));
  for (const [storage, size] of [
    [{ size: '15Gi' }, '20Gi'],
    [{ size: '15Gi', maxSize: '16Gi' }, '16Gi'],
    [{ size: '12Gi' }, '12Gi'],
  ] as const) {
    await edit(scene, { ...storage, storageClassName: 'elastic' });
    assert.deepEqual(claims(scene), Array(5).fill(`${size} elastic`));
  }
});

test('volumes shrink only when the data fits, and a new claim keeps the old size until then', async () => {
  const scene = await Scene.on('abc');
  const { world } = scene;
  world.dataBytes = 2 * GIB;
  runStep(world, { kind: 'storage', storage: { size: '5Gi' } });
  await scene.run(5);
  runStep(world, { kind: 'loseVolume', ordinal: 2 });
  await scene.run(60);
  assert.match(
    scene.condition('Stalled'),
    /^True SizeBelowData: .* volumes of 5Gi, .* keep their size of 10Gi/,
  );
  assert.deepEqual(claims(scene), Array(3).fill('10Gi standard'));
  world.dataBytes = GIB;
  await settle(scene);
  assert.deepEqual(claims(scene), Array(3).fill('5Gi standard'));
});

test('claims that differ from the spec without an edit stay', async () => {
  const scene = await Scene.on('abc');
  const { world } = scene;
  for (const volume of world.volumes.values()) volume.requested = { size: '50Gi', storageClassName: 'own' };
  const before = uids(scene);
  // This is the status that the previous release has left.
  const { storage: _, ...status } = world.status;
  world.status = status;
  await settle(scene);
  assert.deepEqual(uids(scene), before);
});
