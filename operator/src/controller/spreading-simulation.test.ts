/** Moves members out of a node or zone that holds a quorum, in a simulated world. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DELAY_MS, Scene } from '../../testing/node-scene.ts';
import { runStep } from '../../testing/scenario-steps.ts';

const DAY_MS = 86_400_000;

/** Three zones have nodes, but volumes exist only in the zones of `nodes`. */
async function confinedTo(nodes: string, replicas = 3): Promise<Scene> {
  const scene = await Scene.on(nodes, replicas);
  scene.world.nodes.volumeZones = nodes;
  for (const node of 'yz') scene.power(node, true);
  return scene;
}

/** Days pass, in which the operator restarts, and an autoscaler empties and refills two zones. */
async function churn(scene: Scene): Promise<void> {
  for (let count = 0; count < 2; count += 1) {
    for (const node of 'yz') scene.world.nodes.byName.delete(node);
    await scene.run(3);
    for (const node of 'yz') scene.power(node, true);
    scene.operator.watchedSinceMs = scene.world.nowMs;
    await scene.after(DAY_MS);
  }
}

test('a cluster on one node is ready, reports the risk, and spreads as far as the nodes allow', async () => {
  const scene = await Scene.on('a');
  await scene.after(DELAY_MS);
  scene.assertHealthyOn('aaa');
  assert.match(scene.condition('MembersSpread'), /^False QuorumOnOneNode: the node a holds/);
  for (const [node, nodes] of [
    ['b', 'aab'],
    ['c', 'abc'],
  ] as const) {
    scene.power(node, true);
    await scene.after(DELAY_MS);
    await scene.after(DELAY_MS);
    scene.assertHealthyOn(nodes);
  }
  assert.equal(scene.started, 2);
  assert.match(scene.condition('MembersSpread'), /^True/);
});

test('a quorum leaves its zone when a third zone is available', async () => {
  const scene = await Scene.on('abA');
  assert.match(scene.condition('MembersSpread'), /^True/);
  scene.power('c', true);
  await scene.run(2);
  assert.match(scene.condition('MembersSpread'), /^False QuorumInOneZone: the zone a holds/);
  await scene.after(DELAY_MS);
  scene.assertHealthyOn('abc');
});

for (const [nodes, replicas] of [
  ['aäA', 3],
  ['aAbB', 3],
  ['aäA', 5],
  ['ab', 3],
] as const)
  test(`a move that did not help is never repeated, with ${replicas} replicas and volumes only on ${nodes}`, async () => {
    const scene = await confinedTo(nodes, replicas);
    scene.options = { ages: [0, 1, 2, 1], diesAfter: 1 };
    await scene.after(DELAY_MS);
    const { replacement } = scene.world.status;
    assert.equal(replacement?.phase, 'Completed');
    await churn(scene);
    assert.deepEqual(scene.world.status.replacement, replacement);
    assert.match(
      scene.condition('MembersSpread'),
      /^False Quorum.*did not improve.*allowedTopologies.*"kubectl paxoskv replace demo demo-\d --namespace=shop"/,
    );
  });

test('a move that did not help is remembered after scaling and after the replacement of a dead member', async () => {
  const scene = await confinedTo('aäAÄ', 5);
  await scene.after(DELAY_MS);
  runStep(scene.world, { kind: 'scale', replicas: 3 });
  await scene.run(60);
  scene.power('A', false);
  await scene.after(DELAY_MS);
  await churn(scene);
  scene.assertHealthyOn('aÄä');
  assert.equal(scene.world.status.replacement?.cause, 'Unreachable');
  assert.equal(scene.started, 2);
});

test('members that cannot leave their zone are still spread over its nodes', async () => {
  const scene = await confinedTo('aäA');
  await scene.after(DELAY_MS);
  scene.power('A', false);
  await scene.after(DELAY_MS);
  scene.assertHealthyOn('aaä');
  scene.power('A', true);
  await churn(scene);
  scene.assertHealthyOn('Aaä');
  assert.equal(scene.started, 3);
});

test('a user can ask again, and the operator continues only if that helps', async () => {
  const scene = await Scene.on('a');
  for (const node of 'bc') scene.world.nodes.byName.set(node, { readySinceMs: 0, full: true });
  await scene.after(DELAY_MS);
  runStep(scene.world, { kind: 'replace', ordinal: 2 });
  await scene.after(DAY_MS);
  for (const node of 'bc') scene.power(node, true);
  await scene.after(DAY_MS);
  assert.equal(scene.started, 2);
  runStep(scene.world, { kind: 'replace', ordinal: 2 });
  await scene.after(DELAY_MS);
  scene.assertHealthyOn('abc');
  assert.deepEqual(scene.world.status.spreadAttempts, []);
});

test('a member on a node that the operator has not listed yet does not count as an improvement', async () => {
  const scene = await confinedTo('aäA');
  await scene.after(DELAY_MS);
  scene.world.nodes.unlisted = 'A';
  await scene.after(DELAY_MS);
  scene.world.nodes.unlisted = undefined;
  await scene.after(DELAY_MS);
  assert.equal(scene.started, 1);
});

test('a move that was canceled is tried again', async () => {
  const scene = await Scene.on('ab');
  scene.power('c', true);
  await scene.after(DELAY_MS, () => scene.started === 1);
  scene.power('c', false);
  await scene.run(5);
  assert.equal(scene.world.status.replacement?.phase, 'Canceled');
  scene.power('c', true);
  await scene.after(DELAY_MS);
  scene.assertHealthyOn('abc');
});
