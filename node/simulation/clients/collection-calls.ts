/** What clients ask of the types in `naive-collections.ts`, `naive-hashes.ts` and `naive-bits.ts`. */
import { PIECE_BYTES } from '../../src/kv/database/strings/string-pieces.ts';
import { commandByName } from '../../src/kv/execution/registry.ts';
import type { QueuedCommand } from '../../src/kv/wrappers/multi-exec.ts';
import { PLACES } from '../model/naive-collections.ts';
import type { Random } from '../random.ts';

/** The long one makes a collection large. */
const MEMBERS = ['a', 'b', 'c', 'long'.repeat(17)];
export const FIELDS = ['f1', 'f2', 'f3'];

export function drawCollectionRead(random: Random, key: string): QueuedCommand {
  return random.pick([
    call('SMISMEMBER', `s${key}`, ...MEMBERS),
    call('ZRANGE', `z${key}`, '0', '-1'),
    call('XRANGE', `x${key}`, '-', '+'),
    call('GEOSEARCH', `z${key}`, 'FROMLONLAT', ...random.pick(PLACES).position, 'BYRADIUS', '50', 'km'),
    call('BITCOUNT', `b${key}`),
    call('PFCOUNT', `p${key}`),
    call('HMGET', `h${key}`, ...FIELDS),
    call('HPEXPIRETIME', `h${key}`, 'FIELDS', '1', random.pick(FIELDS)),
  ]);
}

export function drawCollectionWrite(random: Random, key: string, value: string): QueuedCommand {
  const member = random.pick(MEMBERS);
  const field = random.pick(FIELDS);
  const offset = String(random.integer(0, 40));
  const ttlMs = String(random.integer(1, 2_000));
  return random.pick([
    call('SADD', `s${key}`, member),
    call('SREM', `s${key}`, member),
    call('ZADD', `z${key}`, String(random.integer(3, 9)), member),
    call('ZREM', `z${key}`, member),
    call('XADD', `x${key}`, 'MAXLEN', '5', '*', 'f', value + member.repeat(3)),
    call('XADD', `x${key}`, 'MAXLEN', '5', 'ACKED', '*', 'f', value + member.repeat(3)),
    call('GEOADD', `z${key}`, ...random.pick(PLACES).position, member),
    call('SETBIT', `b${key}`, offset, random.pick(['0', '1'])),
    call('BITFIELD', `b${key}`, 'INCRBY', 'u5', offset, '11'),
    call('PFADD', `p${key}`, member),
    call('HINCRBY', `h${key}`, field, '1'),
    call('HPEXPIRE', `h${key}`, ttlMs, 'FIELDS', '1', field),
    call('HSETEX', `h${key}`, 'PX', ttlMs, 'FIELDS', '1', field, offset),
    call('HGETEX', `h${key}`, 'PX', ttlMs, 'FIELDS', '1', field),
    call('HGETDEL', `h${key}`, 'FIELDS', '1', field),
    call('HPERSIST', `h${key}`, 'FIELDS', '1', field),
  ]);
}

/** Writes near the end of a piece. The later offsets make the string long enough to be stored in pieces. */
export function drawPatch(random: Random, key: string, value: string): QueuedCommand {
  return call('SETRANGE', key, String(random.integer(1, 3) * PIECE_BYTES - random.integer(0, 4)), value);
}

function call(name: string, ...args: string[]): QueuedCommand {
  return { code: commandByName(name)?.code ?? 0, args };
}
