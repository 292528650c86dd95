/** The rate of writes that each create a key, with and without a quota that forces an eviction for each. */
import { fill } from '../fill.ts';
import { KEYS, type Load } from '../load.ts';
import type { System } from '../system.ts';
import { CacheConnection } from './cache-connection.ts';

export interface WriteLoad extends Load {
  readonly operations: number;
}

export const WRITE_LOADS: readonly WriteLoad[] = [
  { name: 'put_c1', operation: 'put', clients: 1, pipeline: 1, operations: 5_000 },
  { name: 'put_c50', operation: 'put', clients: 50, pipeline: 1, operations: 100_000 },
  { name: 'put_c50_p16', operation: 'put', clients: 50, pipeline: 16, operations: 300_000 },
];

/** The key range is so large that a write almost always creates a new key. */
const KEY_RANGE = 1_000_000_000;

/** Returns the writes per second. Under `noeviction` there is no quota, and the data grows. */
export async function measureWriteRate(system: System, load: WriteLoad, policy: string): Promise<number> {
  const port = (await system.redisPorts?.())?.[(await system.leader?.()) ?? 0] ?? 0;
  const connection = await CacheConnection.open(port);
  await connection.reset();
  await fill(port, KEYS);
  if (policy !== 'noeviction') await connection.limitToPresentKeys(system.name, policy);
  const evictedBefore = await connection.info('evicted_keys');
  const { operationsPerSecond } = await system.run(load, load.operations, KEY_RANGE);
  const evicted = (await connection.info('evicted_keys')) - evictedBefore;
  connection.close();
  if (policy !== 'noeviction' && evicted < 0.9 * load.operations)
    throw new Error(`${load.operations} writes evicted only ${evicted} keys, so the rate would mean nothing`);
  return operationsPerSecond;
}
