/** Over HTTP, a user reads no more than its rules allow it on the Redis port. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RealCluster } from '../testing/real-cluster.ts';
import { askOnce } from '../testing/resp-connection.ts';

/** Each key is named after the commands that read it. */
const COLLECTIONS = {
  lrange: ['RPUSH KEY private'],
  smembers: ['SADD KEY private'],
  zrange: ['ZADD KEY 1 private'],
  hgetall: ['HSET KEY field private'],
  xrange: ['XADD KEY * field private'],
  'json.get': ['JSON.SET KEY $ "private"'],
  'bf.scandump': ['BF.ADD KEY private'],
  'xrange,xinfo|groups,xpending': ['XGROUP CREATE KEY private $ MKSTREAM'],
};

test('the permissions for collections over HTTP', async (t) => {
  const { redisPort, httpPort, adminPort } = (await RealCluster.start(t, 1)).address(0);
  const run = async (line: string) =>
    assert.doesNotMatch(await askOnce(redisPort, ...line.split(' ')), /^-/, line);
  const allow = (rules: string) => run(`ACL SETUSER ann reset on >pw ${rules}`);
  const ask = (route: string, init: RequestInit = {}, port = httpPort) =>
    fetch(`http://127.0.0.1:${port}${route}`, {
      ...init,
      headers: { Authorization: `Basic ${btoa('ann:pw')}`, 'Content-Type': 'application/json' },
    });
  const elementStatuses = async (key: string): Promise<number[]> => {
    const query = `${encodeURIComponent(key)}?elements=true`;
    const responses = [
      await ask(`/v1/kv/${query}`),
      await ask(`/v1/kv/${query}&consistency=stale`),
      await ask(`/console/keys/${query}`, {}, adminPort),
    ];
    for (const response of responses) await response.body?.cancel();
    return responses.map(({ status }) => status);
  };
  for (const [key, lines] of Object.entries(COLLECTIONS))
    for (const line of lines) await run(line.replace('KEY', key));

  await t.test('elements need each read command of their type, for that key and database', async () => {
    for (const key of Object.keys(COLLECTIONS)) {
      const commands = key.split(',');
      const granted = commands.map((command) => `+${command}`).join(' ');
      const lacking = commands.map((command) => `~* +@all -${command}`);
      for (const rules of [
        ...lacking,
        '~* +get',
        `~* +get (~other ${granted})`,
        `~* +get (~* db=1 ${granted})`,
      ]) {
        await allow(rules);
        assert.deepEqual(await elementStatuses(key), [403, 403, 403], `${key}: ${rules}`);
      }
      for (const rules of [`~* +get ${granted}`, '%R~* +@read']) {
        await allow(rules);
        assert.deepEqual(await elementStatuses(key), [200, 200, 200], `${key}: ${rules}`);
      }
    }
  });

  await t.test('no other route shows elements, or changes them without the permission', async () => {
    await allow('~* +get +scan');
    const txn = (operation: object) =>
      ask('/v1/txn', { method: 'POST', body: JSON.stringify({ success: [operation] }) });
    for (const response of [
      await ask('/v1/kv/hgetall'),
      await ask('/v1/kv?prefix=h&values=true'),
      await ask('/store/get/hgetall'),
      await txn({ get: { key: 'hgetall' } }),
    ]) {
      assert.ok([200, 409].includes(response.status), response.url);
      assert.doesNotMatch(await response.text(), /private/);
    }
    for (const response of [
      await ask('/v1/kv/hgetall', { method: 'PUT', body: 'text' }),
      await ask('/v1/kv/hgetall', { method: 'DELETE' }),
      await txn({ delete: { key: 'hgetall' } }),
      await txn({ put: { key: 'hgetall', value: 'text' } }),
    ])
      assert.match(await response.text(), /no-permission/);

    const watch = await ask('/v1/watch?key=hgetall&prev=true');
    await run('HSET hgetall other private');
    await run('DEL hgetall');
    let events = '';
    for await (const text of watch.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      events += text;
      if (/"type":"delete".*\n/.test(events)) break;
    }
    assert.match(events, /"valueType":"hash"/);
    assert.doesNotMatch(events, /private/);
  });
});
