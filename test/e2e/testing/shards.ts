/** The shards of a cluster, and data that is spread over them. */
import assert from 'node:assert/strict';
import { type Application, fromGatewayBinding, startApplication } from './application.ts';
import { type Cluster, conditionOf, inPod } from './cluster.ts';
import type { World } from './story.ts';
import { until } from './waiting.ts';

/** The time for one split on a slow machine, including the start of its pods. */
export const SPLIT_MS = 300_000;

/** Waits until the cluster is ready with that many shards, and logs its progress. */
export async function shardsReady({ log }: World, cluster: Cluster, count: number): Promise<void> {
  let last = '';
  await until(`${cluster.name} has ${count} ready shards`, count * SPLIT_MS, async () => {
    const now = await cluster.read();
    const { status, message = '', observedGeneration } = conditionOf(now, 'Ready') ?? {};
    if (message !== last) log(message);
    last = message;
    const isReady = status === 'True' && observedGeneration === now.metadata.generation;
    return isReady && now.status?.shards?.ready === count ? { done: true } : { yet: message };
  });
}

/** With two shards, its counter is in one and its queue in the other. */
export async function startShardedApplication(
  cluster: Cluster,
  env: readonly object[] = [],
): Promise<Application> {
  await cluster.gatewaysReady(SPLIT_MS);
  return await startApplication(cluster.namespace, {
    name: 'app',
    env: [fromGatewayBinding('REDIS_URL', 'uri'), ...env],
  });
}

export async function assertSplitPodsGone({ namespace, name }: Cluster): Promise<void> {
  const selector = `paxoskv.dev/shard-of=${name},app.kubernetes.io/component in (restore,replicator)`;
  await until('the seed pods and replicators are gone', SPLIT_MS, async () => {
    const { length } = await namespace.list('pods', selector);
    return length === 0 ? { done: true } : { yet: `${length} are left` };
  });
}

/** Sets a thousand keys, which fall into all shards. */
export async function fill(cluster: Cluster, value: string): Promise<void> {
  await inPod(
    cluster,
    `seq -f '{"key":"key:%g","value":"${value}"}' 1000 | paxosctl import --existing replace`,
  );
}

/** Asserts that each key of `fill` exists exactly once, with this value. */
export async function assertFilled(cluster: Cluster, value: string): Promise<void> {
  const lines = (await inPod(cluster, 'paxosctl export'))
    .split('\n')
    .filter((line) => line.includes('"key":"key:'));
  assert.equal(lines.length, 1_000);
  assert.equal(new Set(lines.filter((line) => line.includes(`"${value}"`))).size, 1_000);
}
