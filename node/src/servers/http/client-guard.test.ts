import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { hashedRule } from '../../auth/passwords.ts';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { runHttpServer } from './testing/running-server.ts';

const ANN = { Authorization: `Basic ${btoa('ann:open:sesame')}` };

async function start(t: TestContext) {
  const { replica, url } = await runHttpServer(t);
  const setUser = (text: string): void => {
    replica.store.executor.execute(INTERNAL.setUser, ['SETUSER', ...text.split(' ').map(hashedRule)], {
      nowMs: 0,
      random: 0,
    });
  };
  const statusOf = async (line: string, headers: Record<string, string> = {}): Promise<number> => {
    const [method = '', path = '', body = null] = line.split(' ');
    const response = await fetch(url(path), {
      method,
      body,
      headers: { ...headers, 'Content-Type': 'application/json' },
    });
    await response.body?.cancel();
    return response.status;
  };
  return { replica, url, setUser, statusOf };
}

test('every route keeps to the permissions of the user', async (t) => {
  const { replica, setUser, statusOf } = await start(t);
  setUser('ann on >open:sesame ~a:* %R~r %W~w* +@all');
  const allowed = [
    'PUT /v1/kv/a:1 1',
    'GET /v1/kv/a:1',
    'GET /v1/kv?prefix=a:',
    'GET /v1/watch?key=r',
    'PUT /v1/kv/w 1',
  ];
  for (const line of allowed) assert((await statusOf(line, ANN)) < 300, line);
  const { revision } = replica.store.state;
  for (const line of [
    'PUT /v1/kv/r 1',
    'DELETE /v1/kv/r',
    'GET /v1/kv/w',
    'GET /v1/kv/w?consistency=stale',
    'GET /v1/kv/w?elements=true',
    'GET /v1/kv?prefix=a',
    'GET /v1/kv?prefix=r',
    'GET /v1/watch?prefix=w',
    'GET /v1/watch?key=w&from=1',
    'GET /store/get/w',
    'GET /store/set/r/1',
    'GET /log/print',
    'GET /crash',
    'POST /v1/txn {"failure":[{"get":{"key":"w"}}]}',
  ])
    assert.equal(await statusOf(line, ANN), 403, line);
  assert.equal(replica.store.state.revision, revision);
});

test('requests without a user name are those of default', async (t) => {
  const { setUser, statusOf } = await start(t);
  assert.equal(await statusOf('GET /v1/kv/a', ANN), 404, 'without users and passwords the header is ignored');
  setUser('default >pw -set');
  assert.equal(await statusOf('PUT /v1/kv/a 1', { Authorization: 'Bearer pw' }), 403);
  assert.equal(await statusOf('GET /v1/kv/a'), 401);
  assert.equal(await statusOf('GET /v1/kv/a', ANN), 401);
  assert.equal(await statusOf('GET /v1/kv/a', { Authorization: 'Bearer pw' }), 404);
});

test('a watch ends when its user loses the permission, and tells of no later change', async (t) => {
  const { url, setUser, statusOf } = await start(t);
  setUser('ann on >open:sesame ~a* +@read');
  const watch = await fetch(url('/v1/watch?prefix=a'), { headers: ANN });
  setUser('ann resetkeys');
  await statusOf('PUT /v1/kv/a hidden');
  const text = await watch.text();
  assert.match(text, /unauthorized/);
  assert.doesNotMatch(text, /hidden/);
});

test('a user reaches only the databases of the rule db=, and a watch ends with that permission', async (t) => {
  const { url, setUser, statusOf } = await start(t);
  setUser('ann on >open:sesame ~* db=1 +@all');
  for (const line of [
    'PUT /v1/kv/a?DB 1',
    'PUT /v1/kv/a?expiresAtMs=9000000000000&DB 1',
    'GET /v1/kv/a?DB',
    'GET /v1/kv/a?consistency=stale&DB',
    'GET /v1/kv?DB',
    'GET /v1/watch?key=a&DB',
    'GET /v1/watch?prefix=&from=1&DB',
    'POST /v1/txn?DB {"compare":[{"key":"a","exists":true}],"success":[{"get":{"key":"a"}}]}',
    'DELETE /v1/kv/a?DB',
  ]) {
    for (const other of ['', 'db=2']) assert.equal(await statusOf(line.replace('DB', other), ANN), 403, line);
    assert((await statusOf(line.replace('DB', 'db=1'), ANN)) < 300, line);
  }
  assert.equal(await statusOf('GET /v1/kv/a?elements=true&db=2', ANN), 403);
  assert.equal(await statusOf('GET /log/print', ANN), 403);
  const watch = await fetch(url('/v1/watch?prefix=a&db=1'), { headers: ANN });
  setUser('ann db=0');
  assert.match(await watch.text(), /unauthorized/);
});
