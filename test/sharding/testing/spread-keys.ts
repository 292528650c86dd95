/** Keys in all hash slots, which are written and read back through a cluster client. */
import assert from 'node:assert/strict';
import { Cluster } from 'ioredis';

export const SPREAD_KEYS = Array.from({ length: 400 }, (_, index) => `spread:${index}`);

export function clusterClientOf(clusterPort: number): Cluster {
  return new Cluster([{ host: '127.0.0.1', port: clusterPort }], {
    slotsRefreshTimeout: 30_000,
    clusterRetryStrategy: (tries) => (tries < 50 ? 200 : null),
  });
}

/** Increments each key, and asserts that all of them then have the value `expected`. */
export async function incrementSpreadKeys(clusterPort: number, expected: number): Promise<void> {
  const client = clusterClientOf(clusterPort);
  try {
    const values = await Promise.all(SPREAD_KEYS.map((key) => client.incr(key)));
    assert.deepEqual(new Set(values), new Set([expected]));
  } finally {
    client.disconnect();
  }
}
