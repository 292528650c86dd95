import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { runHttpServer } from '../src/servers/http/testing/running-server.ts';
import { Failure } from '../src/replica/replica-api.ts';
import { eventually } from '../lib/testing/eventually.ts';
import { Client, type Transaction } from './client.ts';
import { runProxy } from './testing/proxy.ts';

async function connect(t: TestContext, timeoutMs = 30_000) {
  // Hooks run in this order, and the client needs the server to close.
  t.after(() => client.close());
  const server = await runHttpServer(t);
  const proxy = await runProxy(t, [server.port]);
  const client = new Client({ endpoints: proxy.endpoints, timeoutMs });
  return { client, proxy, ...server };
}

test('keys and values of any bytes are written, read, listed and deleted', async (t) => {
  const { client, replica } = await connect(t);
  const binary = Uint8Array.of(255, 0, 43);
  for (const key of ['..', '', 'a +&=%ü', binary]) {
    const revision = await client.put(key, binary, { ttlMs: 5_000 });
    const entry = await client.get(key);
    assert.partialDeepStrictEqual(entry, {
      valueBytes: binary,
      revision,
      expiresAtMs: replica.nowMs + 5_000,
    });
    assert.deepEqual(await client.list(key), { entries: [entry], revision, position: revision + 1 });
    assert.deepEqual(
      [await client.delete(key), await client.delete(key), await client.get(key)],
      [true, false, undefined],
    );
  }
  await client.transaction({
    success: Array.from({ length: 1_010 }, (_, index) => ({ put: `k${index}`, value: '' })),
  });
  assert.equal((await client.list('k')).entries.length, 1_010);
});

test('a write whose response is lost is done once, and gets the result of that time', async (t) => {
  const { client, proxy } = await connect(t);
  await client.put('other', '');
  const create: Transaction = {
    compare: [{ key: 'a', revision: 0 }],
    success: [{ put: 'a', value: '1' }],
    failure: [{ get: 'a' }, { get: 'b' }],
  };
  proxy.responsesToLose = 2;
  assert.deepEqual(await client.transaction(create), { succeeded: true, revision: 2, entries: [] });
  assert.equal(proxy.responsesToLose, 0);
  assert.deepEqual(await client.transaction(create), {
    succeeded: false,
    revision: 2,
    entries: [await client.get('a'), undefined],
  });
});

test('a session that is gone is replaced, unless the write may have been done in it', async (t) => {
  const { client, proxy, url, replica } = await connect(t);
  const endSession = () => fetch(url(`/v1/sessions/${proxy.lastSession}`), { method: 'DELETE' });
  await client.put('a', '1');
  assert.equal((await endSession()).status, 204);
  assert.equal(await client.put('a', '2'), 2);
  proxy.responsesToLose = Infinity;
  const refused = assert.rejects(client.put('a', '3'), { code: 'session-gone', outcome: 'unknown' });
  await eventually('it is done', () => replica.store.state.revision === 3);
  await endSession();
  proxy.responsesToLose = 0;
  await refused;
  assert.equal(await client.put('a', '4'), 4);
});

test('an error says whether the write may have been done', async (t) => {
  const { client, replica } = await connect(t, 2_000);
  await client.put('a', '');
  const mistyped = { compere: [], success: [{ delete: 'a' }] };
  await assert.rejects(client.transaction(mistyped), {
    code: 'invalid-input',
    outcome: 'not-done',
    message: /compere/,
  });
  replica.failure = new Failure('unknown', 'no quorum');
  // The second request cannot even open its session.
  await Promise.all(
    ['unknown', 'not-done'].map((outcome) =>
      assert.rejects(client.put('a', ''), { code: 'unavailable', outcome }),
    ),
  );
  assert.throws(() => new Client({ endpoints: ['localhost:8379'] }), /endpoints must be a list of URLs/);
});

test('close waits for a burst of more writes than there are sessions', async (t) => {
  const { client, replica } = await connect(t);
  const writes = Array.from({ length: 80 }, (_, index) => client.put(`k${index}`, ''));
  await client.close();
  assert.equal(replica.store.keyspace.size, 80);
  await Promise.all(writes);
});

test('close leaves no session, lock or watch', async (t) => {
  const { client, replica } = await connect(t);
  await client.lock('job');
  const waiting = assert.rejects(client.lock('job'), { code: 'closed' });
  const watching = Array.fromAsync(await client.watch({ key: 'quiet' }));
  const writes = Array.from({ length: 3 }, (_, index) => client.put(`k${index}`, ''));
  await client.close();
  assert.deepEqual([replica.store.keyspace.size, replica.store.state.sessions.size], [3, 0]);
  await Promise.all([waiting, watching, ...writes]);
  await assert.rejects(client.get('a'), { code: 'closed' });
});

test('a watch resumes after a broken connection, and throws when the changes are not there', async (t) => {
  const { client, proxy } = await connect(t);
  const changes = await client.watch({ prefix: 'a' });
  proxy.cut();
  await client.put('a', 'ü'.repeat(100_000));
  await client.delete('a');
  assert.partialDeepStrictEqual((await changes.next()).value, {
    revision: 1,
    events: [{ kind: 'put', key: 'a', value: 'ü'.repeat(100_000), created: true }],
  });
  proxy.cut();
  assert.partialDeepStrictEqual((await changes.next()).value, { revision: 2, events: [{ kind: 'delete' }] });
  await assert.rejects(client.watch({ key: 'a', from: 1_000 }), { code: 'compacted' });
});

test('a watch ends without an error when its signal aborts, even if its connection breaks', async (t) => {
  const { client, proxy } = await connect(t);
  for (const isCut of [false, true]) {
    const abort = new AbortController();
    const changes = Array.fromAsync(await client.watch({ key: 'quiet', signal: abort.signal }));
    if (isCut) proxy.cut();
    abort.abort();
    assert.deepEqual(await changes, []);
  }
});

test('a lock keeps its token through renewals, and a former holder can neither write nor release', async (t) => {
  const { client } = await connect(t);
  const first = await client.lock('job', { ttlMs: 3_000 });
  const lost = once(first.signal, 'abort');
  const write = { compare: first.conditions, success: [{ put: 'result', value: '' }] };
  assert.equal(await client.tryLock('job'), undefined);
  await assert.rejects(client.lock('job', { signal: AbortSignal.timeout(100) }), { name: 'TimeoutError' });
  await eventually('it is renewed', async () => (await client.get('job'))?.revision !== first.token);
  assert.ok((await client.transaction(write)).succeeded);
  const [second] = await Promise.all([client.lock('job'), client.delete('job')]);
  assert.ok(second.token > first.token);
  assert.ok(!(await client.transaction(write)).succeeded);
  await lost;
  assert.deepEqual([await first.release(), await second.release()], [false, true]);
});

test('an endpoint that has fallen silent costs one request with a short timeoutMs, and no lock', async (t) => {
  const { proxy, url } = await connect(t);
  const endpoints = [...proxy.endpoints, url('')];
  const [hasty, holder] = [new Client({ endpoints, timeoutMs: 2_000 }), new Client({ endpoints })];
  const lock = await holder.lock('job', { ttlMs: 6_000 });
  try {
    proxy.ignores = /./;
    await assert.rejects(hasty.get('job'), { code: 'unavailable' });
    await eventually('it is renewed', async () => (await hasty.get('job'))?.revision !== lock.token);
    assert.ok(!lock.signal.aborted);
  } finally {
    await holder.close();
  }
});

test('writes that wait hold up no renewal, and close releases the lock only after them', async (t) => {
  const { client, proxy, url } = await connect(t);
  const lock = await client.lock('job', { ttlMs: 4_000 });
  proxy.ignores = /key=slow/;
  const writes = Array.from({ length: 64 }, () => client.put('slow', ''));
  const last = client.transaction({ compare: lock.conditions, success: [{ put: 'result', value: '' }] });
  const closed = client.close();
  const other = new Client({ endpoints: [url('')] });
  await eventually('it is renewed', async () => (await other.get('job'))?.revision !== lock.token);
  proxy.ignores = undefined;
  proxy.cut();
  await Promise.all([closed, ...writes]);
  assert.ok((await last).succeeded);
});

test('a signal ends the wait for a lock or a leader during an outage, too', async (t) => {
  const { client, replica } = await connect(t, 3_000);
  replica.failure = new Failure('unknown', 'no quorum');
  await assert.rejects(client.lock('job', { signal: AbortSignal.timeout(50) }), { name: 'TimeoutError' });
  assert.deepEqual(await Array.fromAsync(client.observe('job', { signal: AbortSignal.timeout(50) })), []);
  replica.failure = undefined;
});

test('reading the leader needs no session, which a user who only reads may not open', async (t) => {
  const { client, replica } = await connect(t);
  assert.equal(await client.leader('job'), undefined);
  assert.equal(replica.store.state.sessions.size, 0);
});

test("a web server's page is not taken for a value", async (t) => {
  const { proxy } = await connect(t);
  const client = new Client({ endpoints: [proxy.origin] });
  await assert.rejects(client.get('a'), { code: 'bad-response' });
  await assert.rejects(client.put('a', ''), { code: 'bad-response', outcome: 'not-done' });
  assert.partialDeepStrictEqual(await client.status(), [{ ready: false }]);
});

test('a password that no request can carry is refused at once, and not shown', () => {
  for (const options of [
    { endpoints: ['http://me:sesame@127.0.0.1'] },
    { endpoints: ['http://127.0.0.1'], password: 'sesame\nother' },
  ])
    assert.throws(() => new Client(options), /^TypeError(?![^]*sesame)/);
});

test('the keys, transactions, watches and locks of a client are in its database', async (t) => {
  t.after(() => Promise.all([cache.close(), missing.close()]));
  const { client, proxy } = await connect(t);
  const cache = new Client({ endpoints: proxy.endpoints, db: 1 });
  const missing = new Client({ endpoints: proxy.endpoints, db: 16 });
  const changes = await cache.watch({ key: 'a' });
  await client.put('a', 'zero');
  const revision = await cache.put('a', 'one');
  assert.partialDeepStrictEqual((await changes.next()).value, { revision, events: [{ value: 'one' }] });
  assert.equal((await cache.get('a'))?.value, 'one');
  await cache.transaction({
    success: Array.from({ length: 1_010 }, (_, index) => ({ put: `k${index}`, value: '' })),
  });
  assert.equal((await cache.list('k')).entries.length, 1_010);
  assert.equal(await cache.delete('a'), true);
  assert.partialDeepStrictEqual((await client.list('')).entries, [{ key: 'a', value: 'zero' }]);
  assert.ok(await client.tryLock('lock'));
  assert.ok(await cache.tryLock('lock'));
  assert.equal(await cache.tryLock('lock'), undefined);
  await assert.rejects(missing.put('a', ''), { code: 'no-such-database', outcome: 'not-done' });
  await assert.rejects(missing.watch({ key: 'a' }), { code: 'no-such-database' });
  assert.throws(() => new Client({ endpoints: proxy.endpoints, db: -1 }), /db must be a whole number/);
});
