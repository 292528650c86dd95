/** Scripts count the subscribers of all three replicas, across elections, snapshots and restarts. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { PushClient } from '../testing/push-client.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import type { ReplyValue } from '../testing/resp-connection.ts';

const PASS_ON = 'return(redis.pcall(unpack(ARGV)))';
const LIBRARY = `#!lua name=pass
local function pass(keys, args) return redis.pcall(unpack(args)) end
redis.register_function('pass', pass)
redis.register_function{function_name = 'read', callback = pass, flags = {'no-writes'}}`;

const CHANGES = String.raw`SUBSCRIBE news; SUBSCRIBE news; PSUBSCRIBE n*; PSUBSCRIBE n*; SSUBSCRIBE news; PSUBSCRIBE news;
  PSUBSCRIBE [l-n]e\w?; SUBSCRIBE other; PSUBSCRIBE *; UNSUBSCRIBE news; SUNSUBSCRIBE news; PUNSUBSCRIBE n*`;
const CALLS = `PUBLISH news m; PUBLISH n m; SPUBLISH news m; PUBSUB NUMSUB news none other; pubsub numsub;
  PUBSUB SHARDNUMSUB news other; PUBSUB NUMPAT; PUBSUB CHANNELS n*; PUBSUB SHARDCHANNELS; PUBSUB NUMPAT x;
  PUBSUB CHANNELS a b`;
const CHANNELS = Number(process.env['PAXOSKV_TEST_CHANNELS'] ?? 10_000);

type Three = [PushClient, PushClient, PushClient];

function clientsAt(t: TestContext, ports: readonly number[]): Promise<Three> {
  return Promise.all(ports.map((port) => PushClient.open(t, port))) as Promise<Three>;
}

function inScript(client: PushClient, call: string): Promise<ReplyValue> {
  return client.ask(`EVAL ${PASS_ON} 0 ${call}`);
}

/** After each change of a subscription at one port, makes all calls in all kinds of scripts at the next. */
async function transcript(t: TestContext, ports: readonly number[]): Promise<string[]> {
  const [subscribers, callers] = await Promise.all([clientsAt(t, ports), clientsAt(t, ports)]);
  await callers[0].connection.ask('FUNCTION', 'LOAD', LIBRARY);
  const requests = CALLS.split(/;\s+/).flatMap((call) => [
    `FCALL_RO read 0 ${call}`,
    'MULTI',
    `FCALL pass 0 ${call}`,
    'EXEC',
    `EVAL ${PASS_ON} 0 ${call}`,
  ]);
  const lines: string[] = [];
  for (const [index, change] of CHANGES.split(/;\s+/).entries()) {
    await subscribers[index % 3]?.ask(change);
    const replies = await callers[(index + 1) % 3]?.connection.pipeline(
      requests.map((each) => each.split(' ')),
    );
    lines.push(...requests.map((request, place) => `${change}, ${request}: ${replies?.[place]}`));
  }
  return lines;
}

test('scripts at three replicas', async (suite) => {
  const cluster = await RealCluster.start(suite);
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);
  const skip = existsSync(REDIS) ? false : `${REDIS} is not installed`;

  await suite.test(
    'get the same replies from PUBLISH, SPUBLISH and PUBSUB as in Redis',
    { skip },
    async (t) => {
      const redis = await startRedis(t);
      assert.deepEqual(await transcript(t, ports), await transcript(t, [redis, redis, redis]));
    },
  );

  await suite.test('see each confirmed change, which takes no slot of its own', async (t) => {
    const clients = await clientsAt(t, ports);
    await eventually(
      'no subscriber is left',
      async () => (await inScript(clients[0], 'PUBLISH lock m')) === 0 || undefined,
    );
    await cluster.assertSameState();
    const before = (await cluster.status(0))?.chosen ?? 0;
    for (let round = 0; round < 18; round += 1) {
      const subscriber = clients[round % 3] as PushClient;
      const publisher = clients[Math.floor(round / 3) % 3] as PushClient;
      await subscriber.ask('SUBSCRIBE lock');
      assert.equal(await inScript(publisher, 'PUBLISH lock m'), 1);
      await subscriber.through('message lock m');
      await subscriber.ask('UNSUBSCRIBE lock');
      assert.equal(await inScript(publisher, 'PUBLISH lock m'), 0);
    }
    // There were 36 scripts, and an election takes a few slots.
    assert.ok(((await cluster.status(0))?.chosen ?? 0) < before + 46);
  });

  await suite.test(
    'count very many channels and a very long one, and keep the order of writes',
    async (t) => {
      const [first, second, third] = await clientsAt(t, ports);
      const names = [
        ...Array.from({ length: CHANNELS }, (_, index) => `room:${index}`),
        'x'.repeat(8 * 2 ** 20),
      ];
      await first.ask(...names.map((name) => `SUBSCRIBE ${name}`));
      // A slow replica may learn of subscriptions after their confirmation.
      for (const client of [second, third])
        await eventually(
          'the last one is known',
          async () => ((await client.ask('PUBSUB CHANNELS x*')) as string[])[0],
        );
      const script = "return{redis.call('INCR','n'),#redis.call('PUBSUB','CHANNELS')}";
      const replies = await second.connection.pipeline([
        ['SET', 'n', '1'],
        ['EVAL', script, '0'],
        ['INCR', 'n'],
      ]);
      assert.deepEqual(replies, ['+OK\r\n', `*2\r\n:2\r\n:${names.length}\r\n`, ':3\r\n']);
      assert.equal(await inScript(third, `PUBLISH room:${CHANNELS - 1} m`), 1);
      assert.equal(await third.ask('SAVE'), 'OK');
    },
  );

  await suite.test('forget the subscribers of a replica that is killed or restarted', async (t) => {
    const clients = await clientsAt(t, ports);
    for (const client of clients) await client.ask('SUBSCRIBE again');
    const leader = await cluster.leader();
    const survivor = clients[(leader + 1) % 3] as PushClient;
    assert.equal(await inScript(survivor, 'PUBLISH again m'), 3);
    await cluster.kill(leader);
    await eventually(
      'a new leader writes',
      async () => (await survivor.ask('SET k v')) === 'OK' || undefined,
    );
    assert.equal(await inScript(survivor, 'PUBLISH again m'), 2);

    // This replica will restore the counts from its snapshot, and replay a script that depends on them.
    const restarted = (leader + 2) % 3;
    assert.equal(await clients[restarted]?.ask('SAVE'), 'OK');
    await survivor.ask(`EVAL redis.call('SET','heard',redis.call('PUBLISH','again','m')) 0`);
    await cluster.kill(restarted);
    assert.deepEqual(await survivor.ask('SUBSCRIBE without-quorum'), ['subscribe', 'without-quorum', 2]);
    for (const index of [leader, restarted]) cluster.restart(index);
    await cluster.allReady();
    for (const client of await clientsAt(t, ports)) {
      assert.equal(await client.ask('GET heard'), '2');
      assert.equal(await inScript(client, 'PUBLISH again m'), 1);
      assert.equal(await inScript(client, 'PUBLISH without-quorum m'), 1);
    }
    await cluster.assertSameState();
  });
});
