/** What clients without a gateway see on a standby, and when the roles change. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Redis } from 'ioredis';
import { Client } from '../../node/client/client.ts';
import { EventStream } from '../../node/src/servers/http/testing/event-stream.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { type ReplyValue, RespConnection, valueOf } from '../testing/resp-connection.ts';
import { type Site, StandbyPair } from '../testing/standby.ts';

const WITH_SENTINEL = { sentinel: { masterName: 'shop' } };
const READONLY = /^-READONLY You can't write against a read only replica\. .*not executed.*primary cluster/;

async function connect(t: TestContext, site: Site, port = site.cluster.address(0).redisPort) {
  const connection = await RespConnection.open(port);
  t.after(() => connection.close());
  const raw = async (line: string): Promise<string> => (await connection.ask(...line.split(' '))) ?? '';
  const ask = async (line: string): Promise<ReplyValue> => valueOf(await raw(line));
  return { connection, raw, ask };
}

function urlOf({ cluster }: Site, path = ''): string {
  return `http://127.0.0.1:${cluster.address(0).httpPort}${path}`;
}

async function assertNotPrimary(response: Response, role: string): Promise<void> {
  assert.equal(response.status, 503, response.url);
  const type = 'https://paxoskv.dev/problems/not-primary';
  assert.partialDeepStrictEqual(await response.json(), { type, role, outcome: 'not-done' });
}

test('a standby', async (t) => {
  const pair = await StandbyPair.start(t, { standbyReplicas: 3, standby: WITH_SENTINEL });
  const standby = pair.second;
  const primary = await connect(t, pair.first);
  await primary.ask('SET colour blue');
  await primary.ask('ACL SETUSER reader on >secret ~colour +@read +@connection');
  await primary.connection.ask(
    'EVAL',
    'redis.call("SELECT", 1) for i = 1, 20000 do redis.call("SET", i, i) end',
    '0',
  );
  const script = (await primary.ask('SCRIPT LOAD return(redis.call("GET",KEYS[1]))')) as string;
  await pair.caughtUp();

  await t.test('refuses changes and linearizable reads at every replica', async () => {
    for (const { redisPort } of standby.cluster.addresses) {
      const { raw, connection } = await connect(t, standby, redisPort);
      for (const line of [
        'SET colour red',
        `SET large ${'x'.repeat(2 ** 21)}`,
        'GET colour',
        'FLUSHALL',
        'BLPOP jobs 0',
        'XREAD BLOCK 0 STREAMS events $',
        'EVAL return(1) 0',
        'SCRIPT FLUSH',
        'FUNCTION FLUSH',
        'PUBLISH news hello',
        'SPUBLISH news hello',
        'CONFIG SET maxmemory-policy allkeys-lru',
        'CONFIG SET requirepass other',
        'ACL SETUSER other on',
        'ACL DELUSER reader',
      ])
        assert.match(await raw(line), READONLY, line.slice(0, 50));
      const replies = await connection.pipeline([['MULTI'], ['SET', 'colour', 'red'], ['EXEC']]);
      assert.match(replies[2] ?? '', READONLY);
      const reads = await connection.pipeline([['MULTI'], ['GET', 'colour'], ['EXEC']]);
      assert.match(reads[2] ?? '', READONLY);
      assert.match(await raw('WATCH colour'), READONLY);
    }
    await pair.assertSameContent();
  });

  await t.test('serves reads after READONLY', async () => {
    const { ask, raw, connection } = await connect(t, standby);
    await ask('READONLY');
    assert.equal(await ask('GET colour'), 'blue');
    assert.equal(await ask(`EVALSHA_RO ${script} 1 colour`), 'blue');
    assert.deepEqual(await ask('SCAN 0'), ['0', ['colour']]);
    const [refused, read] = await connection.pipeline([
      ['DEL', 'colour'],
      ['GET', 'colour'],
    ]);
    assert.match(refused ?? '', READONLY);
    assert.equal(read, '$4\r\nblue\r\n');
    await ask('SELECT 1');
    const [keys, size] = await Promise.all([ask('KEYS *'), ask('DBSIZE')]);
    assert.deepEqual([new Set(keys as string[]).size, size], [20_000, 20_000]);
    await ask('READWRITE');
    assert.match(await raw('GET 1'), READONLY);
  });

  await t.test('authenticates and restricts the users of the primary', async () => {
    const { ask, raw } = await connect(t, standby);
    assert.deepEqual(await ask('ACL USERS'), ['default', 'reader']);
    assert.match(await raw('AUTH reader wrong'), /^-WRONGPASS/);
    assert.equal(await ask('AUTH reader secret'), 'OK');
    await ask('READONLY');
    assert.equal(await ask('GET colour'), 'blue');
    assert.match(await raw('GET other'), /^-NOPERM/);
  });

  await t.test('presents itself as a read-only replica, and names no master', async () => {
    const { ask, raw } = await connect(t, standby);
    assert.equal(await ask('PING'), 'PONG');
    assert.match(await raw('INFO'), /role:slave.*master_link_status:up.*slave_read_only:1/s);
    assert.deepEqual(((await ask('ROLE')) as string[]).slice(0, 4), ['slave', '?', 0, 'connected']);
    assert.deepEqual(await ask('CONFIG GET replica-read-only'), ['replica-read-only', 'yes']);
    assert.match(await raw('HELLO 3'), /role\r\n\$7\r\nreplica/);
    const sentinel = await connect(t, standby, standby.cluster.sentinelPort(0));
    assert.match(await sentinel.raw('SENTINEL get-master-addr-by-name shop'), /^-IDONTKNOW .*primary/);
    assert.deepEqual(await sentinel.ask('SENTINEL masters'), []);
  });

  await t.test('invalidates cached keys, but delivers no replayed messages', async () => {
    const { raw, connection } = await connect(t, standby);
    for (const line of ['HELLO 3', 'SUBSCRIBE news', 'READONLY', 'CLIENT TRACKING ON', 'GET cached'])
      await raw(line);
    const pushes: ReplyValue[] = [];
    connection.takesPush = (push) => pushes.push(valueOf(push)) > 0;
    await primary.ask('EVAL redis.call("PUBLISH","news","hello") 0');
    await primary.ask('SET cached new');
    await eventually('a push arrives', () => pushes.length > 0);
    assert.deepEqual(pushes, [['invalidate', ['cached']]]);
  });

  await t.test('serves only stale reads over HTTP', async () => {
    assert.equal(await (await fetch(urlOf(standby, '/v1/kv/colour?consistency=stale'))).text(), 'blue');
    for (const path of ['/v1/kv/colour', '/v1/watch?key=colour', '/v1/watch?key=colour&from=1'])
      await assertNotPrimary(await fetch(urlOf(standby, path)), 'standby');
    await assertNotPrimary(await fetch(urlOf(standby, '/v1/kv/colour'), { method: 'DELETE' }), 'standby');
    const client = new Client({ endpoints: [urlOf(standby)], timeoutMs: 2_000 });
    t.after(() => client.close());
    assert.partialDeepStrictEqual(await client.status(), [{ clusterRole: 'standby', ready: true }]);
    await assert.rejects(client.put('colour', 'red'), { outcome: 'not-done', message: /is a standby/ });
  });

  await t.test('shows its settings on the admin port, but changes neither them nor its users', async () => {
    const admin = `http://127.0.0.1:${standby.cluster.address(0).adminPort}`;
    assert.equal((await fetch(`${admin}/v1/settings`)).status, 200);
    for (const [method, path, body] of [
      ['POST', '/v1/settings', { settings: { databases: '4' } }],
      ['PUT', '/v1/settings/managed', { settings: { databases: '4' } }],
      ['PUT', '/v1/users', { users: [{ name: 'shop', rules: 'on' }] }],
    ] as const) {
      const headers = { 'Content-Type': 'application/json' };
      await assertNotPrimary(
        await fetch(admin + path, { method, headers, body: JSON.stringify(body) }),
        'standby',
      );
    }
  });

  await t.test('makes paxosctl point to the primary', async () => {
    for (const args of [
      ['get', 'colour'],
      ['put', 'colour', 'red'],
      ['watch', 'colour'],
    ]) {
      const { code, error } = await standby.paxosctl(args);
      assert.match(error, /this cluster is a standby.*--endpoints/s);
      assert.equal(code, 4);
    }
  });

  await t.test('counts its lag in the age of a stale read', async () => {
    await standby.killReplicator();
    await standby.until('it lags', ({ following }) => (following?.lagMs ?? 0) > 1_200);
    const { headers } = await fetch(urlOf(standby, '/v1/kv/colour?consistency=stale'));
    assert.ok(Number(headers.get('PaxosKV-Age-Ms')) > 1_000);
  });
});

test('a switchover answers every executed request, and moves clients to the new primary', async (t) => {
  const pair = await StandbyPair.start(t, {
    replicas: 3,
    standbyReplicas: 1,
    primary: WITH_SENTINEL,
    standby: WITH_SENTINEL,
  });
  const { first, second } = pair;
  const library = new Client({ endpoints: [urlOf(second), urlOf(first)] });
  const sentinels = [second, first].map(({ cluster }) => ({
    host: '127.0.0.1',
    port: cluster.sentinelPort(0),
  }));
  const redis = new Redis({ sentinels, name: 'shop' }).on('error', (error: Error) =>
    t.diagnostic(error.message),
  );
  t.after(() => redis.disconnect());
  const changes = await library.watch({ key: 'colour' });
  const revisions = [await library.put('colour', 'blue')];
  assert.equal(await redis.get('colour'), 'blue');
  const [idle, blocked, subscriber] = await Promise.all([
    connect(t, first),
    connect(t, first),
    connect(t, first),
  ]);
  const sentinel = await connect(t, second, second.cluster.sentinelPort(0));
  await subscriber.ask('SUBSCRIBE news');
  const popped = blocked.raw('BLPOP jobs 0');
  let acknowledged = 0;
  const writers = first.cluster.addresses.map(async ({ redisPort }) => {
    const { raw, connection } = await connect(t, first, redisPort);
    const write = async (): Promise<void> => {
      while (!connection.isClosed) {
        const reply = await raw('INCR counter');
        if (reply.startsWith(':')) acknowledged += 1;
        else if (reply !== '') assert.match(reply, READONLY);
      }
    };
    await Promise.all([write(), write(), write()]);
  });

  succeeded(await pair.switchover());

  await Promise.all(writers);
  assert.match(await popped, /^$|^-READONLY/);
  await eventually('all connections are closed', () =>
    [idle, blocked, subscriber, sentinel].every(({ connection }) => connection.isClosed),
  );
  assert.equal(await redis.get('counter'), String(acknowledged));
  assert.deepEqual([await redis.rpush('jobs', 'job'), await redis.llen('jobs')], [1, 1]);
  revisions.push(await library.put('colour', 'red'));
  for (const revision of revisions)
    assert.partialDeepStrictEqual(await changes.next(), { value: { revision } });
  await library.close();
  redis.disconnect();
  assert.match(await (await connect(t, first)).raw('SET colour green'), READONLY);
});

test('after a forced promotion, no watch resumes past lost changes, and a fence ends all clients', async (t) => {
  const { first, second } = await StandbyPair.start(t, { replicators: false });
  const client = await connect(t, first);
  const stream = await EventStream.open(urlOf(first, '/v1/watch?key=colour'));
  const lost = await fetch(urlOf(first, '/v1/kv/colour'), { method: 'PUT', body: 'lost' });
  const revision = Number(JSON.parse(lost.headers.get('ETag') ?? ''));
  const { term, lineage } = await second.replication();
  assert.equal((await second.step({ step: 'promote', term })).refusal, null);

  const assertOnlyNewWatchesStart = async (): Promise<void> => {
    const watch = (from: number): Promise<EventStream> =>
      EventStream.open(urlOf(second, `/v1/watch?key=colour&from=${from}`));
    await assert.rejects(watch(revision + 1), /410 .*compacted/);
    const status = (await (await fetch(urlOf(second, '/v1/replica'))).json()) as { revision: number };
    const fresh = await watch(status.revision + 1);
    await fetch(urlOf(second, '/v1/kv/colour'), { method: 'PUT', body: 'new' });
    await eventually('the change arrives', () => fresh.events.some(({ event }) => event === 'change'));
    fresh.close();
    await assert.rejects(watch(revision + 1), /410 .*compacted/);
  };
  await assertOnlyNewWatchesStart();
  second.cluster.signal(0, 'SIGTERM');
  await second.cluster.ended(0);
  second.cluster.restart(0);
  await second.cluster.allReady();
  await assertOnlyNewWatchesStart();

  assert.equal((await first.step({ step: 'fence', lineage, promotions: 1 })).refusal, null);
  await stream.over();
  await eventually('the connection is closed', () => client.connection.isClosed);
  await assertNotPrimary(await fetch(urlOf(first, `/v1/watch?key=colour&from=${revision}`)), 'fenced');
  assert.equal(await (await fetch(urlOf(first, '/v1/kv/colour?consistency=stale'))).text(), 'lost');
});
