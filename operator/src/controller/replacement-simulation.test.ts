/** Replaces members in a simulated world with nodes. The simulated operator checks the safety rules. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { reportOf } from '../../testing/model-status.ts';
import { runStep } from '../../testing/scenario-steps.ts';
import { DELAY_MS, Scene } from '../../testing/node-scene.ts';
import { decide } from '../plan/decide.ts';

for (const volumes of ['local', 'network'])
  for (const node of ['present', 'deleted'])
    test(`three voters return with ${volumes} volumes and the Node ${node}, although the operator crashes after every write`, async () => {
      const scene = await Scene.on('abcd');
      scene.world.nodes.localVolumes = volumes === 'local';
      scene.options = { ages: [0, 1, 2, 1], diesAfter: 1 };
      scene.power('a', false);
      if (node === 'deleted') {
        scene.world.nodes.byName.delete('a');
        scene.world.pods.delete('demo-0');
      }
      await scene.run(15);
      await scene.after(DELAY_MS);
      scene.assertHealthyOn('bcd');
      const movesWithVolume = volumes === 'network' && node === 'deleted';
      assert.equal(scene.world.status.replacement?.phase, movesWithVolume ? undefined : 'Completed');
    });

test('the delay starts again when the member returns, the quorum is lost, or the operator has not watched', async () => {
  const scene = await Scene.on('abc');
  scene.power('c', false);
  await scene.after(400_000);
  assert.match(scene.condition('Degraded'), /demo-2 on the node c is unreachable.*after 600 s/);
  for (const [node, isOn] of [
    ['c', true],
    ['b', false],
  ] as const) {
    scene.power(node, isOn);
    await scene.run(2);
    scene.power(node, !isOn);
    await scene.after(400_000);
  }
  scene.operator.watchedSinceMs = scene.world.nowMs;
  await scene.after(400_000);
  assert.equal(scene.started, 0);
  await scene.after(200_000);
  scene.assertHealthyOn('aab');
});

test('a replacement is not suggested for a pod that may only be restarting on a healthy node', async () => {
  const scene = await Scene.on('abc');
  Object.assign(scene.world.pods.get('demo-2') ?? assert.fail(), { frozen: true, hidden: true });
  await scene.run(6);
  assert.match(scene.condition('Degraded'), /^True VoterMissing/);
  assert.doesNotMatch(scene.condition('Degraded'), /replace/);
  scene.world.nowMs += 60_000;
  await scene.run(2);
  assert.match(scene.condition('Degraded'), /demo-2 on the node c is unreachable.*paxoskv replace/);
});

for (const how of ['has diverged', 'has another history'])
  test(`a member that ${how} is replaced only on request, even after its node has failed`, async () => {
    const scene = await Scene.on('abc');
    const { world } = scene;
    const pod = world.pods.get('demo-2') ?? assert.fail();
    const report = reportOf(world, pod) ?? assert.fail();
    const finding =
      how === 'has diverged'
        ? { divergence: { slot: 7, evidence: 'the digests differ' } }
        : { differences: [`replicas ${report.id} and another have different histories`] };
    world.frozenReports.set(pod.uid, { ...report, ready: false, ...finding });
    pod.frozen = true;
    await scene.run(6);
    await scene.after(DELAY_MS);
    assert.match(scene.condition('Degraded'), /^True ReplicaDiverged.*demo-2 .*back it up/);
    scene.power('c', false);
    await scene.run(6);
    await scene.after(DELAY_MS);
    assert.equal(scene.started, 0);
    runStep(world, { kind: 'replace', ordinal: 2 });
    await scene.run(40);
    scene.assertHealthyOn('aab');
  });

test('a member is not replaced if only the operator cannot reach it, or if its image is bad', async () => {
  for (const step of [
    { kind: 'hide', ordinal: 2 },
    { kind: 'image', image: 'bad-2' },
  ] as const) {
    const scene = await Scene.on('abc');
    runStep(scene.world, step);
    await scene.run(10);
    await scene.after(DELAY_MS);
    assert.equal(scene.started, 0, step.kind);
  }
});

test('an existing cluster must opt in, and an operator without permissions reports the remedy', async () => {
  const scene = await Scene.on('abc');
  const { world } = scene;
  world.status = { ...world.status, replacesByDefault: false };
  scene.power('c', false);
  await scene.after(DELAY_MS);
  assert.match(
    scene.condition('Degraded'),
    /node c.*"kubectl paxoskv replace demo demo-2 --namespace=shop".*automatic to true/,
  );
  world.spec.replacement = { automatic: true };
  world.nodes.forbidden = true;
  await scene.run(5);
  assert.match(scene.condition('Degraded'), /VoterMissing.*node c.*rbac.replaceMembers/);
  runStep(world, { kind: 'replace', ordinal: 2 });
  await scene.run(5);
  assert.match(scene.condition('Degraded'), /ReplacementForbidden.*rbac.replaceMembers/);
  assert.equal(scene.started, 0);
  world.replaceRequest = undefined;
  world.nodes.forbidden = false;
  await scene.run(40);
  scene.assertHealthyOn('aab');
});

test('a member that returns before its claim is deleted stays', async () => {
  const scene = await Scene.on('abc');
  scene.power('c', false);
  await scene.after(DELAY_MS, () => scene.world.nodes.retained.length > 0);
  scene.power('c', true);
  await scene.run(5);
  assert.equal(scene.world.status.replacement?.phase, 'Canceled');
  scene.assertHealthyOn('abc');
});

test('a requested replacement waits while the quorum needs the member, and happens once', async () => {
  const scene = await Scene.on('abc');
  scene.power('c', false);
  runStep(scene.world, { kind: 'replace', ordinal: 0 });
  await scene.run(10);
  assert.match(scene.condition('Progressing'), /waiting for a quorum.*before replacing demo-0/);
  scene.power('c', true);
  await scene.after(DELAY_MS);
  assert.equal(scene.started, 1);
  scene.assertHealthyOn('abc');
});

test('two dead members of five are replaced one after the other', async () => {
  const scene = await Scene.on('abcdefg', 5);
  for (const node of 'de') scene.power(node, false);
  await scene.after(DELAY_MS, () => scene.world.nodes.retained.length > 1);
  scene.assertHealthyOn('abcfg');
});

test('a successor whose node fails at any step is replaced, too', async () => {
  for (let rounds = 0; rounds < 12; rounds += 1) {
    const scene = await Scene.on('abcde');
    scene.power('c', false);
    await scene.after(DELAY_MS, () => scene.world.pods.get('demo-2')?.node === 'd');
    await scene.run(rounds);
    scene.power('d', false);
    await scene.after(DELAY_MS);
    scene.assertHealthyOn('abe');
  }
});

test('the old volume stays retained after a second failure and a recovery', async () => {
  const scene = await Scene.on('abcd');
  const { world } = scene;
  scene.power('c', false);
  await scene.after(DELAY_MS, () => !world.pods.has('demo-2'));
  world.volumes.delete('data-demo-1');
  world.pods.delete('demo-1');
  await scene.run(20);
  world.recover = 'demo=demo-0';
  await scene.run(80);
  assert.match(scene.condition('Ready'), /^True/);
  assert.deepEqual(world.nodes.retained, [world.status.replacement?.volume]);
});

test('a member with a static volume is replaced only on request', async () => {
  const scene = await Scene.on('abc');
  scene.world.nodes.provisions = false;
  scene.power('c', false);
  await scene.after(DELAY_MS);
  assert.equal(scene.started, 0);
  assert.match(scene.condition('Degraded'), /create a volume for its successor/);
});

test('a second member that dies just after a claim was deleted can be replaced by hand', async () => {
  const scene = await Scene.on('abcd');
  const { world } = scene;
  runStep(world, { kind: 'replace', ordinal: 1 });
  await scene.run(10, () => world.volumeOf({ ordinal: 1 })?.deleting === true);
  scene.power('c', false);
  await scene.after(DELAY_MS);
  assert.match(scene.condition('Degraded'), /Do not delete demo-1. Bring demo-2 back/);
  world.volumes.delete('data-demo-2');
  world.pods.delete('demo-2');
  await scene.run(60);
  scene.assertHealthyOn('abd');
});

test('the delay does not run for a pod on a healthy node that is loading or has an untried template', async () => {
  const scene = await Scene.on('abc');
  runStep(scene.world, { kind: 'freeze', ordinal: 2 });
  const observed = await scene.operator.observeUncached();
  assert.ok(observed);
  const runs = [{}, { loading: true }, { revision: 'untried' }].map((change) => {
    const pods = observed.pods.map((pod) => (pod.ordinal === 2 ? { ...pod, ready: false, ...change } : pod));
    return decide({ ...observed, pods }).status.members[2]?.unreachableSinceMs !== undefined;
  });
  assert.deepEqual(runs, [true, false, false]);
});

test('a resource over retained volumes must opt in', async () => {
  const scene = await Scene.on('a');
  runStep(scene.world, { kind: 'recreate' });
  await scene.run(12);
  const observed = await scene.operator.observeUncached();
  assert.ok(observed);
  const { replacesByDefault, conditions } = decide(observed).status;
  assert.equal(replacesByDefault, undefined);
  assert.match(
    conditions.find(({ type }) => type === 'MembersSpread')?.message ?? '',
    /another node. .* or set spec.replacement.automatic to true/,
  );
});
