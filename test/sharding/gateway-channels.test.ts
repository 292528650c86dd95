import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RawClient } from '../../node/src/servers/resp/testing/raw-client.ts';
import { LargeSubscriber } from '../gateway/testing/large-subscriber.ts';
import { lines } from '../gateway/testing/resumption-scene.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ask, type Cases, match, runCases } from './testing/gateway-cases.ts';

const confirmation = (command: string, channel: string, count: number): string =>
  `*3,$${command.length},${command},$${channel.length},${channel},:${count}`;
const joined = (channel: string, count: number): string => confirmation('ssubscribe', channel, count);
const left = (channel: string, count: number): string => confirmation('sunsubscribe', channel, count);
const message = (channel: string): string => `*3,$8,smessage,$1,${channel},$1,x`;
const PONG = '*2,$4,pong,$0,';

const CASES: Cases = {
  'the confirmations count the shard channels of all shards': async (client, { other }) => {
    await ask(
      client,
      'SSUBSCRIBE a,SSUBSCRIBE b,SSUBSCRIBE d',
      `${joined('a', 1)},${joined('b', 2)},${joined('d', 3)}`,
    );
    for (const channel of ['a', 'b']) {
      await ask(other, `SPUBLISH ${channel} x`, ':1');
      await ask(client, '', message(channel));
    }
    await ask(client, 'SUNSUBSCRIBE b,PING', `${left('b', 2)},${PONG}`);
    await match(client, 'GET b,MGET a b', /^(-ERR Can't execute .*\r\n){2}$/);
    await ask(client, 'SUNSUBSCRIBE,PING,GET b', `${left('a', 1)},${left('d', 0)},+PONG,$-1`);
  },
  'one command names the channels of several shards, or ends them all': async (client, { other }) => {
    await ask(
      client,
      'SELECT 1,SSUBSCRIBE b c a d',
      `+OK,${joined('b', 1)},${joined('c', 2)},${joined('a', 3)},${joined('d', 4)}`,
    );
    await ask(client, 'SUNSUBSCRIBE a d,SSUBSCRIBE a', `${left('a', 3)},${left('d', 2)},${joined('a', 3)}`);
    await ask(client, 'SUNSUBSCRIBE', `${left('b', 2)},${left('c', 1)},${left('a', 0)}`);
    await ask(client, 'SUNSUBSCRIBE', '*3,$12,sunsubscribe,$-1,:0');
    await ask(other, 'SPUBLISH a x,SPUBLISH b x', ':0,:0');
  },
  'channels and shard channels share a connection, and RESET ends them all': async (client, { other }) => {
    await ask(
      client,
      'SSUBSCRIBE a,SUBSCRIBE n,UNSUBSCRIBE,PING',
      [joined('a', 1), confirmation('subscribe', 'n', 1), confirmation('unsubscribe', 'n', 0), PONG].join(),
    );
    await match(client, 'RESET now', /^-ERR wrong number .*\r\n$/);
    await ask(client, 'SSUBSCRIBE b,RESET,GET a,GET b', `${joined('b', 2)},+RESET,$-1,$-1`);
    await match(other, 'SPUBLISH a x,SPUBLISH b x', /^(:\d\r\n){2}$/);
    await ask(client, 'PING', '+PONG');
  },
  'a subscriber misses nothing at either shard when the links are cut': async (client, { other, links }) => {
    for (let frames = 1; frames <= 8; frames += 1) {
      links.framesUntilCut = frames;
      await ask(client, 'SSUBSCRIBE b a', `${joined('b', 1)},${joined('a', 2)}`);
      for (const channel of ['a', 'b']) {
        await match(other, `SPUBLISH ${channel} x`, /^:\d\r\n$/);
        await ask(client, '', message(channel));
      }
      await ask(client, 'SUNSUBSCRIBE', `${left('b', 1)},${left('a', 0)}`);
    }
    links.framesUntilCut = Number.POSITIVE_INFINITY;
  },
  'a subscriber that cannot be resumed still uses all shards': async (client) => {
    await match(client, 'SSUBSCRIBE __keyspace@0__:{a} __keyspace@0__:{b}', /:2\r\n$/);
    const channels = Array.from({ length: 6_000 }, (_, index) => `socket.io#/#room-${index}#`);
    await match(client, `SSUBSCRIBE ${channels.slice(0, 2_000).join(' ')}`, /:2002\r\n$/);
    await match(client, `SSUBSCRIBE ${channels.slice(2_000, 4_000).join(' ')}`, /:4002\r\n$/);
    await match(client, `SSUBSCRIBE ${channels.slice(4_000).join(' ')}`, /:6002\r\n$/);
    await ask(client, 'SSUBSCRIBE a,SSUBSCRIBE b', `${joined('a', 6_003)},${joined('b', 6_004)}`);
    await match(client, 'SUNSUBSCRIBE', /:0\r\n$/);
  },
};

test('one connection subscribes to the shard channels of all shards', (t) => runCases(t, CASES));

test('a subscriber gets each message once and in order, while its channels move to new shards', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const gateway = await RealGateway.start(cluster.shard(0).cluster, { t });
  const [subscriber, publisher] = [0, 1].map(
    () => new Redis({ port: gateway.port, retryStrategy: () => null }),
  ) as [Redis, Redis];
  t.after(() => [subscriber, publisher].forEach((client) => client.disconnect()));
  const heard = new Map(Array.from({ length: 40 }, (_, room) => [`room${room}`, [] as number[]]));
  subscriber.on('smessage', (channel: string, text: string) => heard.get(channel)?.push(Number(text)));
  assert.equal(await subscriber.ssubscribe(...heard.keys()), heard.size);

  let rounds = 0;
  const stop = new AbortController();
  const publishing = (async () => {
    for (; !stop.signal.aborted; rounds += 1)
      for (const channel of heard.keys()) await publisher.spublish(channel, String(rounds));
  })();
  const cancelled = await cluster.beginSplit();
  await cancelled.runThrough('give');
  await cancelled.cancel();
  await cluster.growTo(4);
  const roundsAtEnd = rounds;
  await eventually(
    () => 'a round is published after the splits',
    () => rounds > roundsAtEnd + 1,
  );
  stop.abort();
  await publishing;

  await eventually(
    () => `all messages arrive (the subscriber is ${subscriber.status})`,
    () => heard.values().every(({ length }) => length >= rounds),
  );
  for (const messages of heard.values())
    assert.deepEqual(
      messages,
      Array.from({ length: rounds }, (_, round) => round),
    );
  assert.equal(await subscriber.sunsubscribe('room0'), heard.size - 1);
});

test('subscribers of many channels miss nothing in a split, or when the replicas of all shards restart', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1, replicas: 3 });
  const { port } = await RealGateway.start(cluster.shard(0).cluster, { t });
  const subscribers = [
    await LargeSubscriber.start(t, port, 'shard', 20_000),
    await LargeSubscriber.start(t, port, 'channel', 20_000),
  ];
  const work = (): Promise<unknown> => Promise.all(subscribers.map((subscriber) => subscriber.works()));
  await work();
  await cluster.growTo(2);
  await work();
  for (const { cluster: group } of [cluster.shard(0), cluster.shard(1)]) {
    for (const index of group.indexes) {
      await group.kill(index);
      await work();
      group.restart(index);
      await group.allReady();
    }
  }
  await work();
  for (const subscriber of subscribers) await subscriber.finish();
});

test('idle subscribers outlast a quick split, and others end their channels in the middle of it', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const { port } = await RealGateway.start(cluster.shard(0).cluster, { t });
  const open = (): Promise<RawClient> => RawClient.open(port);
  // The source needs several time slices to send so many their last positions.
  const idle = await Promise.all(Array.from({ length: 200 }, open));
  const [leaving, resetting, publisher] = await Promise.all([open(), open(), open()]);
  t.after(() => [...idle, leaving, resetting, publisher].forEach((client) => client.close()));
  for (const client of [...idle, leaving, resetting])
    await ask(client, 'SSUBSCRIBE b a', `${joined('b', 1)},${joined('a', 2)}`);
  const split = await cluster.beginSplit();
  await split.runThrough('give');
  leaving.send(lines('SUNSUBSCRIBE'));
  resetting.send(lines('RESET'));
  await split.finish();
  await ask(leaving, '', `${left('b', 1)},${left('a', 0)}`);
  await ask(resetting, '', '+RESET');
  await match(publisher, 'SPUBLISH a x', /^:\d+\r\n$/);
  for (const client of idle) await ask(client, '', message('a'));
  for (const client of [leaving, resetting]) await ask(client, 'GET a', '$-1');
});
