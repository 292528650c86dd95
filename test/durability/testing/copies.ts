/** Steps that the tests of copied directories share. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { copyOf } from '../../testing/directory-copy.ts';
import { paxosctlAt, succeeded } from '../../testing/paxosctl.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { answer, idOf } from './requests.ts';

export async function untilTrusted(cluster: RealCluster, index: number): Promise<void> {
  await cluster.ready(index);
  await eventually('the mark is removed', () => !existsSync(path.join(cluster.directoryOf(index), 'copied')));
}

/** Asks the replicas `members` to add the replica `index`. */
export async function addMember(
  cluster: RealCluster,
  members: readonly number[],
  index: number,
  ...options: string[]
): Promise<void> {
  const { host, peerPort, adminPort, redisPort } = cluster.address(index);
  const address = `${host}:${peerPort},admin=${adminPort},redis=${redisPort}`;
  succeeded(
    await paxosctlAt(cluster, members, ['member', 'add', await idOf(cluster, index), address, ...options]),
  );
}

/**
 * Forms a cluster of the first `voters` unjoined replicas and copies their directories. It then adds the
 * others, sets `key` to `acknowledged`, and kills all replicas. Returns a function that restores the copies.
 */
export async function growBeyondCopies(cluster: RealCluster, voters: number): Promise<() => void> {
  const [first, added] = [cluster.indexes.slice(0, voters), cluster.indexes.slice(voters)];
  for (const index of cluster.indexes) await idOf(cluster, index);
  succeeded(await paxosctlAt(cluster, [0], ['bootstrap']));
  await cluster.ready(0);
  for (const index of first.slice(1)) await addMember(cluster, first, index, '--promote');
  await cluster.kill(...first);
  const restores = first.map((index) => copyOf(cluster.directoryOf(index)));
  for (const index of first) cluster.restart(index);
  await cluster.ready(...first);
  for (const index of added) await addMember(cluster, first, index, '--promote');
  await answer(cluster, 0, 'SET', 'key', 'acknowledged');
  for (const index of added) await answer(cluster, index, 'GET', 'key');
  await cluster.kill(...cluster.indexes);
  return () => {
    for (const restore of restores) restore();
  };
}
