/** `paxosctl restore-keys --before-flush` brings back what a flush deleted, and keeps later writes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { readAllTypes, writeAllTypes } from '../../testing/keys-of-all-types.ts';
import { jsonOf, succeeded } from '../../testing/paxosctl.ts';
import { call, LATER_MS } from '../../testing/redis-contents.ts';
import { RunningArchiver } from '../archive/testing/running-archiver.ts';
import { ArchivedCluster, assertFails } from './testing/archived-cluster.ts';

const MERGE = ['--existing=merge', '--list-end=right', '--yes'];

const numbered = (count: number): string[] => Array.from({ length: count }, (_, index) => `job-${index}`);

for (const [name, args] of [
  ['as whole keys', ['--yes']],
  ['by a merge', ['--existing=merge', '--list-end=left', '--yes']],
] as const) {
  test(`keys of all types and search indexes come back ${name}, at cluster version 7`, async (t) => {
    const site = await ArchivedCluster.start(t, 1, { environment: { PAXOSKV_MAX_CLUSTER_VERSION: '7' } });
    assert.equal((await site.cluster.status(0))?.version, 7);
    await writeAllTypes(site.cluster);
    const long = 'long\xff'.repeat(700_000);
    await site.send(`SET long ${long}; RPUSH wide a ${long} b; JSON.SET doc $ {"a":[1,2.5]}; SET \xfe\x00 `);
    await site.send('FT.CREATE carts ON HASH PREFIX 1 cart SCHEMA apples NUMERIC');
    const read = async (): Promise<unknown[]> => [
      ...(await readAllTypes(site.cluster)).slice(1),
      ...(await site.send('GET long; LRANGE wide 0 -1; JSON.GET doc; GET \xfe\x00; PTTL doc; FT._LIST')),
    ];
    const before = await read();
    const flush = await site.flush();
    await site.archiver.backUp('after-the-flush');

    assert.match(
      succeeded(await site.restoreKeys([flush])).out,
      /^ +0 +0 +list +3 +1206 .*Nothing was changed/ms,
    );
    assert.deepEqual(await site.send('DBSIZE'), [0]);
    assert.match(succeeded(await site.restoreKeys([flush, ...args])).out, /^16 keys created, 0 merged/m);
    assert.deepEqual(await read(), before);
    const [receipt, ...others] = (await call(site.client, 'KEYS', 'paxosctl-*')) as string[];
    assert.deepEqual(others, []);
    assert.equal(Math.round(Number(await site.send(`TTL ${receipt}`)) / 86_400), 7);
  });
}

test('a merge adds the old elements, and current values, scores and expiry times win', async (t) => {
  const site = await ArchivedCluster.start(t);
  const old = numbered(2_500);
  await site.send(
    `RPUSH right ${old.join(' ')}; RPUSH left ${old.join(' ')}; HSET h a old b old; SADD s a b; ZADD z 1 a 2 b; ` +
      `PEXPIREAT s ${LATER_MS}; HPEXPIREAT h ${LATER_MS} FIELDS 2 a b; SET same 1; SET count 7; SADD retyped a`,
  );
  const flush = await site.flush();
  await site.send(
    'LPUSH right new; RPUSH left new; HSET h b new c new; SADD s c; ZADD z 9 b; SET same 1; SET count 1; SET retyped x',
  );

  assert.match(succeeded(await site.restoreKeys([flush])).error, /--existing is required.*8 selected keys/);
  assertFails(await site.restoreKeys([flush, '--yes']), 4, /--existing is required/);
  assertFails(await site.restoreKeys([flush, ...MERGE]), 4, /2 keys cannot be merged.*"count", "retyped"/);
  const rest = [flush, '--except=count', '--except=ret?ped'];
  assertFails(await site.restoreKeys([...rest, '--existing=merge', '--yes']), 4, /--list-end is required/);
  assert.deepEqual(await site.send('DBSIZE; LLEN right'), [8, 1]);

  succeeded(await site.restoreKeys([flush, '--match=left', '--existing=merge', '--list-end=left', '--yes']));
  const said = succeeded(await site.restoreKeys([...rest, ...MERGE, '--output=json']));
  assert.partialDeepStrictEqual(jsonOf(said), { created: 0, merged: 5, alreadyRestored: 1 });
  assert.deepEqual(
    await site.send(
      'LRANGE right 0 -1; LRANGE left 0 -1; HMGET h a b c; HPEXPIRETIME h FIELDS 2 a b; SCARD s; TTL s; ' +
        'ZRANGE z 0 -1 WITHSCORES; MGET count retyped',
    ),
    [
      ['new', ...old],
      [...old, 'new'],
      ['old', 'new', 'new'],
      [LATER_MS, -1],
      3,
      -1,
      ['a', '1', 'b', '9'],
      ['1', 'x'],
    ],
  );

  await site.send('DEL right left z; INCR same');
  succeeded(await site.restoreKeys([...rest, ...MERGE]));
  assert.deepEqual(await site.send('EXISTS right left z; GET same'), [0, '2']);
});

test('only the databases that a command has really flushed are restored', async (t) => {
  const site = await ArchivedCluster.start(t);
  await site.send('RPUSH kept a; SELECT 3; RPUSH jobs a');
  const flush = await site.flush(
    "RPUSH jobs b; MULTI; RPUSH jobs omitted; EVAL redis.call('FLUSHDB') 0; RPUSH jobs new; EXEC; LPUSH jobs newer",
  );
  assertFails(await site.restoreKeys([flush, '--database=0']), 4, /a database that the flush emptied.*: 3/);
  assertFails(await site.restoreKeys([flush, '--to-database=99']), 4, /only databases 0 to 15/);
  const [slot, position] = (flush.split('=')[1] as string).split(':').map(Number) as [number, number];
  assertFails(await site.restoreKeys([`--before-flush=${slot}:${position + 50}`]), 4, /must name a flush/);
  assertFails(await site.restoreKeys(['--before-flush=999999:1']), 4, /beyond the end of the log/);
  await site.send('CONFIG SET db3-maxmemory-policy allkeys-lru');
  assertFails(await site.restoreKeys([flush, ...MERGE]), 4, /database 3 has the eviction policy allkeys-lru/);
  await site.send('CONFIG SET db3-maxmemory-policy noeviction maxmemory 1');
  assertFails(await site.restoreKeys([flush]), 4, /to the cluster, which has room for 0 B.*--ignore-quota/s);
  await site.send('CONFIG SET maxmemory 0 db3-maxmemory 1mb');
  assert.match(succeeded(await site.restoreKeys([flush])).out, /to database 3, which has room for 102\d KiB/);

  succeeded(await site.restoreKeys([flush, '--database=3', ...MERGE]));
  assert.deepEqual(await site.send('LRANGE jobs 0 -1; SELECT 0; KEYS *; LLEN kept'), [
    ['newer', 'new', 'a', 'b'],
    'OK',
    ['kept'],
    1,
  ]);
});

test('a merge warns if the transaction that flushed has kept keys', async (t) => {
  const site = await ArchivedCluster.start(t);
  await site.send('RPUSH jobs a b; SET cached 1');
  const keeping = await site.flush('MULTI; MOVE jobs 7; FLUSHDB; SELECT 7; MOVE jobs 0; SELECT 0; EXEC');
  const plain = await site.flush('FLUSHDB; RPUSH jobs c');
  const warnings = async (flush: string): Promise<string> =>
    succeeded(await site.restoreKeys([flush, '--existing=merge', '--list-end=right'])).error;
  assert.match(await warnings(keeping), /left 1 key in database 0.*--except/);
  assert.equal(await warnings(plain), '');
});

test('the command waits for the archive, and says so if the flush does not arrive', async (t) => {
  const site = await ArchivedCluster.start(t);
  await site.send('SET a 1; SELECT 1; SET b 2');
  await site.archiver.stop('SIGTERM');
  const flush = await site.flush();
  assertFails(await site.restoreKeys([flush, '--wait=0s']), 4, /is not in .* yet.*archiver is running/s);
  let printed = '';
  const waiting = site.restoreKeys([flush, '--yes'], {
    onStart: (child) => {
      t.after(() => child.kill('SIGKILL'));
      child.stdout.on('data', (text: string) => (printed += text));
    },
  });
  await eventually('the command waits', () => printed.includes('waiting until slot'));
  await RunningArchiver.start(t, site.cluster, ['--to', site.archive]);
  succeeded(await waiting);
  assert.deepEqual(await site.send('GET b; SELECT 0; GET a'), ['2', 'OK', '1']);
  assertFails(await site.restoreKeys([flush, '--to-database=5']), 4, /takes one database.*0, 1/);
});

test('a second flush stops a restore, which continues after that flush has been undone', async (t) => {
  const site = await ArchivedCluster.start(t);
  const old = numbered(100_000);
  await call(site.client, 'RPUSH', 'jobs', ...old.slice(0, 50_000));
  await call(site.client, 'RPUSH', 'jobs', ...old.slice(50_000));
  const first = await site.flush();
  const running = site.restoreKeys([first, ...MERGE]);
  await eventually('the merge has begun', async () => (await call(site.client, 'LLEN', 'jobs')) !== 0);
  const second = await site.flush('LPOP jobs; FLUSHALL');
  assertFails(await running, 1, /the receipt of this restore was deleted/);

  succeeded(await site.restoreKeys([second, ...MERGE]));
  assertFails(await site.restoreKeys([first, '--existing=skip', '--yes']), 4, /merged only a part of "jobs"/);
  succeeded(await site.restoreKeys([first, ...MERGE]));
  assert.deepEqual(await site.send('LRANGE jobs 0 -1'), [old.slice(1)]);
});

test('a job of BullMQ that arrives during the restore stops it, even with skip', async (t) => {
  const site = await ArchivedCluster.start(t);
  await call(site.client, 'MSET', ...numbered(60_000));
  await site.send(
    'SELECT 1; HSET bull:mail:meta opts.maxLenEvents 10000; SET bull:mail:id 2; LPUSH bull:mail:wait 1 2; SELECT 0',
  );
  const running = site.restoreKeys([await site.flush(), '--existing=skip', '--yes']);
  await eventually('the restore has begun', async () => (await call(site.client, 'DBSIZE')) !== 0);
  assert.deepEqual(await site.send('SELECT 1; INCR bull:mail:id'), ['OK', 1]);
  assertFails(await running, 1, /"bull:mail:id".* was written during the restore/);
  assert.deepEqual(await site.send('LLEN bull:mail:wait'), [0]);
});

test('a write that the user may not make leaves no entry in the receipt', async (t) => {
  const site = await ArchivedCluster.start(t);
  await site.send('RPUSH jobs a b');
  const flush = await site.flush();
  for (const command of ['rpush', 'hset']) {
    await site.send(`ACL SETUSER default +@all -${command}`);
    assertFails(await site.restoreKeys([flush, ...MERGE]), 1, new RegExp(`${command}.*so far: 0 keys`));
    assert.deepEqual(await site.send('DBSIZE'), [0]);
  }
  await site.send('ACL SETUSER default +@all');
  succeeded(await site.restoreKeys([flush, ...MERGE]));
  assert.deepEqual(await site.send('LRANGE jobs 0 -1'), [['a', 'b']]);
});
