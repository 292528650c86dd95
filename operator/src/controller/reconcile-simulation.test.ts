import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '../../../node/lib/testing/fast-check.ts';
import { THOROUGH } from '../../../node/lib/testing/thorough.ts';
import { calmDown, runStep, type ScenarioStep } from '../../testing/scenario-steps.ts';
import {
  CALM,
  Conflict,
  Died,
  SimulatedOperator,
  type ReconcileOptions,
} from '../../testing/simulated-operator.ts';
import { World, type WorldSpec } from '../../testing/world.ts';
import { WAKING_MS_MAX } from '../plan/hibernation.ts';

const SPEC: WorldSpec = { replicas: 3, paused: false, image: 'good-1', retainsWhenScaled: true };
/** A cluster must match its spec after this many reconciles. */
const RECONCILES_MAX = 600;

async function tryReconcile(
  world: World,
  operator: SimulatedOperator,
  options: ReconcileOptions,
): Promise<SimulatedOperator> {
  operator.takePicture();
  try {
    await operator.reconcile(options);
  } catch (error) {
    if (error instanceof Conflict) return operator;
    if (!(error instanceof Died)) throw error;
    const next = new SimulatedOperator(world);
    next.takePicture();
    return next;
  } finally {
    assert.deepEqual(world.violations, []);
  }
  return operator;
}

function isAsAskedFor(world: World): boolean {
  const { conditions, observedGeneration } = world.status;
  const status = (type: string): string | undefined => conditions.find((each) => each.type === type)?.status;
  return (
    observedGeneration === world.generation &&
    ['Available', 'QuorumAvailable', 'MembersReady', 'MembersUpdated', 'StorageReady'].every(
      (type) => status(type) === 'True',
    ) &&
    ['Progressing', 'Degraded'].every((type) => status(type) === 'False') &&
    world.pods.size === world.spec.replicas
  );
}

/** Reconciles until the cluster matches its spec, and checks that the operator then writes nothing. */
async function settle(world: World, operator: SimulatedOperator): Promise<void> {
  for (let round = 0; round < RECONCILES_MAX && !isAsAskedFor(world); round += 1) {
    world.step();
    await tryReconcile(world, operator, CALM);
  }
  assert.ok(
    isAsAskedFor(world),
    `not at rest: ${JSON.stringify(world.status.conditions.filter(({ type, status }) => (status === 'False') === (type !== 'Degraded' && type !== 'Progressing' && type !== 'Paused')))}`,
  );
  // Annotations and labels may follow one reconcile later.
  for (let round = 0; round < 10; round += 1) {
    world.step();
    await tryReconcile(world, operator, CALM);
  }
  const { writes } = operator;
  for (let round = 0; round < 5; round += 1) {
    world.step();
    world.write(3);
    await tryReconcile(world, operator, CALM);
  }
  assert.equal(operator.writes, writes, 'something is written at rest');
  const cluster = [...world.clusters.values()].at(-1);
  assert.deepEqual(
    cluster?.members
      .map(({ ordinal, voter }) => [ordinal, voter])
      .toSorted(([left], [right]) => Number(left) - Number(right)),
    Array.from({ length: world.spec.replicas }, (_, ordinal) => [ordinal, true]),
  );
}

const ordinal = fc.integer({ min: 0, max: 4 });
const happening: fc.Arbitrary<ScenarioStep> = fc.oneof(
  {
    weight: 12,
    arbitrary: fc.record({ kind: fc.constant('step' as const), count: fc.integer({ min: 1, max: 6 }) }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('write' as const), count: fc.integer({ min: 1, max: 700 }) }),
  },
  {
    weight: 3,
    arbitrary: fc.record({ kind: fc.constant('scale' as const), replicas: fc.constantFrom(1, 3, 5) }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('image' as const),
      image: fc.constantFrom('good-1', 'good-2', 'bad-3'),
    }),
  },
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant('storage' as const),
      storage: fc.record({
        size: fc.constantFrom('5Gi', '10Gi', '20Gi'),
        storageClassName: fc.constantFrom('standard', 'elastic', 'missing'),
      }),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('pause' as const), paused: fc.boolean() }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant('hibernate' as const),
      hibernated: fc.constantFrom(false, false, true),
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('recreate' as const) }) },
  {
    weight: 8,
    arbitrary: fc.record({
      kind: fc.constantFrom(
        'killPod',
        'crash',
        'hide',
        'stall',
        'freeze',
        'thaw',
        'loseVolume',
        'wipe',
        'replace',
        'loseVolume',
      ),
      ordinal,
    }),
  },
) as fc.Arbitrary<ScenarioStep>;
const age = fc.integer({ min: 0, max: 6 });
const turnOptions: fc.Arbitrary<ReconcileOptions> = fc.record({
  ages: fc.oneof(fc.constant([0, 0, 0, 0] as const), fc.tuple(age, age, age, age)),
  diesAfter: fc.option(fc.integer({ min: 1, max: 4 }), { nil: undefined, freq: 2 }),
});
const story = fc.record({
  replicas: fc.constantFrom(1, 3, 3, 5),
  retainsWhenScaled: fc.boolean(),
  scenes: fc.array(fc.tuple(fc.array(happening, { maxLength: 4 }), turnOptions), {
    minLength: 5,
    maxLength: 60,
  }),
});

test(
  'after any events and crashes of the operator, all rules hold and the cluster is as specified',
  { timeout: 300_000 },
  async () => {
    await fc.assert(
      fc.property(story, async ({ replicas, retainsWhenScaled, scenes }) => {
        const world = new World({ ...SPEC, replicas, retainsWhenScaled });
        let operator = new SimulatedOperator(world);
        for (const [happenings, options] of scenes) {
          for (const each of happenings) {
            runStep(world, each);
            operator.takePicture();
          }
          world.step();
          operator = await tryReconcile(world, operator, options);
        }
        calmDown(world);
        await settle(world, operator);
      }),
      { numRuns: Number(process.env['PAXOSKV_STORIES'] ?? (THOROUGH ? 300 : 100)) },
    );
  },
);

test('the operator bootstraps a cluster, and then writes nothing', async () => {
  const world = new World(SPEC);
  const operator = new SimulatedOperator(world);
  await settle(world, operator);
  assert.equal(world.clusters.size, 1);
  assert.deepEqual(
    operator.events.map(({ reason }) => reason),
    ['ClusterFounded', 'QuorumFollowsLeader'],
  );
});

test('an order recovers a cluster that lost its quorum', async () => {
  const world = new World(SPEC);
  const operator = new SimulatedOperator(world);
  await settle(world, operator);
  world.write(100);
  for (const place of [0, 1]) {
    const volume = world.volumes.get(`data-demo-${place}`);
    const pod = world.pods.get(`demo-${place}`);
    assert.ok(volume !== undefined && pod !== undefined);
    Object.assign(volume, { directory: undefined });
    pod.running = false;
  }
  for (let round = 0; round < 20; round += 1) {
    world.step();
    await tryReconcile(world, operator, CALM);
  }
  assert.equal(world.status.conditions.find(({ type }) => type === 'QuorumAvailable')?.reason, 'QuorumLost');
  assert.equal(world.clusters.size, 1);
  const { clusterId } = world.status;
  world.recover = 'demo=demo-2';
  await settle(world, operator);
  assert.equal(world.clusters.size, 2);
  assert.notEqual(world.status.clusterId, clusterId);
  assert.ok([...world.clusters.values()].at(-1)!.committed >= 100);
});

/**
 * Scales from three to one until the removal of the second replica is chosen. Then its disk stops writing.
 */
async function stalledInTheLastRemoval(): Promise<[World, SimulatedOperator]> {
  const world = new World({ ...SPEC, retainsWhenScaled: false });
  const operator = new SimulatedOperator(world);
  await settle(world, operator);
  world.write(100);
  runStep(world, { kind: 'scale', replicas: 1 });
  const [cluster] = world.clusters.values();
  assert.ok(cluster !== undefined);
  for (let round = 0; round < RECONCILES_MAX && cluster.members.length > 1; round += 1) {
    world.step();
    await tryReconcile(world, operator, CALM);
  }
  assert.deepEqual([cluster.members.length, cluster.changeUnderWay], [1, true]);
  runStep(world, { kind: 'stall', ordinal: 1 });
  return [world, operator];
}

test('a removed replica keeps its pod and volume while the cluster needs it', async () => {
  const [world, operator] = await stalledInTheLastRemoval();
  for (let round = 0; round < 30; round += 1) {
    world.step();
    await tryReconcile(world, operator, CALM);
  }
  assert.equal(world.status.conditions.find(({ type }) => type === 'Progressing')?.reason, 'ChangingMembers');
  const [pod, volume] = [world.pods.get('demo-1'), world.volumes.get('data-demo-1')];
  assert.deepEqual([pod?.deleting, volume?.deleting, volume?.removedReplicaId], [false, false, undefined]);
  assert.deepEqual(world.orders?.removedReplicas.includes(volume?.directory?.replica ?? ''), false);
  calmDown(world);
  await settle(world, operator);
  assert.equal(world.volumes.has('data-demo-1'), false);
});

async function runFor(rounds: number, world: World, operator: SimulatedOperator): Promise<void> {
  for (let round = 0; round < rounds; round += 1) {
    world.step();
    await tryReconcile(world, operator, CALM);
  }
}

function conditionText({ status }: World, type: string): string {
  const found = status.conditions.find((each) => each.type === type);
  return `${found?.status} ${found?.reason}`;
}

async function hibernated(spec: Partial<WorldSpec> = {}): Promise<[World, SimulatedOperator]> {
  const world = new World({ ...SPEC, retainsWhenScaled: false, replicas: 5 });
  const operator = new SimulatedOperator(world);
  await settle(world, operator);
  world.write(100);
  Object.assign(world.spec, spec);
  runStep(world, { kind: 'hibernate', hibernated: true });
  await runFor(10, world, operator);
  return [world, operator];
}

test('a hibernated cluster has volumes and no pods, and wakes without a warning', async () => {
  const [world, operator] = await hibernated();
  const ids = world.status.members.map(({ id }) => id);
  assert.deepEqual([world.pods.size, world.volumes.size], [0, 5]);
  assert.equal(conditionText(world, 'Hibernated'), 'True Hibernated');
  for (const type of ['Available', 'QuorumAvailable', 'Progressing', 'Degraded'])
    assert.equal(conditionText(world, type), 'False Hibernated', type);
  const { writes } = operator;
  await runFor(5, world, operator);
  assert.equal(operator.writes, writes);
  runStep(world, { kind: 'hibernate', hibernated: false });
  await settle(world, operator);
  assert.deepEqual(
    world.status.members.map(({ id }) => id),
    ids,
  );
  assert.deepEqual(
    operator.events.filter(({ type }) => type === 'Warning'),
    [],
  );
});

test('a cluster that was scaled down while hibernated wakes with all members, and then shrinks', async () => {
  const [world, operator] = await hibernated({ replicas: 1 });
  runStep(world, { kind: 'hibernate', hibernated: false });
  await runFor(1, world, operator);
  assert.equal(world.statefulSet?.replicas, 5);
  await settle(world, operator);
});

test('a cluster that does not wake reports its lost quorum', async () => {
  const [world, operator] = await hibernated({ image: 'bad-2' });
  runStep(world, { kind: 'hibernate', hibernated: false });
  await runFor(5, world, operator);
  assert.equal(conditionText(world, 'Available'), 'False Waking');
  world.nowMs += WAKING_MS_MAX;
  await runFor(2, world, operator);
  assert.equal(conditionText(world, 'Degraded'), 'True QuorumLost');
});

test('a paused cluster neither hibernates nor wakes', async () => {
  const [world, operator] = await hibernated({ paused: true });
  assert.deepEqual([world.pods.size, conditionText(world, 'Hibernated')], [5, 'False Postponed']);
  runStep(world, { kind: 'pause', paused: false });
  await runFor(10, world, operator);
  runStep(world, { kind: 'pause', paused: true });
  runStep(world, { kind: 'hibernate', hibernated: false });
  await runFor(10, world, operator);
  assert.deepEqual([world.pods.size, conditionText(world, 'Hibernated')], [0, 'True Hibernated']);
});
