import assert from 'node:assert/strict';
import { request } from 'node:http';
import { test } from 'node:test';
import { percentEncode } from '../transport/percent-encoding.ts';
import { runHttpServer } from '../testing/running-server.ts';

/** As bytes, one per character. */
const KEYS = [
  'a',
  '/',
  '//',
  'a//b',
  '/a/',
  'a/./b',
  'a/../b',
  '..',
  '.',
  '...',
  '%',
  '%2e',
  '%2E%2E',
  '?',
  'a?b=c',
  '#',
  ' ',
  '+',
];
KEYS.push('&key=a', '=', '\\', '..\\', '\u0000', '\u00ff\u00fe', '\u00c3\u00a4', 'prefix=a');

test('every key survives URL normalisation, as a parameter and, except for . and .., in the path', async (t) => {
  const { url, replica } = await runHttpServer(t);
  for (const key of KEYS) {
    const put = await fetch(url(`/v1/kv?key=${percentEncode(key)}&ttl=60`), {
      method: 'PUT',
      body: `=${key}`,
    });
    assert.equal(put.status, 201, JSON.stringify(key));
  }
  assert.deepEqual(
    [...replica.store.keyspace.recordsFrom('')].map(({ key }) => key),
    KEYS.toSorted(),
  );
  for (const key of KEYS) {
    const paths = [`/v1/kv?key=${percentEncode(key)}`, `/v1/kv/?consistency=stale&key=${percentEncode(key)}`];
    if (!/^\.\.?$/.test(key)) paths.push(`/v1/kv/${percentEncode(key)}`);
    for (const path of paths) {
      const got = await fetch(url(path));
      assert.equal(got.status, 200, path);
      assert.equal(await got.text(), `=${key}`, path);
    }
  }
  for (const key of KEYS) {
    const deleted = await fetch(url(`/v1/kv?key=${percentEncode(key)}`), { method: 'DELETE' });
    assert.equal(deleted.status, 204, JSON.stringify(key));
  }
  assert.equal(replica.store.keyspace.size, 0);
});

test('the empty key, which Redis knows, can be reached as a parameter', async (t) => {
  const { url, replica } = await runHttpServer(t);
  assert.equal((await fetch(url('/v1/kv?key='), { method: 'PUT', body: 'x' })).status, 201);
  assert.equal(replica.store.keyspace.find('')?.value, 'x');
  assert.equal(await (await fetch(url('/v1/kv?key='))).text(), 'x');
});

test('a path from which a client removed . or .. is refused, not read as a listing or an absent key', async (t) => {
  const { url, replica } = await runHttpServer(t);
  for (const path of [
    '/v1/kv/.',
    '/v1/kv/%2e',
    '/v1/kv/..',
    '/v1/kv/%2E%2E',
    '/v1/kv/a/..',
    '/v1/kv/.?consistency=stale',
  ]) {
    for (const method of ['GET', 'HEAD', 'PUT', 'DELETE']) {
      const response = await fetch(url(path), { method, ...(method === 'PUT' ? { body: 'x' } : {}) });
      assert.ok(response.status === 400 || response.status === 405, `${method} ${path}: ${response.status}`);
      if (method !== 'HEAD') assert.match(await response.text(), /\/v1\/kv\?key=\.\./);
    }
  }
  assert.equal(replica.writes, 0);
  assert.equal((await fetch(url('/v1/kv/?prefix=a'))).status, 200, 'a listing says that it is one');
});

test('a client that sends a path as it is reaches . and .. there, too', async (t) => {
  const { port, replica } = await runHttpServer(t);
  for (const key of ['.', '..', 'a/../b']) {
    const status = await new Promise((resolve, reject) => {
      request({ port, host: '127.0.0.1', method: 'PUT', path: `/v1/kv/${key}` }, (response) => {
        response.resume();
        resolve(response.statusCode);
      })
        .on('error', reject)
        .end('x');
    });
    assert.equal(status, 201);
    assert.equal(replica.store.keyspace.find(key)?.value, 'x');
  }
});

test('the parameter key comes once, and with none that is for listings', async (t) => {
  const { url } = await runHttpServer(t);
  for (const query of ['key=a&key=b', 'key=a&prefix=b', 'key=%4']) {
    assert.equal((await fetch(url(`/v1/kv?${query}`))).status, 400, query);
  }
});
