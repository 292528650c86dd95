/** Changes the limits of running replicas, as an in-place resize of their pods does. */
import assert from 'node:assert/strict';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import type { LimitedCluster, LimitedReplica } from './limited-cluster.ts';

const MIB = 1024 * 1024;
const WAIT_MS_MAX = 30_000;
/** The table in `docs/operate/memory.md`, by limit. All figures are in MiB. */
const QUOTAS = { 256: 36, 512: 229, 2048: 1232 } as const;
/** The examples of that page for a replica that started with the next larger of these limits. */
const SHRUNK_QUOTAS = { ...QUOTAS, 256: 28, 512: 115 } as const;
const BUDGETS = { 256: 32, 512: 50, 2048: 202 } as const;
type Limit = keyof typeof QUOTAS;

/** Returns an empty string while the replica does not listen. */
async function ask({ addresses }: LimitedReplica, ...words: string[]): Promise<string> {
  const connection = await RespConnection.open(addresses.redisPort).catch(() => undefined);
  return (await connection?.ask(...words).finally(() => connection.close())) ?? '';
}

/** Waits until all replicas have the safe quota and the memory budget for `limit`. */
export async function agreesOn(
  cluster: LimitedCluster,
  limit: Limit,
  initialLimit: Limit = limit,
): Promise<void> {
  const quota = (limit < initialLimit ? SHRUNK_QUOTAS : QUOTAS)[limit];
  const budget = Math.min(BUDGETS[limit], BUDGETS[initialLimit]);
  const expected = [`data_quota_safe:${quota * MIB}`, `script_memory_budget:${budget * MIB}`];
  for (const replica of cluster.replicas) {
    await eventually(
      `INFO has ${expected.join(' and ')}`,
      async () => {
        cluster.assertAlive();
        const lines = (await ask(replica, 'INFO', 'memory')).split('\r\n');
        return expected.every((line) => lines.includes(line));
      },
      WAIT_MS_MAX,
    );
  }
}

/** The cluster must have started with 256 MiB. */
export async function raise(cluster: LimitedCluster, limit: Limit): Promise<void> {
  await agreesOn(cluster, 256);
  for (const { group } of cluster.replicas) group.resize(limit * MIB);
  await agreesOn(cluster, limit, 256);
}

/** The cluster must have started with 512 MiB. */
export async function followsResizes(cluster: LimitedCluster): Promise<void> {
  await agreesOn(cluster, 512);
  // This covers both the leader and its followers.
  for (const replica of cluster.replicas) {
    for (const limit of [256, 512] as const) {
      replica.group.resize(limit * MIB);
      await agreesOn(cluster, limit, 512);
      assert.match(
        await ask(replica, 'CONFIG', 'GET', 'proto-max-bulk-len'),
        new RegExp(`\n${BUDGETS[limit] * MIB}\r`),
      );
    }
  }
  for (const { group } of cluster.replicas) group.resize(2048 * MIB);
  await agreesOn(cluster, 2048, 512);
  const first = cluster.replicas[0] ?? assert.fail('the cluster has ended');
  assert.equal(await ask(first, 'SET', 'value', 'x'.repeat(MIB)), '+OK\r\n');
  // The data alone exceeds the initial limit.
  for (let key = 0; key < 520; key += 1)
    assert.equal(await ask(first, 'COPY', 'value', `copy:${key}`), ':1\r\n');
}
