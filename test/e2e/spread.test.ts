/** Replicas spread over nodes and zones wherever that is possible, and still run where it is not. */
import assert from 'node:assert/strict';
import { mustKubectl } from '../testing/api-server.ts';
import { NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { Cluster } from './testing/cluster.ts';
import type { KubeObject } from './testing/kube.ts';
import { ZONE } from './testing/nodes.ts';
import { installOperator, nodesOf, QUICK_REPLACEMENT, REPLACED_MS, replicaOn } from './testing/placement.ts';
import { SMALL_SPEC, story, type World } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const OPTIONS = { workers: 3, installed: false };
const DEFAULT_CLASS = 'storageclass.kubernetes.io/is-default-class';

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
    // This cluster starts without any spreading.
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

/** Creates or changes a copy of the default StorageClass that has volumes only in these zones. */
async function allowZones({ namespace }: World, name: string, zones: readonly string[]): Promise<void> {
  const { items } = JSON.parse(await mustKubectl(['get', 'storageclass', '-o', 'json'])) as {
    items: (KubeObject & { provisioner: string; parameters?: object })[];
  };
  const { provisioner, parameters } =
    items.find(({ metadata }) => metadata.annotations?.[DEFAULT_CLASS] === 'true') ??
    assert.fail('there is no default StorageClass');
  await mustKubectl(['delete', 'storageclass', name, '--ignore-not-found']);
  await namespace.apply({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name },
    provisioner,
    parameters,
    volumeBindingMode: 'WaitForFirstConsumer',
    allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: zones }] }],
  });
}

story(
  'with a StorageClass for one zone, the operator gives up after one move, until a user asks again',
  async (world) => {
    const zones = world.nodes.workers.map((_, index) => `zone-${index}`);
    for (const [index, node] of world.nodes.workers.entries())
      await mustKubectl(['label', '--overwrite', 'node', node, `${ZONE}=${zones[index]}`]);
    const storageClassName = world.namespace.name;
    world.context.after(() =>
      mustKubectl(['delete', 'storageclass', storageClassName, '--ignore-not-found']),
    );
    await allowZones(world, storageClassName, zones.slice(0, 1));
    await installOperator(world, true);
    const storage = { ...SMALL_SPEC.storage, storageClassName };
    const cluster = await world.createCluster(3, { ...QUICK_REPLACEMENT, storage });
    await cluster.condition(
      'MembersSpread',
      ({ message }) => message.includes('did not improve'),
      2 * REPLACED_MS,
    );
    await cluster.healthy(REPLACED_MS);
    assert.equal((await nodesOf(cluster)).size, 1);

    await allowZones(world, storageClassName, zones);
    const { id } = await replicaOn(cluster, world.nodes.workers[0] ?? '');
    await mustKubectl([
      '-n',
      world.namespace.name,
      'annotate',
      'paxoscluster',
      cluster.name,
      `paxoskv.dev/replace-member=${id}`,
    ]);
    await untilTrue('each replica has a node', 3 * REPLACED_MS, async () => {
      const nodes = await nodesOf(cluster);
      return nodes.size === 3 && !nodes.has(undefined);
    });
    await cluster.healthy(REPLACED_MS);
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
