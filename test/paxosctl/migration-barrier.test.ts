/** Until a live migration has switched, the cluster refuses the writes of other clients. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import type { RespConnection } from '../testing/resp-connection.ts';

const NEEDS_REDIS = { skip: !existsSync(REDIS), timeout: 300_000 };
const REFUSED = /^-READONLY .*live migration.*--switch.*--keep.*FLUSHALL/;
const LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)";

/** Copies a Redis, and then kills paxosctl. Returns the command that continues the copy. */
async function abandonCopy(t: TestContext, cluster: RealCluster, ...options: string[]): Promise<string[]> {
  const port = await startRedis(t, '--repl-diskless-sync-delay', '0');
  await (
    await connectTo(t, port)
  ).pipeline([
    ['SET', 'order', 'copied', 'EX', '600'],
    ['RPUSH', 'jobs', 'first', 'second'],
  ]);
  const command = ['import', '--from', `redis://127.0.0.1:${port}`, ...options];
  const { out, error } = await paxosctlAt(cluster, cluster.indexes, command, {
    onStart(child) {
      t.after(() => void child.kill('SIGKILL'));
      child.stdout.on('data', (text: string) => text.includes('following') && child.kill('SIGKILL'));
    },
  });
  assert.match(out, /following/, error);
  return command;
}

async function assertRefused(client: RespConnection, ...lines: string[]): Promise<void> {
  for (const line of lines) assert.match((await client.ask(...line.split(' '))) ?? '', REFUSED, line);
}

for (const version of [7, 8]) {
  const choices = { environment: { PAXOSKV_MAX_CLUSTER_VERSION: String(version) } };

  test(`at cluster version ${version}, no client can write before the switch`, NEEDS_REDIS, async (t) => {
    const cluster = await RealCluster.start(t, 3, choices);
    assert.equal((await cluster.status(await cluster.leader()))?.version, version);
    const gateway = await RealGateway.start(cluster, { t });
    const command = await abandonCopy(t, cluster);
    succeeded(await paxosctlAt(cluster, [0], ['snapshot']));
    await cluster.kill(...cluster.indexes);
    for (const index of cluster.indexes) cluster.restart(index);
    await cluster.allReady();
    await gateway.ready();

    const ports = [gateway.port, ...cluster.addresses.map(({ redisPort }) => redisPort)];
    const clients = await Promise.all(ports.map((port) => connectTo(t, port)));
    for (const client of clients) {
      assert.equal(await call(client, 'GET', 'order'), 'copied');
      await assertRefused(client, 'SET order later', 'DEL order', 'BLPOP jobs 0', 'FLUSHDB', 'SWAPDB 0 1');
      assert.match((await client.ask('EVAL', "redis.call('DEL', 'order')", '0')) ?? '', REFUSED);
      assert.match((await client.ask('FUNCTION', 'LOAD', LIBRARY)) ?? '', REFUSED);
      const replies = await client.pipeline([['MULTI'], ['SELECT', '3'], ['INCR', 'count'], ['EXEC']]);
      assert.match(replies.at(-1) ?? '', /^-EXECABORT .*READONLY /);
      assert.equal(await call(client, 'EVAL_RO', "return redis.call('LLEN', 'jobs')", '0'), 2);
      assert.equal(await call(client, 'ACL', 'SETUSER', 'shop'), 'OK');
    }
    const url = `http://127.0.0.1:${cluster.address(0).httpPort}/v1/kv/order`;
    const response = await fetch(url, { method: 'PUT', body: 'later' });
    assert.equal(response.status, 409);
    assert.match(await response.text(), /unfinished-migration/);
    const status = async (): Promise<string> => succeeded(await paxosctlAt(cluster, [0], ['status'])).error;
    assert.match(await status(), /live migration .* writes to all databases are refused.*--switch/);

    succeeded(await paxosctlAt(cluster, cluster.indexes, [...command, '--switch']));
    for (const client of clients) assert.equal(await call(client, 'SET', 'order', 'later'), 'OK');
    assert.doesNotMatch(await status(), /live migration from Redis is unfinished/);
    await cluster.assertSameState();
  });

  test(
    `at cluster version ${version}, a copy of one database leaves the others open`,
    NEEDS_REDIS,
    async (t) => {
      const cluster = await RealCluster.start(t, 1, choices);
      const { redisPort } = cluster.address(0);
      const [client, worker] = [await connectTo(t, redisPort), await connectTo(t, redisPort)];
      await worker.ask('SELECT', '2');
      const popped = worker.ask('BLPOP', 'jobs', '0');
      await eventually('the worker waits', async () =>
        String(await call(client, 'INFO', 'clients')).includes('blocked_clients:1'),
      );
      await abandonCopy(t, cluster, '--to-database', '2');
      assert.equal(await call(client, 'SET', 'own', '1'), 'OK');
      assert.equal(await call(client, 'FUNCTION', 'LOAD', LIBRARY), 'shop');
      await assertRefused(client, 'MOVE own 2', 'COPY own own DB 2', 'SWAPDB 1 2');
      if (version === 8) {
        const script = "redis.call('SELECT', 2) return redis.call('DEL', 'order')";
        assert.match((await client.ask('EVAL', script, '0')) ?? '', REFUSED);
        assert.match((await popped) ?? '', REFUSED);
      }
      await client.ask('SELECT', '2');
      assert.equal(await call(client, 'LLEN', 'jobs'), 2);
      await assertRefused(client, 'SET order later');
      succeeded(await paxosctlAt(cluster, [0], ['import', '--keep', '--to-database', '2']));
      assert.equal(await call(client, 'SET', 'order', 'later'), 'OK');
      // At version 7, the worker goes on waiting, unless the leader has ended its wait in the meantime.
      assert.match((await popped) ?? '', /^-READONLY |first/);

      await client.ask('FLUSHDB');
      await abandonCopy(t, cluster, '--to-database', '2');
      assert.equal(await call(client, 'FLUSHDB'), 'OK');
      assert.equal(await call(client, 'SET', 'order', 'later'), 'OK');
    },
  );
}

test('the user of one database cannot make the others refuse writes', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const client = await connectTo(t, cluster.address(0).redisPort);
  await call(client, 'SELECT', '1');
  await call(client, 'HSET', 'paxosctl-import:state', 'databases', 'all');
  await assertRefused(client, 'SET order later');
  await call(client, 'SELECT', '0');
  assert.equal(await call(client, 'SET', 'order', 'later'), 'OK');
});

test('neither an export nor an import passes an unfinished copy on by default', NEEDS_REDIS, async (t) => {
  const [cluster, target] = [await RealCluster.start(t, 1), await RealCluster.start(t, 1)];
  await abandonCopy(t, cluster);
  const file = path.join(cluster.directory, 'keys.jsonl');
  const exporting = ['export', file, '--db', '0'];
  for (const [from, command] of [
    [cluster, exporting],
    [target, ['import', file]],
  ] as const) {
    const { code, error } = await paxosctlAt(from, [0], command);
    assert.notEqual(code, 0);
    assert.match(error, /live migration/);
    succeeded(await paxosctlAt(from, [0], [...command, '--allow-incomplete']));
  }
  succeeded(await paxosctlAt(target, [0], ['import', '--keep']));
  assert.ok(Number(await call(await connectTo(t, target.address(0).redisPort), 'TTL', 'order')) <= 600);
});
