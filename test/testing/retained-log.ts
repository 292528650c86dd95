/** Grows the log of a cluster, and watches how much of it is kept for a standby or a new shard. */
import assert from 'node:assert/strict';
import { poll } from './poll.ts';
import type { RealCluster } from './real-cluster.ts';
import { RespConnection } from './resp-connection.ts';

export const MIB = 2 ** 20;

function adminUrl(cluster: RealCluster, index: number, route: string): string {
  return `http://127.0.0.1:${cluster.address(index).adminPort}${route}`;
}

/** Overwrites one key until the log has grown by this much, and then lets these replicas trim their logs. */
export async function growLog(
  cluster: RealCluster,
  mebibytes: number,
  indexes = cluster.indexes,
): Promise<void> {
  const client = await RespConnection.open(cluster.address(await cluster.leader()).clusterPort);
  for (let count = 0; count < mebibytes; count += 1)
    assert.equal(await client.ask('SET', 'key', String(count).padEnd(MIB)), '+OK\r\n');
  client.close();
  for (const index of indexes)
    assert.equal((await fetch(adminUrl(cluster, index, '/v1/snapshot'), { method: 'POST' })).status, 200);
}

export async function untilRetained(cluster: RealCluster, holds: (bytes: number) => boolean): Promise<void> {
  for (const index of cluster.indexes) {
    await poll(`the log that replica ${index} retains satisfies ${String(holds)}`, async () => {
      const page = await (await fetch(adminUrl(cluster, index, '/metrics'))).text();
      return holds(Number(/^paxoskv_log_retained_bytes (\d+)/m.exec(page)?.[1]));
    });
  }
}
