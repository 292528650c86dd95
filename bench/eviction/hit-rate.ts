/**
 * The hit rate of a look-aside cache: the client reads keys with a Zipf distribution, and writes those that
 * it misses. All systems get the same requests at the same pace. The pace is slow, because Redis records the
 * last use of a key only to the second.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { RandomNumbers } from '../../node/src/kv/eviction/random-numbers.ts';
import type { System } from '../system.ts';
import { CacheConnection } from './cache-connection.ts';

export const PLACES = ['leader', 'followers', 'failover'] as const;

/** Where the requests go. `failover` is `followers`, with the leader killed just before the measurement. */
export type Place = (typeof PLACES)[number];

export interface HitRate {
  readonly percent: number;
  /** The number of keys in the cache at the end. */
  readonly keys: number;
}

export const FITTING_KEYS = 5_000;
export const ALL_KEYS = 50_000;
/** The exponent that YCSB uses. */
export const ZIPF_EXPONENT = 0.99;
const VALUE = 'x'.repeat(1_000);
const PIPELINE = 50;
const REQUESTS_PER_SECOND = 5_000;
/** The cache turns over about three times during the warm-up, and twice during the measurement. */
const WARM_UP_REQUESTS = 50_000;
const MEASURED_REQUESTS = 35_000;

export async function measureHitRate(system: System, policy: string, place: Place): Promise<HitRate> {
  const nextKey = zipfKeys();
  let connections = await connect(system, place);
  await prepare(system, connections[0] as CacheConnection, policy);
  await run(connections, nextKey, WARM_UP_REQUESTS);
  if (place === 'failover' && system.killLeader !== undefined) {
    for (const connection of connections) connection.close();
    await system.killLeader();
    connections = await connect(system, place);
  }
  const hits = await run(connections, nextKey, MEASURED_REQUESTS);
  const [keys] = await (connections[0] as CacheConnection).send([['DBSIZE']]);
  for (const connection of connections) connection.close();
  return { percent: (100 * hits) / MEASURED_REQUESTS, keys: Number(keys) };
}

async function connect(system: System, place: Place): Promise<CacheConnection[]> {
  const ports = (await system.redisPorts?.()) ?? [];
  const leader = await system.leader?.();
  const chosen = ports.filter(
    (_, index) => leader === undefined || (index === leader) === (place === 'leader'),
  );
  return await Promise.all(chosen.map((port) => CacheConnection.open(port)));
}

async function prepare(system: System, connection: CacheConnection, policy: string): Promise<void> {
  await connection.reset();
  for (let first = 0; first < FITTING_KEYS; first += PIPELINE)
    await connection.send(Array.from({ length: PIPELINE }, (_, at) => ['SET', keyOf(first + at), VALUE]));
  await connection.limitToPresentKeys(system.name, policy);
  await connection.send([['FLUSHALL']]);
}

/** Returns the number of hits. */
async function run(
  connections: readonly CacheConnection[],
  nextKey: () => string,
  count: number,
): Promise<number> {
  const startMs = performance.now();
  let hits = 0;
  for (let sent = 0; sent < count; sent += PIPELINE) {
    const connection = connections[(sent / PIPELINE) % connections.length] as CacheConnection;
    const keys = Array.from({ length: PIPELINE }, nextKey);
    const values = await connection.send(keys.map((key) => ['GET', key]));
    const missed = keys.filter((_, at) => values[at] === null);
    hits += PIPELINE - missed.length;
    await connection.send(missed.map((key) => ['SET', key, VALUE]));
    const aheadMs = startMs + (1_000 * sent) / REQUESTS_PER_SECOND - performance.now();
    if (aheadMs > 0) await pause(aheadMs);
  }
  return hits;
}

/** Returns a source of keys that always gives the same sequence. */
function zipfKeys(): () => string {
  const random = new RandomNumbers(1);
  let total = 0;
  const cumulative = Float64Array.from(
    { length: ALL_KEYS },
    (_, rank) => (total += (rank + 1) ** -ZIPF_EXPONENT),
  );
  return () => {
    const point = random.next() * total;
    let low = 0;
    for (let high = ALL_KEYS - 1; low < high;) {
      const middle = (low + high) >>> 1;
      if ((cumulative[middle] as number) < point) low = middle + 1;
      else high = middle;
    }
    return keyOf(low);
  };
}

function keyOf(rank: number): string {
  return `page:${String(rank).padStart(6, '0')}`;
}
