/** The commands of paxosctl that cover all shards, whichever shard they are pointed at. */
import assert from 'node:assert/strict';
import { existsSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { call, connectTo, LIBRARY } from '../testing/redis-contents.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { askShard } from './testing/rebuilt-shards.ts';

const COMMANDS = [
  ...Array.from({ length: 10 }, (_, index) => [
    `SET text${index} ${index}`,
    `RPUSH "list}${index}" x y z`,
    `LPOP "list}${index}"`,
    `XADD stream${index} 1-1 f v`,
    `XGROUP CREATE stream${index} readers 0`,
  ]).flat(),
  'MULTI\nINCR {a}one\nHSET {a}two f v\nEXEC',
  `FUNCTION LOAD ${JSON.stringify(LIBRARY)}`,
  'SELECT 1\nMSET a 1 b 2\nSADD set x',
].join('\n');

async function roundTrips(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const run = async (args: readonly string[], input = ''): Promise<string> =>
    succeeded(await cluster.shard(1).paxosctl(args, { input })).out;
  const exported = async (): Promise<string[]> => (await run(['export'])).trim().split('\n').toSorted();
  assert.match(await run(['import'], COMMANDS), /^56 commands executed/);
  const lines = await exported();
  assert.equal(lines.length, 35 + 3, 'the keys, a library and two marks');
  const rdb = path.join(temporaryDirectory(t, 'shards'), 'dump.rdb');
  await run(['export', rdb, '--format=rdb']);
  for (const [file, input] of [
    ['-', lines.join('\n')],
    [rdb, ''],
  ] as const) {
    await run(['import'], 'FLUSHALL\nFUNCTION FLUSH');
    assert.match(await run(['import', file], input), /^35 keys created, 0 replaced/);
    assert.deepEqual(await exported(), lines);
  }
  for (const [shard, site] of cluster.shards.entries())
    assert.equal(await askShard(t, site, 'FCALL', 'answer', '1', cluster.keyIn(shard)), 42);
}

test('paxosctl treats two shards as one cluster', async (t) => {
  const cluster = await ShardedCluster.start(t);
  const [first, second] = [cluster.shard(0), cluster.shard(1)];

  await t.test('commands, JSON lines and RDB files make a round trip', (context) =>
    roundTrips(context, cluster),
  );

  await t.test('a file with a command across hash slots changes nothing', async (context) => {
    const file = path.join(temporaryDirectory(context, 'shards'), 'commands');
    writeFileSync(file, 'SET a 1\nSET b 1\nMSET a 2 b 2\n');
    assert.match((await first.paxosctl(['import', file])).error, /line 3.*CROSSSLOT/);
    assert.equal(await askShard(context, second, 'GET', 'a'), null);
  });

  const skip = !existsSync(REDIS) && `${REDIS} is missing`;
  await t.test('a Redis is copied once, but not followed', { skip }, async (context) => {
    const port = await startRedis(context, '--repl-diskless-sync-delay', '0');
    await call(await connectTo(context, port), 'MSET', 'a', 'upper', 'b', 'lower');
    const command = ['import', '--from', `redis://127.0.0.1:${port}`];
    const live = await first.paxosctl(command);
    assert.equal(live.code, EXIT.refused);
    assert.match(live.error, /sharded.*--once/s);
    assert.match(succeeded(await first.paxosctl([...command, '--once'])).out, /^2 keys created/);
    assert.equal(await askShard(context, first, 'GET', 'b'), 'lower');
    assert.equal(await askShard(context, second, 'GET', 'a'), 'upper');
  });

  await t.test('a setting reaches all shards, and a difference is reported', async (context) => {
    const name = 'maxmemory-samples';
    succeeded(await second.paxosctl(['config', 'set', name, '7']));
    for (const site of cluster.shards)
      assert.deepEqual(await askShard(context, site, 'CONFIG', 'GET', name), [name, '7']);
    await fetch(`http://127.0.0.1:${cluster.address(1).adminPort}/v1/settings`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'PaxosKV-Scope': 'shard' },
      body: JSON.stringify({ settings: { [name]: '9' } }),
    });
    assert.match((await first.paxosctl(['config', 'get'])).error, /is 9 on shard 1, but 7 on shard 0/);
  });

  await t.test('status shows all shards, and no backup is written while one is down', async (context) => {
    assert.match(
      succeeded(await first.paxosctl(['status'])).error,
      /^0 +0-8191 +1\/1 .*\n1 +8192-16383 +1\/1 /m,
    );
    await second.cluster.kill(0);
    assert.match((await first.paxosctl(['status'])).error, /shard 1 is unavailable/);
    const file = path.join(temporaryDirectory(context, 'shards'), 'backup');
    assert.equal((await first.paxosctl(['backup', file])).code, EXIT.unreachable);
    assert.equal(existsSync(`${file}.shard-0`), false);
  });
});
