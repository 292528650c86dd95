/** Single requests to one replica of a cluster. */
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { poll } from '../../testing/poll.ts';
import type { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';

export async function ask(
  cluster: RealCluster,
  index: number,
  ...words: string[]
): Promise<string | undefined> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  try {
    return await connection.ask(...words);
  } finally {
    connection.close();
  }
}

/** Repeats the request while the cluster has no leader. */
export async function answer(cluster: RealCluster, index: number, ...words: string[]): Promise<string> {
  return await eventually(`${words.join(' ')} is answered`, async () => {
    const reply = await ask(cluster, index, ...words);
    return reply?.startsWith('-') === false ? reply : undefined;
  });
}

export async function idOf(cluster: RealCluster, index: number): Promise<string> {
  return (await poll(`replica ${index} answers`, () => cluster.status(index))).id;
}
