import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { eventually } from '../../../lib/testing/eventually.ts';
import { COMMAND_TABLE } from '../resp/commands/command-table.ts';
import { RawClient } from '../resp/testing/raw-client.ts';
import { runServer } from '../resp/testing/running-server.ts';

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
] as const;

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
