import assert from 'node:assert/strict';
import { test } from 'node:test';
import { brotliCompressSync, deflateSync, gzipSync } from 'node:zlib';
import { BODY_BYTES_MAX } from './body.ts';
import { runHttpServer } from '../testing/running-server.ts';

const COMPRESSED = [
  ['gzip', gzipSync],
  ['X-GZIP', gzipSync],
  ['deflate', deflateSync],
  ['br', brotliCompressSync],
  ['identity', (content: Uint8Array) => content],
] as const;

test('compressed values are stored decompressed, and the JSON routes take compressed content', async (t) => {
  const { url, replica } = await runHttpServer(t);
  for (const [coding, compress] of COMPRESSED) {
    const headers = { 'Content-Encoding': coding };
    const value = Buffer.from(`the value ${coding}`);
    const put = await fetch(url('/v1/kv/k'), {
      method: 'PUT',
      headers,
      body: new Uint8Array(compress(value)),
    });
    assert.ok(put.ok, coding);
    assert.equal(replica.store.keyspace.find('k')?.value, value.latin1Slice());
    for (const [path, content] of [
      ['/v1/txn', `{"success":[{"put":{"key":"t","value":"${coding}"}}]}`],
      ['/store/set', `{"key":"s","value":"${coding}"}`],
    ] as const) {
      const body = new Uint8Array(compress(Buffer.from(content)));
      const posted = await fetch(url(path), { method: 'POST', headers, body });
      assert.equal(posted.status, 200, `${path} ${coding}`);
    }
    assert.equal(replica.store.keyspace.find('t')?.value, coding);
    assert.equal(replica.store.keyspace.find('s')?.value, coding);
  }
});

test('an encoding that is not known gets 415, which names those that are, and nothing is stored', async (t) => {
  const { url, replica } = await runHttpServer(t);
  for (const coding of ['zstd', 'gzip, gzip', 'compress']) {
    const refused = await fetch(url('/v1/kv/k'), {
      method: 'PUT',
      headers: { 'Content-Encoding': coding },
      body: 'x',
    });
    assert.equal(refused.status, 415);
    assert.equal(refused.headers.get('accept-encoding'), 'gzip, deflate, br, identity');
    assert.match(await refused.text(), /Content-Encoding must be absent or one of gzip/);
  }
  assert.equal(replica.writes, 0);
});

test('a value too large when decompressed gets 413, and content that is not in its encoding 400', async (t) => {
  const { url, replica } = await runHttpServer(t);
  replica.statusChanges = { scriptMemory: { ...replica.status().scriptMemory, affordableBytes: 0 } };
  const put = (body: Uint8Array<ArrayBuffer>) =>
    fetch(url('/v1/kv/k'), { method: 'PUT', headers: { 'Content-Encoding': 'gzip' }, body });
  const bomb = new Uint8Array(gzipSync(Buffer.alloc(BODY_BYTES_MAX + 1)));
  assert.deepEqual(
    (await Promise.all(Array.from({ length: 20 }, () => put(bomb)))).map(({ status }) => status),
    Array.from({ length: 20 }, () => 413),
  );
  const whole = new Uint8Array(gzipSync('a value'));
  for (const body of [whole.slice(0, -3), new TextEncoder().encode('a value'), new Uint8Array()]) {
    const refused = await put(body);
    assert.equal(refused.status, 400);
    assert.match(await refused.text(), /the request body does not match its Content-Encoding, gzip/);
  }
  assert.equal(replica.writes, 0);
  assert.equal((await put(new Uint8Array(gzipSync(Buffer.alloc(BODY_BYTES_MAX))))).status, 201);
});
