/** The HTTP API, the client library and the key commands of paxosctl, while a cluster grows. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { WebSocket } from 'ws';
import { type Change, Client } from '../../node/client/client.ts';
import { Endpoints } from '../../node/client/endpoints.ts';
import { KeyApi } from '../../node/client/key-api.ts';
import type { ApiRequest } from '../../node/client/transport.ts';
import { runProxy } from '../../node/client/testing/proxy.ts';
import { OTHER_SECRET, SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';

/** These hash tags are in the hash slots 3300 and 15495. */
const [STAYS, MOVES] = ['{b}', '{a}'];

const origin = (cluster: ShardedCluster, shard: number): string =>
  `http://127.0.0.1:${cluster.address(shard).httpPort}`;

function connect(t: TestContext, endpoints: readonly string[]): Client {
  const client = new Client({ endpoints, password: SECRET });
  t.after(() => client.close());
  return client;
}

async function ask(url: string, method = 'GET'): Promise<Record<string, unknown>> {
  const response = await fetch(url, {
    method,
    redirect: 'manual',
    headers: { Authorization: `Bearer ${SECRET}` },
  });
  return {
    ...((await response.json()) as object),
    status: response.status,
    location: response.headers.get('Location'),
  };
}

async function take(changes: AsyncIterator<Change>, count: number): Promise<Change[]> {
  const taken: Change[] = [];
  while (taken.length < count) taken.push((await inTime('a change arrives', changes.next())).value as Change);
  return taken;
}

const valuesOf = (changes: readonly Change[]): string[] =>
  changes.flatMap(({ events }) =>
    events.map((event) => (event.kind === 'put' ? String(event.value) : event.kind)),
  );

test('HTTP clients of a sharded cluster', async (t) => {
  const access = {
    password: secretsOf(t, [SECRET]).name,
    clusterSecret: secretsOf(t, [OTHER_SECRET]).name,
    tls: undefined,
  };
  const cluster = await ShardedCluster.start(t, { shards: 0, access });
  await t.test('writes, watches and locks continue across a failed and a successful split', (s) =>
    acrossSplits(s, cluster),
  );
  await t.test('requests are redirected, and listings name a range', () => plainRequests(cluster));
  await t.test('a watch continues from the position of a listing or a change', (s) => positions(s, cluster));
  await t.test('a WebSocket is told where to watch', (s) => webSocket(s, cluster));
  await t.test('paxosctl reaches the keys of all shards', () => keyCommands(cluster));
  await t.test('paxosctl load follows redirections in both protocols', () => load(cluster));
  await t.test('a write whose response was lost before a split is not repeated after it', (s) =>
    lostResponse(s, cluster),
  );
  await t.test('a listing that spans a split has each key once', (s) => dividedListing(s, cluster));
});

async function acrossSplits(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const client = connect(t, [origin(cluster, 0)]);
  const lock = await client.lock(`${MOVES}lock`, { ttlMs: 600_000 });
  const successor = client.lock(`${MOVES}lock`);
  const all = take(await client.watch({ prefix: 'w/' }), 8);
  const one = take(await client.watch({ key: `w/${MOVES}` }), 4);
  let printed = '';
  const printing = cluster.shard(0).paxosctl(['watch', 'w/', '--prefix', '--from=1', '--limit=8'], {
    onStart: ({ stdout }) => stdout.on('data', (text: string) => (printed += text)),
  });
  const write = (round: number) =>
    Promise.all([STAYS, MOVES].map((tag) => client.put(`w/${tag}`, `${tag}${round}`)));
  await write(1);
  await eventually('paxosctl watches', () => printed !== '');
  for (const [round, end] of [
    [2, 'cancel'],
    [3, 'finish'],
  ] as const) {
    const split = await cluster.beginSplit();
    await split.runThrough('give');
    const writing = write(round);
    const held = await ask(`http://127.0.0.1:${split.target.cluster.address(0).httpPort}/v1/kv/${MOVES}`);
    assert.match(String(held['detail']), /a split has not finished/);
    await split[end]();
    await writing;
  }
  await write(4);
  const expected = [MOVES, STAYS].flatMap((tag) => [1, 2, 3, 4].map((round) => `${tag}${round}`));
  assert.deepEqual(valuesOf(await one), expected.slice(0, 4));
  assert.deepEqual(valuesOf(await all).toSorted(), expected);
  assert.deepEqual(
    succeeded(await printing)
      .out.match(/\{.\}\d/g)
      ?.toSorted(),
    expected,
  );
  assert.equal(await lock.release(), true);
  assert.ok((await successor).token > lock.token);
  await assert.rejects(client.lock('untagged'), { code: 'cross-slot' });
}

async function plainRequests(cluster: ShardedCluster): Promise<void> {
  const [first, second] = [origin(cluster, 0), origin(cluster, 1)];
  for (const path of [
    '/v1/kv/a',
    '/v1/kv/a?consistency=stale',
    '/store/get/a',
    '/store/set/a/1',
    '/v1/kv?shard=1',
    '/v1/kv?prefix=%7Ba%7D',
    '/v1/watch?key=a',
  ])
    assert.partialDeepStrictEqual(await ask(first + path), {
      status: 307,
      location: second + path,
      shard: 1,
    });
  for (const path of ['/v1/kv/a?db=1', '/v1/kv?db=1', '/v1/watch?prefix=&db=1'])
    assert.equal((await ask(second + path))['location'], first + path);
  for (const path of ['/v1/kv', '/v1/watch?prefix=', '/v1/kv?slots=0-16383'])
    assert.partialDeepStrictEqual(await ask(first + path), { status: 409, ranges: ['0-8191', '8192-16383'] });
  for (const query of ['shard=5', 'slots=9-1', 'slots=0-16384', 'shard=0&slots=0-1', 'shard=0&db=1'])
    assert.equal((await ask(`${first}/v1/kv?${query}`))['status'], 400, query);
  assert.partialDeepStrictEqual(await ask(`${first}/v1/kv?shard=0`), {
    slots: '0-8191',
    items: [{ key: `w/${STAYS}` }],
  });
  assert.deepEqual((await ask(`${first}/v1/kv?slots=0-3299`))['items'], []);
  assert.equal((await ask(`${first}/v1/sessions?slot=9000`, 'POST'))['shard'], 1);
}

async function positions(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const client = connect(t, [origin(cluster, 1)]);
  const { entries, revision, position } = await client.list('w/');
  assert.deepEqual(
    entries.map(({ key }) => key),
    [`w/${MOVES}`, `w/${STAYS}`],
  );
  for (const tag of [STAYS, MOVES]) await client.put(`w/${tag}`, tag);
  const first = await take(await client.watch({ prefix: 'w/', from: position }), 1);
  const second = await take(
    await client.watch({ prefix: 'w/', from: first[0]?.position ?? assert.fail() }),
    1,
  );
  assert.deepEqual(valuesOf([...first, ...second]).toSorted(), [MOVES, STAYS]);
  await assert.rejects(client.watch({ prefix: 'w/', from: revision + 1 }), { code: 'range-required' });
}

async function keyCommands(cluster: ShardedCluster): Promise<void> {
  const run = async (...args: string[]): Promise<string> =>
    succeeded(await cluster.shard(0).paxosctl(args)).out;
  await run('put', 'w/{d}', 'value');
  assert.match(await run('get', 'w/{d}'), /^value/);
  assert.equal(await run('list', 'w/'), 'w/{b}\nw/{a}\nw/{d}\n');
  assert.match(await run('del', 'w/', '--prefix', '--yes'), /deleted 3 keys/);
  assert.equal(await run('list', 'w/'), '');
}

async function load(cluster: ShardedCluster): Promise<void> {
  for (const door of ['resp', 'http']) {
    const args = ['load', `--door=${door}`, '--for=500ms', '--clients=32', '--keys=2', '--reads=0'];
    const { out } = succeeded(await cluster.shard(1).paxosctl(args));
    assert.match(out, /errors: none\n\d\d keys read back: no acknowledged write is lost\n/, door);
  }
}

async function lostResponse(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const split = await cluster.beginSplit();
  const key = split.keyInside();
  const proxy = await runProxy(t, [cluster.address(0).httpPort]);
  const [client, reader] = [connect(t, proxy.endpoints), connect(t, [origin(cluster, 0)])];
  await client.put(key, 'old');
  const changes = await reader.watch({ key });
  proxy.responsesToLose = Number.POSITIVE_INFINITY;
  const writing = client.put(key, 'new');
  const [change] = await take(changes, 1);
  await split.finish();
  proxy.responsesToLose = 0;
  assert.equal(await writing, change?.revision);
  assert.equal((await reader.get(key))?.revision, change?.revision);
}

async function webSocket(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const socket = new WebSocket(`${origin(cluster, 0)}/v1/watch`, {
    headers: { Authorization: `Bearer ${SECRET}` },
  });
  t.after(() => socket.terminate());
  await once(socket, 'open');
  for (const [request, expected] of [
    [{ key: MOVES }, { code: 'moved', addresses: [new URL(origin(cluster, 1)).host] }],
    [{ prefix: '' }, { code: 'range-required', ranges: ['0-8191', '8192-16383'] }],
    [{ prefix: '', shard: 0 }, { type: 'created' }],
  ]) {
    socket.send(JSON.stringify({ type: 'create', watch: 1, ...request }));
    const [message] = (await once(socket, 'message')) as [Buffer];
    assert.partialDeepStrictEqual(JSON.parse(message.toString()), expected);
  }
}

async function dividedListing(t: TestContext, cluster: ShardedCluster): Promise<void> {
  const client = connect(t, [origin(cluster, 0)]);
  const keys = Array.from({ length: 40 }, (_, index) => `page/${index}`);
  await Promise.all(keys.map((key) => client.put(key, '')));
  const endpoints = new Endpoints({ endpoints: [origin(cluster, 0)], password: SECRET });
  const read = (request: ApiRequest) =>
    endpoints.send({ ...request, path: request.path.replace(/limit=\d+/, 'limit=5') });
  const listed: string[] = [];
  for await (const { items, slots } of new KeyApi({ read, write: read }).pages('page/')) {
    listed.push(...items.map(({ key }) => key));
    if (slots === '8192-16383') await cluster.growTo(4);
  }
  assert.equal(cluster.shards.length, 4);
  assert.deepEqual(listed.toSorted(), keys.toSorted());
}
