import assert from 'node:assert/strict';
import { request } from 'node:http';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../replica/testing/store-replica.ts';
import { runningAdmin } from './testing/running-admin.ts';

async function runPort(t: TestContext) {
  const { port } = await runningAdmin(t, new StoreReplica('later'), { ownHosts: ['db-1.example.com'] });
  // `fetch` would set the Host header itself.
  return (method: string, path: string, headers: Record<string, string>): Promise<number> =>
    new Promise((resolve, reject) => {
      const asked = request({ host: '127.0.0.1', port, method, path, headers }, (response) => {
        response.resume().once('end', () => resolve(response.statusCode ?? 0));
      });
      asked.once('error', reject).end();
    });
}

test('no route of the port is asked by pages of others, the console among them', async (t) => {
  const ask = await runPort(t);
  for (const headers of [{ 'Sec-Fetch-Site': 'cross-site' }, { Origin: 'http://evil.example' }]) {
    for (const path of ['/v1/transfer', '/v1/members', '/v1/members/0000000000ff/promote', '/v1/bootstrap']) {
      assert.equal(await ask('POST', path, headers), 403, path);
    }
    assert.equal(await ask('POST', '/v1/snapshot', headers), 403);
    assert.equal(await ask('DELETE', '/v1/members/0000000000ff', headers), 403);
    assert.equal(await ask('PUT', '/v1/log-level', headers), 403);
    assert.equal(await ask('PUT', '/console/keys/k', headers), 403);
  }
  for (const path of ['/', '/v1/status', '/v1/backup', '/console/', '/console/live', '/console/keys/k']) {
    assert.equal(await ask('GET', path, { Host: 'evil.example' }), 403, path);
  }
  assert.equal(await ask('GET', '/livez', { Host: 'evil.example' }), 200);
  assert.equal(await ask('GET', '/metrics', { Host: 'evil.example' }), 200);
  assert.equal(await ask('GET', '/v1/status', { Host: 'db-1.example.com:9379' }), 200);
  assert.equal(await ask('POST', '/v1/snapshot', {}), 200);
});
