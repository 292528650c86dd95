/**
 * Writes whose replies are not checked. Their effects depend on the time, on random numbers and on the
 * leader's choices, all of which a standby must reproduce.
 */
import { inDatabase } from '../../src/kv/wrappers/in-database.ts';
import { INTERNAL } from '../../src/kv/wrappers/internal-codes.ts';
import { call, drawCollectionWrite, drawGroupWrite } from '../clients/collection-calls.ts';
import type { Call } from '../clients/session-client.ts';
import type { Random } from '../random.ts';

/** With the argument `rolls back`, it exceeds its memory after it has written. */
const SCRIPT = `redis.call('SADD', KEYS[1], 'a', 'b', 'c', 'd', 'e', 'f')
redis.call('SET', KEYS[2], redis.call('SPOP', KEYS[1]) .. math.random(1000) .. redis.call('TIME')[2])
redis.call('PUBLISH', 'news', ARGV[1])
if ARGV[1] == 'rolls back' then string.rep('x', 2 ^ 29) end`;

const EVICTION = ['set', 'db1-maxmemory-policy', 'allkeys-random', 'db1-maxmemory', '700'];

/** Returns a write in database 1, which may evict keys. */
export function drawNoise(random: Random, value: string): Call {
  if (random.chance(0.05)) return { code: INTERNAL.settings, args: EVICTION };
  if (random.chance(0.03)) return { code: INTERNAL.check, args: [] };
  const { code, args } = drawWrite(random, `k${random.integer(1, 3)}`, value);
  return inDatabase(1, 'write', code, args);
}

function drawWrite(random: Random, key: string, value: string): Call {
  if (random.chance(0.04)) return call('FLUSHDB');
  if (random.chance(0.1)) return drawGroupWrite(random, value);
  return drawKeyNoise(random, key, 'set', value);
}

/** Returns a write in database 0. A script also uses the key `set`. */
export function drawKeyNoise(random: Random, key: string, set: string, value: string): Call {
  if (random.chance(0.3)) return drawCollectionWrite(random, key, value);
  if (random.chance(0.4)) return call('EVAL', SCRIPT, '2', set, key, random.pick(['', '', 'rolls back']));
  return call('SET', key, value.repeat(random.pick([1, 200])), 'PX', String(random.integer(1, 150)));
}
