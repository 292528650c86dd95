/** Replicas spread over nodes and zones wherever that is possible, and still run where it is not. */
import assert from 'node:assert/strict';
import { mustKubectl } from '../crd/api-server.ts';
import { NODE_IMAGE } from './images.ts';
import { Cluster } from './testing/cluster.ts';
import { ZONE } from './testing/nodes.ts';
import { installOperator, nodesOf, QUICK_REPLACEMENT, REPLACED_MS } from './testing/placement.ts';
import { SMALL_SPEC, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const OPTIONS = { workers: 3, installed: false };

/** Reserves most of a node's memory and processors, so that the scheduler prefers the other nodes. */
async function occupy({ namespace }: World, nodeName: string): Promise<void> {
  const answer = await mustKubectl(['get', 'node', nodeName, '-o', 'jsonpath={.status.capacity}']);
  const { cpu, memory } = JSON.parse(answer) as { cpu: string; memory: string };
  const requests = {
    cpu: `${Number(cpu) * 600}m`,
    memory: `${Math.floor(Number.parseInt(memory, 10) * 0.6)}Ki`,
  };
  const securityContext = {
    runAsNonRoot: true,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const container = {
    name: 'idle',
    image: NODE_IMAGE,
    command: ['sleep', '3600'],
    resources: { requests },
    securityContext,
  };
  await namespace.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `occupant-${nodeName}` },
    spec: { nodeName, terminationGracePeriodSeconds: 0, containers: [container] },
  });
}

story(
  'without zone labels, each replica gets a node, and clients survive the loss of the emptiest',
  async (world) => {
    const [emptiest = '', ...others] = world.nodes.workers;
    await world.nodes.removeZones();
    for (const node of others) await occupy(world, node);
    await installOperator(world, false);
    const cluster = await world.createCluster(3);
    assert.equal((await nodesOf(cluster)).size, 3);
    await cluster.condition('MembersSpread', ({ status }) => status === 'True', 10_000);
    const load = await world.load(cluster);
    await world.nodes.kill(emptiest);
    // This operator lacks the permissions to replace members.
    const remedy = new RegExp(`on the node ${emptiest} is unreachable.*rbac.replaceMembers`);
    world.log((await cluster.condition('Degraded', ({ message }) => remedy.test(message), 150_000)).message);
    await load.progress(200);
    world.log(`without ${emptiest}: ${JSON.stringify(await load.measurements())}`);
    await world.nodes.start(emptiest);
    await cluster.healthy(REPLACED_MS);
    world.log(await load.assertNothingLost());
  },
  OPTIONS,
);

story(
  'a cluster runs and restarts on one node, and spreads when other nodes become available',
  async (world) => {
    const [only = '', sameZone = '', otherZone = ''] = world.nodes.workers;
    await mustKubectl(['label', '--overwrite', 'node', only, sameZone, `${ZONE}=near`]);
    await mustKubectl(['label', '--overwrite', 'node', otherZone, `${ZONE}=far`]);
    await occupy(world, otherZone);
    for (const node of world.nodes.workers.slice(1)) await world.nodes.cordon(node);
    await installOperator(world, true);
    // Like a cluster of an earlier release on nodes without zones, this one starts without any spreading.
    const cluster = await world.createCluster(3, { scheduling: { topologySpreadConstraints: [] } });
    const { message } = await cluster.condition('MembersSpread', ({ status }) => status === 'False', 10_000);
    assert.match(message, new RegExp(`the node ${only} holds a quorum`));
    const load = await world.load(cluster);

    for (const node of [sameZone, otherZone]) await world.nodes.uncordon(node);
    await cluster.patch({ scheduling: { topologySpreadConstraints: null } });
    await cluster.healthy(REPLACED_MS);
    assert.deepEqual(await nodesOf(cluster), new Set([only]));
    world.log('all pods have restarted with the default spreading, beside their local volumes');

    await cluster.patch(QUICK_REPLACEMENT);
    await cluster.condition('MembersSpread', ({ status }) => status === 'True', 2 * REPLACED_MS);
    await cluster.healthy(REPLACED_MS);
    const pods = (await cluster.pods()).toSorted((left, right) =>
      left.metadata.creationTimestamp.localeCompare(right.metadata.creationTimestamp),
    );
    assert.deepEqual(
      pods.map(({ spec }) => spec.nodeName),
      [only, otherZone, sameZone],
      'an unused zone comes before an emptier node',
    );
    world.log(`the replicas are spread: ${JSON.stringify(await load.measurements())}`);
    await load.assertNoOutage();
    world.log(await load.assertNothingLost());
  },
  OPTIONS,
);

// A write to a new claim can make the scheduler retry, and then put two pods on one node.
story(
  'every one of several new clusters gets three nodes',
  async (world) => {
    await world.nodes.removeZones();
    for (const node of world.nodes.workers.slice(1)) await occupy(world, node);
    await installOperator(world, false);
    const counts: number[] = [];
    for (let trial = 0; trial < 12; trial += 1) {
      const cluster = new Cluster(world.namespace, `trial${trial}`);
      const retentionPolicy = { whenDeleted: trial % 2 === 0 ? 'Retain' : 'Delete' };
      // The pods only need to be scheduled.
      await cluster.apply({
        ...SMALL_SPEC,
        image: 'absent:1',
        imagePullPolicy: 'Never',
        storage: { ...SMALL_SPEC.storage, retentionPolicy },
      });
      await untilTrue(
        'three pods are scheduled',
        60_000,
        async () => (await cluster.pods()).filter(({ spec }) => spec.nodeName !== undefined).length === 3,
      );
      counts.push((await nodesOf(cluster)).size);
      await cluster.remove();
    }
    assert.ok(
      counts.every((count) => count === 3),
      `the clusters have ${counts.join(', ')} nodes`,
    );
  },
  OPTIONS,
);
