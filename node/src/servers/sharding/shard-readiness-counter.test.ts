import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { eventually } from '../../../lib/testing/eventually.ts';
import { COMMAND_TABLE } from '../resp/commands/command-table.ts';
import { RawClient } from '../resp/testing/raw-client.ts';
import { runServer } from '../resp/testing/running-server.ts';

const GET_B = `eval "redis.call('get','b')"`;

const CASES = [
  [
    'plain',
    'ping|publish c m|get a|del a|dbsize|spublish c m|select 1|mget a b|flushall',
    { 'redis-port': 5 },
  ],
  ['plain', 'multi|select x|mget a b|select 1.5|mget a b|select -1|mget a b|exec', { 'cross-slot': 3 }],
  ['plain', 'move a 1|swapdb 0 1|swapdb 1 2', { 'cross-database': 2 }],
  ['plain', 'multi|get a|select 1|get a|exec', { 'redis-port': 1, 'cross-database': 1 }],
  ['cluster', 'get a|mget {a}1 {a}2|mget a b|eval return 2 a b|sort a by w*', { 'cross-slot': 3 }],
  ['cluster', 'multi|get a|get b|get c|exec|multi|get b|exec|watch a|multi|get b|exec', { 'cross-slot': 2 }],
  ['cluster', 'pxkv.once 0011223344556677 1 del a b|pxkv.once 0011223344556677 1 get', { 'cross-slot': 1 }],
  ['plain', 'mget a b|del a b|unlink a b|exists a b|touch a b', { divided: 5, 'redis-port': 5 }],
  ['plain', 'mset a 1 b 2|json.mset a $ 1 b $ 2', { 'cross-slot': 2 }],
  ['plain', 'config set cross-slot-commands divide|mset a 1 b 2', { divided: 1, 'redis-port': 1 }],
  ['plain', 'config set db0-maxmemory-policy allkeys-lru|mset a 1 b 2', { divided: 1, 'redis-port': 1 }],
  ['plain', 'multi|config set hz 5|discard', { 'cross-slot': 1 }],
  ['cluster', 'acl deluser ann|multi|acl deluser ann|discard', { 'cross-slot': 1 }],
  ['plain', 'msetnx a 1 b 2|pxkv.once 0011223344556677 1 del a b|sort a by w*', { 'cross-slot': 3 }],
  ['plain', 'config set cross-slot-commands refuse|mget a b', { 'cross-slot': 1 }],
  ['plain', 'multi|dbsize|exec', { 'redis-port': 1, 'cross-slot': 1 }],
  ['plain', 'ssubscribe a b|sunsubscribe a b', { 'redis-port': 1 }],
  ['plain', increments(64), { 'redis-port': 64 }],
  ['plain', increments(65), { 'redis-port': 65, pipeline: 1 }],
  ['plain', increments(500), { 'redis-port': 500, pipeline: 1 }],
  ['plain', increments(500, '{tag}'), { 'redis-port': 500 }],
  ['plain', `config set pipeline-order slot|${increments(500)}`, { 'redis-port': 500 }],
  ['plain', `select 1|${increments(500)}|select 0|get a`, { 'redis-port': 1 }],
  ['cluster', `${increments(500)}|mget a b`, { 'cross-slot': 1 }],
  ['cluster', `${GET_B} 1 a|${GET_B} 2 a b`, { 'cross-slot': 2 }],
  ['cluster', `multi|get a|${GET_B} 0|exec`, { 'cross-slot': 1 }],
] as const;

function increments(count: number, prefix = ''): string {
  return Array.from({ length: count }, (_, index) => `incr ${prefix}k${1000 + index}`).join('|');
}

test('a cluster without shards counts the requests that sharding would refuse', async (t) => {
  await Promise.all(
    CASES.map(async ([mode, lines, expected]) => {
      const counts: Record<string, number> = {};
      const { port } = await runServer(t, new StoreReplica(), {
        mode,
        observer: (event) => {
          if (event.kind === 'shardingRefusals')
            counts[event.reason] = (counts[event.reason] ?? 0) + event.requests;
        },
      });
      const client = await RawClient.open(port);
      client.send(`${lines.replaceAll('|', '\r\n')}\r\necho end\r\n`);
      assert.doesNotMatch(await client.expectMatch(/end\r\n$/), /CROSSSLOT|sharded/);
      await eventually(
        () => `${lines} is not counted as ${JSON.stringify(counts)}`,
        () => isDeepStrictEqual(counts, expected),
      );
    }),
  );
});

test('every data command without keys is known to use either a whole database or none', () => {
  const unplaced = [...COMMAND_TABLE.values()].filter(
    ({ kind, reach }) => kind === 'data' && reach === 'nothing',
  );
  assert.deepEqual(unplaced.map(({ name }) => name).toSorted(), [
    'pfselftest',
    'publish',
    'pxkv.rollbackonerror',
    'pxkv.stoponerror',
  ]);
});

test('short pipelines that wait for their replies do not add up to a long one', async (t) => {
  const reasons = new Set<string>();
  const { port } = await runServer(t, new StoreReplica('later'), {
    observer: (event) => {
      if (event.kind === 'shardingRefusals') reasons.add(event.reason);
    },
  });
  const client = await RawClient.open(port);
  for (let round = 0; round < 5; round += 1) {
    client.send(`${increments(50).replaceAll('|', '\r\n')}\r\necho end\r\n`);
    await client.expectMatch(/end\r\n$/);
  }
  client.send('move a 1\r\n');
  await eventually('the last request is counted', () => reasons.has('cross-database'));
  assert.deepEqual(reasons, new Set(['redis-port', 'cross-database']));
});
