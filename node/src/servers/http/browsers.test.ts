import assert from 'node:assert/strict';
import { request } from 'node:http';
import { test } from 'node:test';
import { secretsOf } from '../../auth/testing/secret-files.ts';
import { httpServerFor, listeningDuring, runHttpServer } from './testing/running-server.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';

/** Sends a request like a form on another site. `fetch` cannot be used, because it may not set `Origin`. */
function post(port: number, method: string, path: string, headers: Record<string, string>): Promise<number> {
  return new Promise((resolve, reject) => {
    const asked = request({ host: '127.0.0.1', port, method, path, headers }, (response) => {
      response.resume().once('end', () => resolve(response.statusCode ?? 0));
    });
    asked.once('error', reject);
    asked.end(method === 'POST' ? '{"success":[{"put":{"key":"k","value":"v"}}]}' : undefined);
  });
}

const CROSS_SITE = { 'Sec-Fetch-Site': 'cross-site', 'Content-Type': 'text/plain' };

test('a page of another site cannot change a key without a password, by POST or by GET', async (t) => {
  const { port, replica } = await runHttpServer(t);
  for (const headers of [CROSS_SITE, { Origin: 'http://evil.example', 'Content-Type': 'text/plain' }]) {
    for (const path of ['/v1/txn', '/v1/sessions', '/store/set', '/store/nop']) {
      assert.equal(await post(port, 'POST', path, headers), 403, path);
    }
    for (const path of ['/store/set/k/v', '/store/nop', '/crash']) {
      assert.equal(await post(port, 'GET', path, headers), 403, path);
    }
  }
  assert.equal(replica.store.keyspace.size, 0);
  assert.equal(await post(port, 'GET', '/v1/kv', CROSS_SITE), 200, 'a browser lets no other site see it');
  assert.equal(await post(port, 'POST', '/v1/txn', { Origin: `http://127.0.0.1:${port}` }), 200);
  assert.equal(replica.store.keyspace.size, 1);
});

test('a request with a password is accepted from any origin', async (t) => {
  const { file } = secretsOf(t, ['open-sesame']);
  const replica = httpServerFor(new StoreReplica('later'), { passwords: file });
  const port = await listeningDuring(t, replica);
  const shown = { ...CROSS_SITE, Authorization: 'Bearer open-sesame' };
  assert.equal(await post(port, 'POST', '/v1/txn', shown), 200);
  assert.equal(await post(port, 'POST', '/v1/txn', CROSS_SITE), 401);
});
