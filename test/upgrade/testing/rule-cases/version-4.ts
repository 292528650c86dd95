/** The features that cluster version 4 added. */
import assert from 'node:assert/strict';
import {
  commandsIn,
  configure,
  evictionCandidates,
  inDatabase,
  multi,
  packedMulti,
  script,
  upload,
  watching,
  beginWait,
  type Words,
} from '../log-commands.ts';
import type { StateMachines } from '../state-machines.ts';
import { assertSome, type RuleCase, scored, SMALL_BUDGETS, wrapped } from './rule-case.ts';

function databases(machines: StateMachines): void {
  machines.apply(...[1, 2, 15, 16].map((database) => inDatabase(database, ['RPUSH', 'a', String(database)])));
  machines.apply(beginWait('1', inDatabase(3, ['BLPOP', 'a', '0'])), watching('a', '1@1', ['INCR', 'c']));
  machines.restart();
  assertSome(machines.apply(['SWAPDB', '15', '3'], ['kv.wait.take', '7', '1']), /"15"/);
  machines.apply(inDatabase(1, ['FLUSHDB']), watching('a', '1@1', ['INCR', 'c']), configure('databases 2'));
}

const POLICIES =
  'allkeys-lru allkeys-lfu allkeys-random volatile-lru volatile-lfu volatile-random volatile-ttl'.split(' ');
const WRITTEN_KEYS = 40;

function evictions(machines: StateMachines): void {
  let created = 0;
  for (const prefix of ['db1-', '']) {
    for (const policy of POLICIES) {
      machines.apply(['FLUSHALL'], configure(`${prefix}maxmemory 10000 ${prefix}maxmemory-policy ${policy}`));
      for (let key = 0; key < WRITTEN_KEYS; key += 1) {
        created += 1;
        const offered = [3, 5, 2].map((age) => [1, Math.max(0, created - age)] as const);
        const set = [
          'SET',
          `key:${key}`,
          'x'.repeat(500),
          ...(key % 8 === 0 ? [] : ['EX', String(900 - key)]),
        ];
        // Some batches come without candidates.
        const candidates = key % 4 === 0 ? [] : [evictionCandidates(2 ** 40, offered)];
        assert.match(machines.apply(...candidates, inDatabase(1, set)).at(-1) ?? '', /OK/, policy);
      }
      assertSome(machines.apply(inDatabase(1, multi(['DBSIZE'], ['KEYS', '*']))), /^\[1\d,/);
      machines.restart();
    }
    machines.apply(['kv.settings', 'set', 'db1-maxmemory', '0', 'db1-maxmemory-policy', '']);
  }
}

const reserve = (id: string, bytes: number): Words => ['kv.upload.begin', id, '5', String(bytes)];

function uploads(machines: StateMachines): void {
  machines.apply(...SMALL_BUDGETS);
  const set = ['SET', 'a', 'abcdefg'.repeat(30_000)];
  for (const command of [...wrapped(set, 1), inDatabase(1, packedMulti(set, ['INCR', 'c']))]) {
    const [begin, first, second, run] = upload('1-7-1', command);
    machines.apply(begin, first);
    machines.restart();
    assert.match(machines.apply(second, run)[1] ?? '', /OK/);
  }
  const [begin, first, second, run] = upload('1-7-2', set);
  for (const interruption of [first, ['kv.upload.drop', '1-7-2'], upload('1-8-1', set)[0]])
    assertSome(machines.apply(begin, first, interruption, second, run), /is missing/);
  assertSome(machines.apply(begin, first, reserve('2-1-1', 16 << 20)), /^0$/);
  assertSome(machines.apply(reserve('3-1-1', 17 << 20)), /bytes of memory/);
  for (let seconds = 0; seconds < 17; seconds += 1) {
    machines.wait(1000);
    machines.apply(['kv.nop']);
    machines.restart();
  }
  assertSome(machines.apply(second, run), /is missing/);
}

function rollbacks(machines: StateMachines): void {
  machines.apply(...SMALL_BUDGETS, ['ZADD', 'zset', ...scored(600)], ['HSET', 'hash', ...scored(600)]);
  machines.apply(
    ...commandsIn('SETRANGE long 200000 x, RPUSH list a b, XADD stream 1 f v, XGROUP CREATE stream g 0'),
  );
  const contents = multi(...['zset', 'hash', 'long', 'list', 'stream'].map((key) => ['DUMP', key]));
  const before = machines.apply(contents);
  const writes =
    commandsIn(`ZREMRANGEBYRANK zset 5 500, HPEXPIRE hash 5 FIELDS 1 7, SETRANGE long 4090 changed, APPEND long x,
    LPOP list 2, XREADGROUP GROUP g consumer STREAMS stream >, RENAME zset hash, MOVE long 1, SWAPDB 0 1, FLUSHALL`);
  for (const write of writes) {
    assertSome(machines.apply(multi(['PXKV.ROLLBACKONERROR'], write, ['INCRBY', 'c', 'x'])), /rolled back/);
    assertSome(machines.apply(script('redis.call(unpack(ARGV)) while true do end', ...write)), /budget/);
    assert.deepEqual(machines.apply(contents), before);
  }
}

export const VERSION_4_CASES: readonly RuleCase[] = [
  { name: 'numbered databases', since: 4, run: databases },
  { name: 'evictions under each policy', since: 4, run: evictions },
  { name: 'uploads in pieces', since: 4, run: uploads },
  { name: 'rollbacks of transactions and scripts', since: 4, run: rollbacks },
];
