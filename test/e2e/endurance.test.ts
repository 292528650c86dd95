/** Gateways, shards and the operator together, under real job queues, for an hour of faults. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { OTHER_NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { type CarelessClients, startCarelessClients } from './testing/careless.ts';
import { FALLIBLE_CLOCK, haveClockAccident } from './testing/clock-accident.ts';
import { Cluster, inPod } from './testing/cluster.ts';
import { type Jobs, startAgentPod, startBullMqPod, startSidekiqPod } from './testing/jobs.ts';
import type { Pod } from './testing/kube.ts';
import { LEADER_FAULTS } from './testing/leader-faults.ts';
import { Load } from './testing/load.ts';
import { ON_CONTROL_PLANE } from './testing/nodes.ts';
import { installOperator, replicaOn } from './testing/placement.ts';
import { assertFilled, fill, shardsReady, SPLIT_MS } from './testing/shards.ts';
import { SLOWDOWN } from './testing/slowdown.ts';
import { BOUNDED_CLASS, story, type World } from './testing/story.ts';
import { assertLevel, type Container, type Usage, usageDuring } from './testing/usage.ts';
import { untilTrue } from './testing/waiting.ts';

const ROUNDS = 3;
/** A split and a rolling update precede the rounds. */
const EVENTS = 2 + ROUNDS * Object.keys(LEADER_FAULTS).length;
const EVENT_EVERY_MS = (60 * 60_000) / EVENTS;
const HEALED_MS = 420_000;
/** The six replicas restart one after the other, and each replays its log under load. */
const UPDATED_MS = 900_000;
const FILLED = 'before the split';
const GATEWAY = 'demo-gateway';
/** The client keeps every key that it writes. At this pace, their size is small enough not to hide a leak. */
const LOAD_PACE_MS = 100 * SLOWDOWN;
const NO_FAILURES = { notDone: 0, unknown: 0, refusedConnections: 0, broken: 0, reopened: 0 };

interface Scene extends World {
  readonly shards: readonly [Cluster, Cluster];
  readonly queues: readonly Jobs[];
  readonly client: Load;
  readonly careless: CarelessClients;
  /** This node never fails, because a restart would hide a leak. Its replicas lead between the faults. */
  readonly spared: string;
  /** The planned end of the current event. */
  dueMs: number;
}

story(
  'every job runs once, and resource use levels off, during an hour of faults',
  async (world) => {
    const scene = await start(world);
    await survive(scene, 'the cluster is split', () => split(scene));
    assert.deepEqual(await failuresOf(scene), NO_FAILURES);
    await survive(scene, 'the replicas and gateways are updated', () => update(scene));
    // A gateway closes its connections when it is updated.
    const failures = await failuresOf(scene);
    // At first, the heaps and logs grow to their working size, so only the last two rounds are compared.
    for (let round = 1; round < ROUNDS - 1; round += 1) await runRound(scene, round);
    const earlier = await runRound(scene, ROUNDS - 1);
    const later = await runRound(scene, ROUNDS);
    const lastFailures = await failuresOf(scene);

    for (const queue of scene.queues) {
      await queue.stop();
      const { added, done } = await queue.assertExact();
      assert.equal(done, added);
      world.log(`${queue.name} ran each of its ${done} jobs once`);
    }
    world.log(await scene.client.assertNothingLost([GATEWAY]));
    for (const shard of scene.shards) await inPod(shard, 'paxosctl verify');
    await assertFilled(scene.shards[0], FILLED);
    assert.deepEqual(lastFailures, failures, 'the gateway hides every fault');
    assertLevel(earlier, later);
  },
  { workers: 3, installed: false },
);

async function start(world: World): Promise<Scene> {
  const { namespace } = world;
  if (BOUNDED_CLASS === undefined)
    await world.context.test('a disk is full', { skip: 'E2E_BOUNDED_STORAGE_CLASS is not set' });
  await installOperator(world, false);
  const cluster = await world.createCluster(3, {
    shards: 1,
    gateway: ON_CONTROL_PLANE,
    pod: { env: [FALLIBLE_CLOCK] },
    storage: { size: '1Gi', storageClassName: BOUNDED_CLASS },
  });
  await shardsReady(world, cluster, 1);
  await cluster.gatewaysReady(HEALED_MS);
  await fill(cluster, FILLED);
  // It precedes the queues, because it would end the locks of their running jobs, as it would on Redis.
  await haveClockAccident(cluster);
  const [client, careless, ...queues] = await Promise.all([
    Load.start(cluster, GATEWAY, { paceMs: LOAD_PACE_MS }),
    startCarelessClients(namespace),
    startSidekiqPod(namespace),
    startBullMqPod(namespace),
    startAgentPod(namespace),
  ]);
  // Their start-up is not a wait for the cluster.
  await Promise.all(queues.map((queue) => queue.mark()));
  const shards = [cluster, new Cluster(namespace, 'demo-s1')] as const;
  const spared = world.nodes.workers[0] ?? '';
  return { ...world, shards, queues, client, careless, spared, dueMs: performance.now() };
}

async function failuresOf({ client, careless }: Scene): Promise<object> {
  const { notDone, unknown, refusedConnections } = await client.measurements();
  const { broken, reopened } = await careless.assertExact();
  return { notDone, unknown, refusedConnections, broken, reopened };
}

/** Somebody deletes the operator's pods while the data is being moved. */
async function split(scene: Scene): Promise<void> {
  const { namespace, operator } = scene;
  await scene.shards[0].patch({ shards: 2 });
  await untilTrue('a replicator exists', SPLIT_MS, async () => {
    return (await namespace.list('pods', 'app.kubernetes.io/component=replicator')).length > 0;
  });
  for (const { metadata } of await operator.pods()) await namespace.killPod(metadata.name);
  await shardsReady(scene, scene.shards[0], 2);
}

async function update({ shards }: Scene): Promise<void> {
  await shards[0].patch({ image: OTHER_NODE_IMAGE });
  const pods = await shards[0].gatewaysReady(HEALED_MS);
  for (const shard of shards) {
    await shard.healthy(UPDATED_MS);
    pods.push(...(await shard.pods()));
  }
  for (const { spec } of pods) assert.equal(spec.containers[0]?.image, OTHER_NODE_IMAGE);
}

async function leadFrom({ shards }: Scene, node: string): Promise<void> {
  for (const shard of shards) await shard.makeLeader((await replicaOn(shard, node)).pod);
}

/** Causes an event, checks the applications once the cluster has recovered, and waits for the next turn. */
async function survive(scene: Scene, title: string, event: () => Promise<unknown>): Promise<void> {
  const { shards, queues, client, careless, log } = scene;
  scene.dueMs += EVENT_EVERY_MS;
  log(title);
  await event();
  for (const shard of shards) await shard.healthy(HEALED_MS);
  await leadFrom(scene, scene.spared);
  for (const queue of queues) {
    const { done, longestWaitMs } = await queue.assertExact();
    await queue.mark();
    log(`  ${queue.name} has run ${done} jobs, and waited at most ${longestWaitMs} ms to add one`);
    assert.ok(longestWaitMs < queue.waitLimitMs, `${queue.name} waited ${longestWaitMs} ms`);
  }
  await client.assertNoOutage();
  const { pages, abandonedPops } = await careless.assertExact();
  log(`  ${pages} pages were served, and ${abandonedPops} abandoned pops took no job`);
  await pause(Math.max(0, scene.dueMs - performance.now()));
}

/** Injects each fault once. */
async function runRound(scene: Scene, round: number): Promise<Usage> {
  const { namespace, nodes, shards, log } = scene;
  const others = nodes.workers.filter((node) => node !== scene.spared);
  const inject = async (): Promise<void> => {
    for (const [index, [title, fault]] of Object.entries(LEADER_FAULTS).entries()) {
      const node = others[(round + index) % others.length] ?? '';
      await leadFrom(scene, node);
      const cluster = shards[round % 2 === 0 ? 1 : 0];
      const pod = await cluster.leader();
      await survive(scene, `the leader ${pod} on ${node} ${title}`, () =>
        fault({ ...scene, cluster, pod, node }),
      );
    }
  };
  const usage = await usageDuring(namespace, await longLivedContainers(scene), inject());
  for (const [pod, { memoryMiB, descriptors, diskMiB }] of usage)
    log(
      `round ${round}, ${pod}: ${memoryMiB} MiB of memory, ${descriptors} descriptors, ${diskMiB} MiB on disk`,
    );
  return usage;
}

async function longLivedContainers({ shards, operator, spared }: Scene): Promise<Container[]> {
  const replicas = await Promise.all(shards.map((shard) => replicaOn(shard, spared)));
  return [
    ...replicas.map(({ pod }) => ({ pod, name: 'node' })),
    ...named('gateway', await shards[0].gatewaysReady(HEALED_MS)),
    { pod: 'sidekiq', name: 'gateway' },
    { pod: 'langgraph', name: 'gateway' },
    ...named('operator', await operator.pods()),
  ];
}

function named(name: string, pods: readonly Pod[]): Container[] {
  return pods.map(({ metadata }) => ({ pod: metadata.name, name }));
}
