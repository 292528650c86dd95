/**
 * Release 0.5.0 held every reply as objects. Later releases pack long replies, and discard those that no
 * client needs, which must change no charge, refusal or digest.
 */
import { asUser, commandsIn, multi, once, script, type Words } from '../log-commands.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertSome, range, type RuleCase, scored } from './rule-case.ts';
import { SMALL_MEMORY } from './version-5.ts';

/** A few replies with so many elements are packed. */
const ELEMENTS = 600;
const MIB = 1 << 20;

/** Together, their replies have every type of aggregate. */
const READS = commandsIn(`LRANGE list 0 -1, HGETALL hash, SMEMBERS set, ZRANGE zset 0 -1 WITHSCORES,
  XREAD STREAMS stream 0, JSON.RESP document, FT.SEARCH idx * WITHSCORES LIMIT 0 100`);

const repeated = (count: number, command: Words): Words[] => range(count).map(() => command);

function store(machines: StateMachines): void {
  machines.apply(
    SMALL_MEMORY,
    ['RPUSH', 'list', ...range(ELEMENTS)],
    ['HSET', 'hash', ...scored(ELEMENTS)],
    ['SADD', 'set', ...range(ELEMENTS)],
    ['ZADD', 'zset', ...scored(ELEMENTS)],
    ['JSON.SET', 'document', '$', JSON.stringify(range(ELEMENTS))],
    'FT.CREATE idx PREFIX 1 d: SCHEMA t TEXT'.split(' '),
    ...range(100).flatMap((n) => [
      ['XADD', 'stream', `1-${n}`, 'f', n],
      ['HSET', `d:${n}`, 't', n],
    ]),
  );
}

/** Applies the command at the replica of its client, and then at another replica. */
function applyOnBothSides(machines: StateMachines, command: Words): string[] {
  const replies = machines.apply(command);
  machines.applyWithoutClient(command);
  return replies;
}

function transactions(machines: StateMachines): void {
  store(machines);
  for (const [index, read] of READS.entries()) {
    const reads = repeated(12, read);
    const transaction = multi(['INCR', 'c'], ...reads, ['INCR', 'list']);
    assertSome(applyOnBothSides(machines, transaction), /^\[\d+,.{10000,}WRONGTYPE/);
    applyOnBothSides(machines, asUser('wide', multi(...reads)));
    applyOnBothSides(machines, multi(['PXKV.ROLLBACKONERROR'], ['INCR', 'c'], ...reads, ['INCR', 'list']));
    // A new script enters the digest before the replies do.
    machines.applyWithoutClient(multi(...reads, script(`return ${index}`)));
    machines.applyWithoutClient(once(index + 1, transaction));
    machines.apply(once(index + 1, transaction));
  }
  machines.apply(['kv.config.set', 'SET', 'notify-keyspace-events', 'KEA']);
  applyOnBothSides(machines, multi(...READS, ['LPOP', 'list', '300'], ['ZPOPMIN', 'zset', '300'], ...READS));
}

function sessions(machines: StateMachines): void {
  store(machines);
  machines.apply(['SET', 'long', 'x'.repeat(MIB)]);
  const replies = [[...READS, ...READS], repeated(6, ['GET', 'long'])].map((reads, connection) => {
    const [id = ''] = machines.apply(['kv.gateway.open', 'g', `${connection}`, '1', 'default', '9', '30000']);
    const tag = { handle: Number(id), position: 1, previous: 0, confirmed: 0 };
    return machines.applyTagged(tag, multi(['INCR', 'c'], ...reads));
  });
  assertSome(replies, /^\[1,/);
  assertSome(replies, /rolled back/);
}

/** The work that is counted until a refusal shows that it comes at the same command. */
function memoryBudget(machines: StateMachines): void {
  store(machines);
  machines.apply(['SET', 'long', 'x'.repeat(MIB - 10_000)]);
  const nearlyFull = repeated(16, ['GET', 'long']);
  assertSome(applyOnBothSides(machines, multi(['INCR', 'c'], ...nearlyFull, ...READS)), /^\[1,/);
  const tooMany = multi(['INCR', 'c'], ...nearlyFull, ...range(20).flatMap(() => READS));
  assertSome(applyOnBothSides(machines, tooMany), /rolled back/);
}

function scripts(machines: StateMachines): void {
  store(machines);
  // A single reply is packed only if it is far longer.
  const many = 30_000;
  machines.apply(['RPUSH', 'list', ...range(many)], ['SADD', 'set', ...range(many)]);
  machines.apply(['HSET', 'hash', ...scored(many)], ['ZADD', 'zset', ...scored(many)]);
  for (const protocol of [2, 3]) {
    const start = `redis.setresp(${protocol}) local all = {string.rep('x', ${8 * MIB})}`;
    const replies = READS.flatMap((read) =>
      machines.apply(script(`${start} while true do all[#all + 1] = redis.call(unpack(ARGV)) end`, ...read)),
    );
    assertSome(replies, /memory/);
  }
  applyOnBothSides(machines, multi(script('return redis.call(unpack(ARGV))', 'LRANGE', 'list', '0', '-1')));
}

/** The memory budget does not count a status. Version 7 refuses such a transaction. */
function uncountedReplies(machines: StateMachines): void {
  machines.apply(SMALL_MEMORY);
  const statuses = repeated(34, script(`return {ok = string.rep('x', ${MIB})}`));
  machines.applyWithoutClient(multi(['INCR', 'c'], ...statuses, ['INCR', 'c']));
  assertSome(machines.apply(['GET', 'c']), /^\["2"\]$/);
}

export const LONG_REPLY_CASES: readonly RuleCase[] = [
  { name: 'transactions with long replies, with and without a client', since: 6, run: transactions },
  { name: 'long replies in the sessions of gateways', since: 6, run: sessions },
  { name: 'long replies at the memory budget', since: 6, run: memoryBudget },
  { name: 'long replies in scripts', since: 6, run: scripts },
  { name: 'replies that the memory budget does not count', since: 6, run: uncountedReplies },
];
