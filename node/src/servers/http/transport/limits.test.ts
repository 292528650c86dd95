import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { test } from 'node:test';
import { ConnectionLimiter } from '../../../../lib/net/connection-limits.ts';
import { BODY_BYTES_MAX } from './body.ts';
import { httpServerFor, listeningDuring, runHttpServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { ScriptedReplica } from '../../resp/testing/scripted-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

/** Sends raw bytes and collects what comes back until the server closes. */
async function exchange(port: number, request: string): Promise<string> {
  const socket = connect(port, '127.0.0.1');
  const chunks: Buffer[] = [];
  socket.on('data', (chunk: Buffer) => chunks.push(chunk));
  socket.end(request, 'latin1');
  await once(socket, 'close');
  return Buffer.concat(chunks).toString('latin1');
}

test('with little memory, a value of 8 MiB is stored, and one byte more is refused with 413', async (t) => {
  const { url, replica } = await runHttpServer(t);
  replica.statusChanges = { scriptMemory: { ...replica.status().scriptMemory, affordableBytes: 0 } };
  const value = Buffer.alloc(BODY_BYTES_MAX + 1, 'v');
  const stored = await fetch(url('/v1/kv/k'), { method: 'PUT', body: value.subarray(1) });
  assert.equal(stored.status, 201);
  assert.equal((await (await fetch(url('/v1/kv/k'))).arrayBuffer()).byteLength, BODY_BYTES_MAX);
  const refused = await fetch(url('/v1/kv/k'), { method: 'PUT', body: value });
  assert.equal(refused.status, 413);
  assert.equal(((await refused.json()) as { bytesMax: number }).bytesMax, BODY_BYTES_MAX);
  assert.equal(replica.writes, 1);
});

test('content of unannounced length is bounded too', async (t) => {
  const { url, replica } = await runHttpServer(t);
  replica.statusChanges = { scriptMemory: { ...replica.status().scriptMemory, affordableBytes: 0 } };
  let left = BODY_BYTES_MAX / 65_536 + 1;
  const body = new ReadableStream<Uint8Array>({
    pull(controller) {
      if (left === 0) controller.close();
      else controller.enqueue(new Uint8Array(65_536));
      left -= 1;
    },
  });
  const refused = await fetch(url('/v1/kv/k'), { method: 'PUT', body, duplex: 'half' });
  assert.equal(refused.status, 413);
  assert.equal(replica.writes, 0);
});

test('large values that do not fit the memory together take turns, and a slow sender delays nobody for long', async (t) => {
  const replica = new StoreReplica('later');
  const affordableBytes = 2 * BODY_BYTES_MAX;
  const port = await listeningDuring(
    t,
    httpServerFor(replica, { memory: new ClientMemory(affordableBytes, REAL_LOOP) }),
  );
  const url = (path: string): string => `http://127.0.0.1:${port}${path}`;
  replica.statusChanges = { scriptMemory: { budgetBytes: affordableBytes, affordableBytes } };
  const value = randomBytes(BODY_BYTES_MAX + 1_000);
  const slow = connect(port, '127.0.0.1');
  slow.write(`PUT /v1/kv/slow HTTP/1.1\r\nHost: x\r\nContent-Length: ${value.length}\r\n\r\n`);
  slow.write(value.subarray(0, 100_000));
  assert.equal((await fetch(url('/v1/kv/small'), { method: 'PUT', body: 'v' })).status, 201);
  const puts = ['a', 'b', 'c'].map((key) => fetch(url(`/v1/kv/${key}`), { method: 'PUT', body: value }));
  const chunked = { method: 'PUT', body: new Blob([value]).stream(), duplex: 'half' } as const;
  puts.push(fetch(url('/v1/kv/d'), chunked));
  for (const put of puts) assert.equal((await put).status, 201);
  slow.write(value.subarray(100_000));
  assert.match(String(await once(slow, 'data')), /^HTTP\/1\.1 201 /);
  for (const key of ['c', 'd', 'slow'])
    assert.ok(value.equals(await (await fetch(url(`/v1/kv/${key}`))).bytes()));
  const refused = await fetch(url('/v1/kv/e'), { method: 'PUT', body: Buffer.alloc(affordableBytes + 1) });
  assert.equal(refused.status, 413);
});

test('a large value keeps its memory until it is executed, even if its client has disconnected', async (t) => {
  const replica = new ScriptedReplica();
  const port = await listeningDuring(
    t,
    httpServerFor(replica, { memory: new ClientMemory(300_000, REAL_LOOP) }),
  );
  const put = (signal: AbortSignal | null): Promise<Response> =>
    fetch(`http://127.0.0.1:${port}/v1/kv/k`, { method: 'PUT', body: Buffer.alloc(200_000), signal });
  const leaving = new AbortController();
  const abandoned = put(leaving.signal);
  await replica.called(1);
  leaving.abort();
  await assert.rejects(abandoned);
  const next = put(null);
  // Nothing signals that a request keeps waiting.
  await pause(600);
  assert.equal(replica.calls.length, 1);
  replica.settle(0, [1, 1, 1]);
  await eventually('the next value is read', () => replica.calls.length === 2);
  replica.settle(1, [1, 2, 1]);
  assert.equal((await next).status, 201);
});

test('JSON may have a quarter of the memory of a command, but not many elements', async (t) => {
  const { url, replica } = await runHttpServer(t);
  const affordableBytes = 5 * BODY_BYTES_MAX;
  replica.statusChanges = { scriptMemory: { budgetBytes: affordableBytes, affordableBytes } };
  const post = (path: string, json: unknown): Promise<Response> =>
    fetch(url(path), { method: 'POST', body: JSON.stringify(json) });
  const value = `${'\\",['.repeat(200_000)}${'v'.repeat(BODY_BYTES_MAX)}\\`;
  assert.equal((await post('/v1/txn', { success: [{ put: { key: 'a', value } }] })).status, 200);
  assert.ok((await (await fetch(url('/v1/kv/a'))).text()) === value);
  const stored = await post('/store/set', { key: 'b', value });
  assert.equal(stored.status, 200);
  const encoded = { key: 'b', value: btoa(value), valueEncoding: 'base64', revision: 2 };
  assert.deepEqual(await stored.json(), encoded);
  assert.deepEqual(await (await fetch(url('/store/get/b'))).json(), encoded);
  const listing = await fetch(url('/v1/kv?prefix=b&values=true'));
  assert.deepEqual(await listing.json(), { revision: 2, items: [encoded] });
  const refused = await post('/v1/txn', 'v'.repeat(affordableBytes / 4));
  assert.equal(((await refused.json()) as { bytesMax: number }).bytesMax, affordableBytes / 4);
  const many = await post('/v1/txn', { [value.slice(-2)]: Array.from({ length: 200_000 }, () => 0) });
  assert.match(await many.text(), /must have at most 100000 elements and members/);
});

test('invalid JSON gets a short refusal, however deep or long it is', async (t) => {
  const { url } = await runHttpServer(t);
  for (const path of ['/v1/txn', '/store/set']) {
    for (const value of [`${'['.repeat(40_000)}${']'.repeat(40_000)}`, `["${'v'.repeat(1_000_000)}"]`]) {
      const body = `{"${path === '/v1/txn' ? 'success' : 'key'}":${value}}`;
      const response = await fetch(url(path), { method: 'POST', body });
      assert.equal(response.status, 400);
      assert.ok((await response.text()).length < 4096);
    }
  }
});

test('a key of 64 KiB fits into a URL even when every byte is escaped', async (t) => {
  const { url } = await runHttpServer(t);
  assert.equal(
    (await fetch(url(`/v1/kv/${'%6B'.repeat(65_536)}`), { method: 'PUT', body: 'x' })).status,
    201,
  );
});

test('a key of 1 MiB is written by a transaction and read by a query, and one byte more is refused', async (t) => {
  const { url } = await runHttpServer(t);
  const post = (path: string, body: string): Promise<Response> => fetch(url(path), { method: 'POST', body });
  const put = (key: string): Promise<Response> =>
    post('/v1/txn', JSON.stringify({ success: [{ put: { key, value: 'x' } }] }));
  const [key, escaped] = [' '.repeat(2 ** 20), '%20'.repeat(2 ** 20)];
  assert.deepEqual([(await put(key)).status, (await put(`${key}k`)).status], [200, 400]);
  assert.equal(await (await post('/v1/query', `key=${escaped}`)).text(), 'x');
  const longer = await post('/v1/query', `key=${escaped}k`);
  assert.equal(longer.status, 414);
  assert.match(await longer.text(), /must be at most 1048576 bytes: it is 1048577/);
  for (const body of ['&'.repeat(2 ** 20), 'key=a b', 'key=a#', 'key=%', 'unknown=1'])
    assert.equal((await post('/v1/query', body)).status, 400);
});

test('oversized headers get 431, and what is not HTTP gets 400, both as problems', async (t) => {
  const { port } = await runHttpServer(t);
  const huge = await exchange(
    port,
    `GET /v1/kv/k HTTP/1.1\r\nHost: x\r\nX-A: ${'a'.repeat(300_000)}\r\n\r\n`,
  );
  assert.match(huge, /^HTTP\/1\.1 431 /);
  assert.match(huge, /application\/problem\+json/);
  assert.match(await exchange(port, 'not http at all\r\n\r\n'), /^HTTP\/1\.1 400 /);
});

test('bad percent-encoding in a key gets 400 and names the rule', async (t) => {
  const { port } = await runHttpServer(t);
  for (const key of ['%', '%4', '%zz', 'a%4g']) {
    const answer = await exchange(port, `GET /v1/kv/${key} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n`);
    assert.match(answer, /^HTTP\/1\.1 400 /);
    assert.match(answer, /two hexadecimal digits after each %/);
  }
});

test('an address with scheme and host means the same as the path alone', async (t) => {
  const { port } = await runHttpServer(t);
  const answer = await exchange(
    port,
    'GET http://elsewhere/v1/kv HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n',
  );
  assert.match(answer, /^HTTP\/1\.1 200 /);
});

test('a client that goes away in the middle of its content changes nothing', async (t) => {
  const { port, url, replica } = await runHttpServer(t);
  const socket = connect(port, '127.0.0.1');
  socket.write('PUT /v1/kv/k HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\nhalf of it', () =>
    socket.resetAndDestroy(),
  );
  await once(socket, 'close');
  // This request may be served before or after the server has noticed. Both are fine.
  assert.equal((await fetch(url('/v1/kv/k'))).status, 404);
  assert.equal(replica.writes, 0);
});

test("an unknown path gets 404 as a problem, without a hint at the server's software", async (t) => {
  const { url } = await runHttpServer(t);
  for (const path of ['/', '/v1', '/v1/kvx', '/V1/kv/k', '/v1/%zz']) {
    const response = await fetch(url(path));
    assert.equal(response.status, 404, path);
    assert.equal(response.headers.get('content-type'), 'application/problem+json');
    assert.equal(response.headers.get('x-powered-by'), null);
    assert.equal(response.headers.get('etag'), null);
    await response.body?.cancel();
  }
});

test('while too many responses are unread, requests get 503, but an EventSource gets its watch', async (t) => {
  const clients: Socket[] = [];
  // Destroy the clients before the port closes, or closing would wait for them.
  t.after(() => clients.forEach((socket) => socket.destroy()));
  const memory = new ClientMemory(1024 * 1024, REAL_LOOP);
  const port = await listeningDuring(t, httpServerFor(new StoreReplica('later'), { memory }));
  const url = (path: string): string => `http://127.0.0.1:${port}${path}`;
  await fetch(url('/v1/kv/k'), { method: 'PUT', body: Buffer.alloc(8 * 1024 * 1024, 'v') });
  // This route does not stream its response.
  while (clients.length < 3) {
    const socket = connect(port, '127.0.0.1');
    socket.write('GET /store/get/k HTTP/1.1\r\nHost: x\r\n\r\n');
    clients.push(socket);
  }
  const statusOf = async (path: string): Promise<number> => {
    const abort = new AbortController();
    const { status } = await fetch(url(path), {
      headers: { Accept: 'text/event-stream' },
      signal: abort.signal,
    });
    abort.abort();
    return status;
  };
  const deadline = performance.now() + 20_000;
  while ((await statusOf('/v1/kv/absent')) !== 503) assert.ok(performance.now() < deadline, 'never refused');
  assert.equal(await statusOf('/v1/watch?key=k'), 200);
});

test('a connection over the limit gets 503; an EventSource is disconnected, after which it retries', async (t) => {
  const replica = httpServerFor(new StoreReplica('later'), { limiter: new ConnectionLimiter(0) });
  const port = await listeningDuring(t, replica);
  const head = 'GET /v1/watch?key=k HTTP/1.1\r\nHost: x\r\n';
  assert.match(await exchange(port, `${head}\r\n`), /^HTTP\/1\.1 503 [^]*reached its connection limit/);
  assert.equal(await exchange(port, `${head}Accept: text/event-stream\r\n\r\n`), '');
});
