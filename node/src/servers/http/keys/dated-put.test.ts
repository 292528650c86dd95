import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RunningHttpServer, runHttpServer } from '../testing/running-server.ts';

/** Twenty years from now, and the result of `EXPIRE key 9223372036854775`. Both exceed the limit of `ttl`. */
const EXPIRIES = [Date.now() + 20 * 365 * 24 * 3600 * 1000, 2 ** 63];

async function put(
  server: RunningHttpServer,
  query: string,
  headers: Record<string, string> = {},
): Promise<Response> {
  return await fetch(server.url(`/v1/kv/k?${query}`), { method: 'PUT', body: 'x', headers });
}

async function itemsOf(server: RunningHttpServer): Promise<unknown> {
  const response = await fetch(server.url('/v1/kv?values=true&deadlines=true'));
  return ((await response.json()) as { items: unknown }).items;
}

test('PUT sets the expiry time that a listing reports, however far ahead, and keeps its conditions', async (t) => {
  const server = await runHttpServer(t);
  for (const [index, expiresAtMs] of EXPIRIES.entries()) {
    const response = await put(server, `expiresAtMs=${expiresAtMs}`);
    assert.equal(response.status, index === 0 ? 201 : 204);
    const revision = Number(response.headers.get('paxoskv-revision'));
    assert.deepEqual(await itemsOf(server), [{ key: 'k', revision, value: 'x', expiresAtMs }]);
  }
  const [soon] = EXPIRIES;
  const refused = await put(server, `expiresAtMs=${soon}`, { 'If-None-Match': '*' });
  assert.equal(refused.status, 412);
  const { currentRevision } = (await refused.json()) as { currentRevision: number };
  assert.equal((await put(server, `expiresAtMs=${soon}`, { 'If-Match': '"999"' })).status, 412);
  const changed = await put(server, `expiresAtMs=${soon}`, { 'If-Match': `"${currentRevision}"` });
  assert.equal(changed.status, 204);
  // An expiry time in the past leaves no key behind.
  assert.equal((await put(server, 'expiresAtMs=1')).status, 204);
  assert.deepEqual(await itemsOf(server), []);
});

test('a put in a transaction accepts the same expiry time, and has one result', async (t) => {
  const server = await runHttpServer(t);
  const [expiresAtMs] = EXPIRIES;
  const success = [{ put: { key: 'a', value: '1', expiresAtMs } }, { get: { key: 'a' } }];
  const response = await fetch(server.url('/v1/txn'), { method: 'POST', body: JSON.stringify({ success }) });
  const { results, revision } = (await response.json()) as Record<string, unknown>;
  assert.deepEqual(results, [
    { put: { key: 'a', revision, created: true } },
    { get: { key: 'a', revision, value: '1', expiresAtMs } },
  ]);
});

test('an invalid expiry time is rejected with the name of the field and the rule', async (t) => {
  const server = await runHttpServer(t);
  for (const query of [
    'expiresAtMs=',
    'expiresAtMs=0',
    'expiresAtMs=1.5',
    'expiresAtMs=9999999999999999999',
    'expiresAtMs=5&ttl=5',
  ]) {
    const response = await put(server, query);
    assert.equal(response.status, 400, query);
    assert.match(
      await response.text(),
      /expiresAtMs (?:must be a Unix time in milliseconds|cannot be combined with ttl)/,
    );
  }
  for (const fields of [{ expiresAtMs: '5' }, { expiresAtMs: null }, { expiresAtMs: 5, ttl: '5s' }]) {
    const success = [{ put: { key: 'a', value: '1', ...fields } }];
    const response = await fetch(server.url('/v1/txn'), {
      method: 'POST',
      body: JSON.stringify({ success }),
    });
    assert.equal(response.status, 400);
    assert.match(await response.text(), /success\[0\]\.put\.expiresAtMs (?:must|cannot)/);
  }
});
