import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERNAL } from '../../../kv/wrappers/internal-codes.ts';
import { type RunningHttpServer, runHttpServer } from '../testing/running-server.ts';

interface Item {
  key: string;
  keyEncoding?: string;
  value?: string | null;
  valueEncoding?: string;
  revision: number;
  expiresAtMs?: number;
}

interface Page {
  revision: number;
  items: Item[];
  next?: string;
}

function put(server: RunningHttpServer, key: string, value: string): void {
  server.replica.store.executor.execute(INTERNAL.put, [key, value, '', '', ''], { nowMs: 1, random: 0 });
}

async function page(server: RunningHttpServer, path: string): Promise<Page> {
  const response = await fetch(server.url(path));
  assert.equal(response.status, 200, path);
  assert.equal(response.headers.get('content-type'), 'application/json');
  return (await response.json()) as Page;
}

test('following next visits every key of a prefix once, in byte order', async (t) => {
  const server = await runHttpServer(t);
  const keys = Array.from({ length: 25 }, (_, index) => `p&+/${index.toString().padStart(2, '0')}`);
  for (const key of keys) put(server, key, 'x');
  put(server, 'other', 'x');
  put(server, 'q', 'x');
  const seen: string[] = [];
  let pages = 0;
  let next: string | undefined = `/v1/kv?prefix=${encodeURIComponent('p&+/')}&limit=10`;
  while (next !== undefined) {
    const got: Page = await page(server, next);
    seen.push(...got.items.map((item) => item.key));
    pages += 1;
    next = got.next;
  }
  assert.deepEqual(seen, keys);
  assert.equal(pages, 3);
});

test('values come only when asked for, and the default page has 100 keys', async (t) => {
  const server = await runHttpServer(t);
  for (let index = 0; index < 101; index += 1) put(server, `k${index}`, `v${index}`);
  const keysOnly = await page(server, '/v1/kv');
  assert.equal(keysOnly.items.length, 100);
  assert.deepEqual(keysOnly.items[0], { key: 'k0', revision: 1 });
  assert.equal(keysOnly.revision, 101);
  const withValues = await page(server, '/v1/kv/?values=true&limit=2');
  assert.deepEqual(withValues.items[1], { key: 'k1', revision: 2, value: 'v1' });
  assert.equal((await page(server, withValues.next ?? '')).items[0]?.value, 'v10', 'next keeps the choice');
});

test('keys and values that are not UTF-8 come as base64, and next leads past them', async (t) => {
  const server = await runHttpServer(t);
  put(server, 'b\xff\x00', '\xfe');
  put(server, 'b\xff\x01', Buffer.from('ü').toString('latin1'));
  const first = await page(server, '/v1/kv?prefix=b%FF&limit=1&values=true');
  assert.deepEqual(first.items, [
    { key: 'Yv8A', keyEncoding: 'base64', revision: 1, value: '/g==', valueEncoding: 'base64' },
  ]);
  const second = await page(server, first.next ?? '');
  assert.equal(second.items[0]?.key, 'Yv8B');
  assert.equal(second.items[0].value, 'ü');
  assert.equal(second.next, undefined);
});

test('bad parameters get a problem that names field, value and rule', async (t) => {
  const server = await runHttpServer(t);
  for (const [query, detail] of [
    ['limit=0', 'limit must be an integer from 1 to 1000: it is "0"'],
    ['limit=1001', 'limit must be an integer from 1 to 1000: it is "1001"'],
    ['limit=ten', 'limit must be an integer from 1 to 1000: it is "ten"'],
    ['values=yes', 'values must be true or false: it is "yes"'],
    ['prefix=%4', 'query must have two hexadecimal digits after each %: it is "prefix=%4"'],
    [
      'prefx=a',
      'query parameter must be one of prefix, after, limit, values, deadlines, consistency, db, shard, slots: it is "prefx"',
    ],
  ]) {
    const response = await fetch(server.url(`/v1/kv?${query}`));
    assert.equal(response.status, 400);
    assert.equal(response.headers.get('content-type'), 'application/problem+json');
    assert.equal(((await response.json()) as { detail: string }).detail, detail);
  }
});

test('an empty store has an empty page', async (t) => {
  const server = await runHttpServer(t);
  assert.deepEqual(await page(server, '/v1/kv?prefix=none'), { revision: 0, items: [] });
});

test('expiry times are listed with the values on request, on every page', async (t) => {
  const server = await runHttpServer(t);
  const execute = (...args: string[]) =>
    server.replica.store.executor.execute(INTERNAL.put, args, { nowMs: 1_000, random: 0 });
  execute('a', 'x', '', '', '500');
  execute('b', 'x', '', '', '');
  execute('c', 'x', '', '', '700');
  const deadlines: unknown[] = [];
  let next: string | undefined = '/v1/kv?values=true&deadlines=true&limit=1';
  while (next !== undefined) {
    const { items, next: following }: Page = await page(server, next);
    deadlines.push(...items.map(({ expiresAtMs }) => expiresAtMs));
    next = following;
  }
  assert.deepEqual(deadlines, [1_500, undefined, 1_700]);
  assert.equal((await fetch(server.url('/v1/kv?deadlines=true'))).status, 400);
});
