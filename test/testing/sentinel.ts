/** Asks the Sentinel ports of a real cluster. */
import type { RealCluster } from './real-cluster.ts';
import { RespConnection, valueOf } from './resp-connection.ts';

/** The index of the replica that the Sentinel of replica `index` names, or -1. */
export async function namedBy(cluster: RealCluster, index: number, masterName: string): Promise<number> {
  const connection = await RespConnection.open(cluster.sentinelPort(index));
  const reply = valueOf((await connection.ask('SENTINEL', 'get-master-addr-by-name', masterName)) ?? '');
  connection.close();
  return cluster.addresses.findIndex(({ redisPort }) => Array.isArray(reply) && reply[1] === `${redisPort}`);
}
