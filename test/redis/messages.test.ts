/** Pub/sub and client-side caching on three replicas that are stopped and killed. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { createClient } from 'redis';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';

/** Enough elements for commands to execute in steps. */
const MANY = Array.from({ length: 30_000 }, (_, index) => `e${index}`).join(' ');

type Three = [PushClient, PushClient, PushClient];

/** Connects one client to each replica, and sends these requests on each. */
async function clientsOf(t: TestContext, cluster: RealCluster, ...requests: string[]): Promise<Three> {
  const clients = await Promise.all(cluster.addresses.map(({ redisPort }) => PushClient.open(t, redisPort)));
  for (const client of clients) await client.ask(...requests, 'PING');
  return clients as Three;
}

/** Publishes alternately alone, in a transaction, and after a write. */
async function publishNumbers(client: PushClient, name: number, from: number, end: number): Promise<void> {
  for (let number = from; number < end; number += 4) {
    const publish = (offset: number): string => `PUBLISH news ${name}:${number + offset}`;
    const reply = await client.ask(publish(0), 'MULTI', publish(1), 'EXEC', 'INCR n', publish(2));
    assert.deepEqual([reply, await client.ask(publish(3))], [3, 3]);
  }
}

test('messages at three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);

  await suite.test('are counted everywhere once SUBSCRIBE is confirmed', async (t) => {
    const [first, second, third] = await clientsOf(t, cluster, 'SET a 1');
    await second.ask('PSUBSCRIBE c*', 'SSUBSCRIBE c0');
    for (let round = 0; round < 50; round += 1) {
      await first.ask(`SUBSCRIBE c${round}`);
      assert.deepEqual(await third.ask('PUBSUB CHANNELS'), [`c${round}`]);
      assert.equal(await third.ask(`PUBLISH c${round} hello`), 2);
      await first.through(`message c${round} hello`);
      await first.ask('UNSUBSCRIBE');
      assert.deepEqual(await third.ask(`PUBSUB NUMSUB c${round}`), [`c${round}`, 0]);
    }
    assert.equal(await first.ask('SPUBLISH c0 last'), 1);
    assert.equal((await second.through('smessage c0 last')).length, 51);
  });

  await suite.test(
    'come in one order, with those of transactions, and none is lost in a leadership transfer',
    async (t) => {
      const subscribers = await clientsOf(t, cluster, 'SUBSCRIBE news');
      const publishers = await clientsOf(t, cluster);
      for (let from = 0; from < 300; from += 100) {
        const url = `http://127.0.0.1:${cluster.address(await cluster.leader()).adminPort}/v1/transfer`;
        const publishing = publishers.map((client, name) => publishNumbers(client, name, from, from + 100));
        await Promise.all([...publishing, fetch(url, { method: 'POST' })]);
      }
      await publishers[0].ask('PUBLISH news end');
      const [heard = [], ...others] = await Promise.all(
        subscribers.map((each) => each.through('message news end')),
      );
      assert.deepEqual(others, [heard, heard]);
      for (const name of cluster.indexes) {
        const numbers = heard
          .filter((push) => push.includes(` ${name}:`))
          .map((push) => Number(push.split(':')[1]));
        assert.deepEqual(
          numbers,
          Array.from({ length: 300 }, (_, number) => number),
        );
      }
    },
  );

  await suite.test('report expirations, clients that have waited, and writes over HTTP', async (t) => {
    const [subscriber, writer, waiter] = await clientsOf(t, cluster);
    await writer.ask('CONFIG SET notify-keyspace-events KA');
    await subscriber.ask('SUBSCRIBE __keyspace@0__:k');
    const expect = async (...events: string[]): Promise<void> => {
      const pushes = events.map((event) => `message __keyspace@0__:k ${event}`);
      assert.deepEqual(await subscriber.through(pushes.at(-1) ?? ''), pushes);
    };
    await writer.ask('SET k v PX 20');
    await expect('set', 'expire', 'expired');
    await Promise.all([waiter.ask('BRPOP k 0'), writer.ask('INCR n').then(() => writer.ask('LPUSH k v'))]);
    await expect('lpush', 'rpop', 'del');
    await writer.ask('HSET k f v', 'HPEXPIRE k 20 FIELDS 1 f');
    await expect('hset', 'hexpire', 'hexpired', 'del');
    await fetch(`http://127.0.0.1:${cluster.address(2).httpPort}/v1/kv/k`, { method: 'PUT', body: 'v' });
    await expect('set');
    const dump = (await writer.ask('DUMP k')) as string;
    await writer.connection.ask('RESTORE', 'k', '0', dump, 'REPLACE');
    await expect('restore');
    await writer.ask(`SADD many ${MANY}`, 'SUNIONSTORE k many');
    await expect('sunionstore');
    await writer.ask('DEL k', 'XGROUP CREATE k g $ MKSTREAM');
    await expect('del', 'xgroup-create');
    const reading = waiter.connection.pipeline(['XREADGROUP GROUP g c BLOCK 0 STREAMS k >'.split(' ')]);
    await expect('xgroup-createconsumer');
    await Promise.all([reading, writer.ask('XADD k * f v')]);
    await writer.ask('DEL k');
    await expect('xadd', 'del');
  });

  await suite.test('go on while a replica stands still, whose subscribers then get them all', async (t) => {
    const subscribers = await clientsOf(t, cluster);
    const leader = await cluster.leader();
    const stopped = (leader + 1) % 3;
    await subscribers[stopped]?.ask('SUBSCRIBE large');
    cluster.signal(stopped, 'SIGSTOP');
    for (let round = 0; round < 6; round += 1)
      await subscribers[leader]?.ask(`PUBLISH large ${'x'.repeat(2 ** 20)}`);
    await subscribers[leader]?.ask('PUBLISH large end');
    cluster.signal(stopped, 'SIGCONT');
    assert.equal((await subscribers[stopped]?.through('message large end'))?.length, 7);
    await cluster.allReady();
  });

  await suite.test('reach a connected subscriber if PUBLISH succeeds while the leader dies', async (t) => {
    const leader = await cluster.leader();
    const subscriber = await PushClient.open(t, cluster.address((leader + 1) % 3).redisPort);
    await subscriber.ask('SUBSCRIBE crash');
    const acknowledged: string[] = [];
    let sent = 0;
    const end = new AbortController();
    const publish = async (index: number): Promise<void> => {
      const connection = await RespConnection.open(cluster.address(index).redisPort);
      for (let reply: string | undefined = ''; reply !== undefined && !end.signal.aborted;) {
        const payload = String((sent += 1));
        reply = await connection.ask('PUBLISH', 'crash', payload);
        if (reply?.startsWith(':') === true) acknowledged.push(`message crash ${payload}`);
      }
      connection.close();
    };
    const publishers = Array.from({ length: 12 }, (_, index) => publish(index % 3));
    await eventually('messages flow', () => acknowledged.length > 300);
    await cluster.kill(leader);
    const before = acknowledged.length;
    await eventually('messages flow again', () => acknowledged.length > before + 300);
    end.abort();
    await Promise.all(publishers);
    cluster.restart(leader);
    await cluster.allReady();
    await subscriber.ask('PUBLISH crash end');
    const heard = await subscriber.through('message crash end');
    assert.equal(new Set(heard).size, heard.length);
    assert.deepEqual(new Set(acknowledged).difference(new Set(heard)), new Set());
  });

  await suite.test('go on after the leader is killed, and its restart repeats none', async (t) => {
    const clients = await clientsOf(t, cluster, 'SUBSCRIBE again');
    const leader = await cluster.leader();
    const survivor = clients[(leader + 1) % 3] as PushClient;
    await survivor.ask('MULTI', 'PUBLISH again before', 'EXEC');
    await cluster.kill(leader);
    await eventually(
      'two subscribers are left',
      async () => (await survivor.ask('PUBLISH again between')) === 2 || undefined,
    );
    await survivor.ask('MULTI', 'PUBLISH again meanwhile', 'EXEC');
    cluster.restart(leader);
    await cluster.allReady();
    const subscriber = await PushClient.open(t, cluster.address(leader).redisPort);
    await subscriber.ask('SUBSCRIBE again', 'SUBSCRIBE __keyspace@0__:k');
    await survivor.ask('PUBLISH again after', 'SET k v');
    const last = 'message __keyspace@0__:k set';
    assert.deepEqual(await subscriber.through(last), ['message again after', last]);
  });
});

test('caches at three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);

  await suite.test('are told of a change before any reply that has seen it', async (t) => {
    const [writer, ...readers] = await clientsOf(t, cluster, 'CLIENT TRACKING ON');
    for (let round = 0; round < 30; round += 1) {
      for (const reader of readers) await reader.ask('GET k');
      await writer.ask('INCR k');
      for (const reader of readers) {
        await reader.ask('GET other');
        assert.deepEqual(reader.pushes.splice(0), ['invalidate k']);
      }
    }
  });

  await suite.test('are told of a change behind the whole of a long reply', async (t) => {
    const [reader] = await clientsOf(t, cluster, 'CLIENT TRACKING ON');
    await reader.ask(`RPUSH list ${MANY}`);
    const [elements = ''] = await reader.connection.pipeline([
      ['LRANGE', 'list', '0', '-1'],
      ['DEL', 'list'],
    ]);
    assert.deepEqual(valueOf(elements), MANY.split(' '));
    await reader.through('invalidate list');
  });

  await suite.test('work in node-redis, until a key expires', async (t) => {
    const [writer] = await clientsOf(t, cluster, 'SET colour blue');
    const url = `redis://127.0.0.1:${cluster.address(1).redisPort}`;
    const client = await createClient({ url, RESP: 3, clientSideCache: { maxEntries: 10 } }).connect();
    t.after(() => client.destroy());
    assert.deepEqual([await client.get('colour'), await client.get('colour')], ['blue', 'blue']);
    assert.equal(client.clientSideCache?.stats().hitCount, 1);
    await writer.ask('PEXPIRE colour 200');
    await eventually('the key is gone', async () => (await client.get('colour')) === null || undefined);
  });

  await suite.test('are emptied when their replica is cut off', async (t) => {
    const [reader] = await clientsOf(t, cluster, 'CLIENT TRACKING ON', 'GET k', 'READONLY');
    for (const index of [1, 2]) cluster.signal(index, 'SIGSTOP');
    await reader.through('invalidate all');
    await reader.ask('GET k');
    await reader.through('invalidate k');
    for (const index of [1, 2]) cluster.signal(index, 'SIGCONT');
    await cluster.allReady();
    await eventually('writes go on', async () => (await reader.ask('SET k 1')) === 'OK' || undefined);
  });

  await suite.test(
    'get invalidations that another replica redirects, and are emptied when it dies',
    async (t) => {
      const [target, reader, writer] = await clientsOf(t, cluster);
      const id = Number(await target.ask('SUBSCRIBE __redis__:invalidate', 'CLIENT ID'));
      await eventually(
        'the replicas are linked',
        async () => (await reader.ask(`CLIENT TRACKING ON REDIRECT ${id}`)) === 'OK' || undefined,
      );
      await reader.ask('GET k');
      await writer.ask('INCR k');
      await target.through('invalidate k');
      await cluster.kill(1);
      await target.through('invalidate all');
    },
  );
});
