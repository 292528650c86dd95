/** The parameter `db` on all routes that have keys. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { WebSocket } from 'ws';
import { commandByName } from '../../kv/execution/registry.ts';
import { inDatabase } from '../../kv/wrappers/in-database.ts';
import { eventually } from '../../../lib/testing/eventually.ts';
import { EventStream } from './testing/event-stream.ts';
import { type RunningHttpServer, runHttpServer } from './testing/running-server.ts';

type Json = Record<string, unknown>;

function execute({ replica }: RunningHttpServer, database: number, name: string, ...rest: string[]): void {
  const { code, args } = inDatabase(database, 'write', commandByName(name)?.code as number, rest);
  replica.store.executor.execute(code, args, { nowMs: replica.nowMs, random: 0 });
}

async function jsonOf(response: Promise<Response>): Promise<Json> {
  return (await (await response).json()) as Json;
}

test('keys of the same name in two databases are written, read and deleted separately', async (t) => {
  const names = new Set<string>();
  const { url } = await runHttpServer(t, (event) => {
    if (event.kind === 'commandDone') names.add(event.name);
  });
  const put = async (path: string, body: string): Promise<number> =>
    (await fetch(url(path), { method: 'PUT', body, headers: { 'If-None-Match': '*' } })).status;
  const get = async (path: string): Promise<string> => await (await fetch(url(path))).text();
  const long = 'long'.repeat(100_000);
  assert.equal(await put('/v1/kv/a', 'zero'), 201);
  assert.equal(await put('/v1/kv/a?db=1&ttl=30', 'one'), 201);
  assert.equal(await put('/v1/kv?db=15&key=a&expiresAtMs=9000000000000', long), 201);
  assert.equal(await put('/v1/kv/a?db=1', 'again'), 412);
  for (const consistency of ['linearizable', 'stale']) {
    assert.equal(await get(`/v1/kv/a?db=0&consistency=${consistency}`), 'zero');
    assert.equal(await get(`/v1/kv/a?db=1&consistency=${consistency}`), 'one');
    assert((await get(`/v1/kv/a?db=15&consistency=${consistency}`)) === long);
  }
  assert.equal((await fetch(url('/v1/kv/a?db=1'), { method: 'DELETE' })).status, 204);
  assert.equal((await fetch(url('/v1/kv/a?db=1'))).status, 404);
  assert.equal(await get('/v1/kv/a'), 'zero');
  assert.deepEqual([...names].toSorted(), ['kv.delete', 'kv.get', 'kv.put', 'kv.txn']);
});

test('the next page of keys or elements is in the same database', async (t) => {
  const server = await runHttpServer(t);
  execute(server, 0, 'MSET', 'b', '', 'list', '');
  execute(server, 3, 'SET', 'a', '');
  execute(server, 3, 'RPUSH', 'list', 'x', 'y');
  const secondPage = async (path: string): Promise<Json> =>
    await jsonOf(fetch(server.url((await jsonOf(fetch(server.url(path))))['next'] as string)));
  assert.deepEqual((await secondPage('/v1/kv?db=3&limit=1'))['items'], [
    { key: 'list', revision: 3, type: 'list' },
  ]);
  assert.deepEqual((await secondPage('/v1/kv/list?db=3&elements=true&limit=1'))['elements'], [
    { value: 'y' },
  ]);
});

test('a transaction runs in its database, once, and its sequence number fits no other database', async (t) => {
  const server = await runHttpServer(t);
  const { url } = server;
  execute(server, 0, 'SET', 'a', 'zero');
  const { id } = await jsonOf(fetch(url('/v1/sessions'), { method: 'POST' }));
  const init = {
    method: 'POST',
    headers: { 'Idempotency-Key': `${String(id)}/1` },
    body: JSON.stringify({
      compare: [{ key: 'a', exists: false }],
      success: [{ put: { key: 'a', value: 'two' } }],
    }),
  };
  for (const replayed of [null, 'true']) {
    const response = await fetch(url('/v1/txn?db=2'), init);
    assert.equal(response.headers.get('PaxosKV-Replayed'), replayed);
    assert.partialDeepStrictEqual(await response.json(), { succeeded: true, revision: 2 });
  }
  for (const path of ['/v1/txn', '/v1/txn?db=3']) assert.equal((await fetch(url(path), init)).status, 422);
  assert.equal(await (await fetch(url('/v1/kv/a?db=2'))).text(), 'two');
  assert.equal(await (await fetch(url('/v1/kv/a'))).text(), 'zero');
});

test('every route refuses a malformed db, and one that the cluster does not have', async (t) => {
  const { url, replica } = await runHttpServer(t);
  const { id } = await jsonOf(fetch(url('/v1/sessions'), { method: 'POST' }));
  const requests: readonly (readonly [string, RequestInit?])[] = [
    ['/v1/kv/a?'],
    ['/v1/kv/a?consistency=stale&'],
    ['/v1/kv/a?elements=true&'],
    ['/v1/kv?'],
    ['/v1/kv/a?', { method: 'PUT', body: '' }],
    ['/v1/kv/a?', { method: 'PUT', body: '', headers: { 'Idempotency-Key': `${String(id)}/1` } }],
    ['/v1/kv/a?', { method: 'DELETE' }],
    ['/v1/txn?', { method: 'POST', body: '{"success":[{"put":{"key":"a","value":""}}]}' }],
    ['/v1/watch?key=a&'],
    ['/v1/watch?key=a&from=1&'],
  ];
  for (const [path, init] of requests) {
    for (const db of ['', '-1', 'one', '1.0', '1024']) {
      const { status, detail } = await jsonOf(fetch(url(`${path}db=${db}`), init));
      assert.deepEqual([status, detail], [400, `db must be an integer from 0 to 1023: it is "${db}"`], path);
    }
    const { status, type } = await jsonOf(fetch(url(`${path}db=16`), init));
    assert.deepEqual([status, type], [400, 'https://paxoskv.dev/problems/no-such-database'], path);
  }
  assert.equal(replica.store.state.revision, 0);
});

test('a stream reports its own database, and ends at a swap of it', async (t) => {
  const server = await runHttpServer(t);
  const stream = await EventStream.open(server.url('/v1/watch?prefix=&db=1'));
  execute(server, 0, 'SET', 'a', 'zero');
  execute(server, 1, 'SET', 'a', 'one');
  assert.partialDeepStrictEqual((await stream.first(2))[1]?.data, {
    revision: 2,
    events: [{ value: 'one' }],
  });
  execute(server, 0, 'SWAPDB', '0', '1');
  await stream.over();
  assert.partialDeepStrictEqual(stream.events[2]?.data, { code: 'compacted', resumeFrom: 4 });
  const { status, detail } = await jsonOf(fetch(server.url('/v1/watch?prefix=&db=1&from=3')));
  assert.equal(status, 410);
  assert.match(String(detail), /^SWAPDB replaced all keys of database 1 at revision 3/);
});

test('the watches of one WebSocket may have different databases', async (t) => {
  const server = await runHttpServer(t);
  execute(server, 0, 'SET', 'a', 'zero');
  execute(server, 1, 'SET', 'a', 'one');
  const socket = new WebSocket(`ws://127.0.0.1:${server.port}/v1/watch`);
  t.after(() => socket.terminate());
  const heard: string[] = [];
  socket.on('message', (data: Buffer) => {
    const { type, watch, code, changes = [] } = JSON.parse(data.toString()) as Json & { changes?: Json[] };
    if (type === 'refused') heard.push(`${String(watch)} ${String(code)}`);
    for (const change of changes)
      heard.push(`${String(change['watch'])} revision ${String(change['revision'])}`);
  });
  await once(socket, 'open');
  for (const [watch, db] of [undefined, 1, 16, 1024, '1'].entries())
    socket.send(JSON.stringify({ type: 'create', watch, key: 'a', from: 1, db }));
  await eventually('every watch has an answer', () => heard.length >= 5);
  assert.deepEqual(heard.toSorted(), [
    '0 revision 1',
    '1 revision 2',
    '2 no-such-database',
    '3 invalid-input',
    '4 invalid-input',
  ]);
});
