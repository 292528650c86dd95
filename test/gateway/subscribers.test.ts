/** A subscriber behind a gateway either misses nothing when its replica fails, or is disconnected. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { LossyLinks } from './testing/lossy-links.ts';
import { ask, subscribe } from './testing/subscriber.ts';

const ROUNDS = THOROUGH ? 3 : 1;
const PUBLISH_INTERVAL_MS = 5;

/** Publishes numbered messages until it is stopped or its connection breaks. */
class Publisher {
  readonly sent: string[] = [];
  readonly acknowledged: string[] = [];
  readonly #running: Promise<void>;
  #isStopped = false;

  constructor(name: string, port: number, command = ['PUBLISH', 'news']) {
    this.#running = this.#run(name, port, command);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(name: string, port: number, command: readonly string[]): Promise<void> {
    const connection = await RespConnection.open(port);
    while (!this.#isStopped && !connection.isClosed) {
      const payload = `${name}:${this.sent.length}`;
      this.sent.push(payload);
      if ((await connection.ask(...command, payload))?.startsWith(':') === true)
        this.acknowledged.push(payload);
      await pause(PUBLISH_INTERVAL_MS);
    }
    connection.close();
  }
}

test('subscribers receive every message once and in order while leaders are killed, paused and stopped', async (t) => {
  const cluster = await RealCluster.start(t);
  const { port } = await RealGateway.start(cluster, { t });
  const plain = await subscribe(t, port, 'SUBSCRIBE news');
  const twice = await subscribe(t, port, 'HELLO 3', 'SUBSCRIBE news', 'PSUBSCRIBE n*');
  const inTransaction = await subscribe(t, port, 'MULTI', 'INCR count', 'SUBSCRIBE news', 'EXEC');
  const idle = await subscribe(t, port, 'SUBSCRIBE news', 'SSUBSCRIBE quiet', 'UNSUBSCRIBE news');
  const reset = await subscribe(t, port, 'SUBSCRIBE news', 'RESET');
  const script = ['EVAL', "return redis.call('PUBLISH', 'news', ARGV[1])", '0'];
  const behindGateway = [new Publisher('gateway', port), new Publisher('script', port, script)];
  const publishers = [...behindGateway];
  const messagesFlow = async (): Promise<void> => {
    const count = plain.heard.length + 100;
    await eventually('messages arrive', () => plain.isClosed || plain.heard.length > count);
    assert(!plain.isClosed, 'the subscriber was disconnected');
  };

  for (let round = 0; round < ROUNDS; round += 1) {
    for (const signal of ['SIGKILL', 'SIGSTOP', 'SIGTERM'] as const) {
      const leader = await cluster.leader();
      const direct = cluster.addresses.map(
        ({ redisPort }) => new Publisher(`${round}-${signal}-${redisPort}`, redisPort),
      );
      publishers.push(...direct);
      await messagesFlow();
      cluster.signal(leader, signal);
      await messagesFlow();
      if (signal === 'SIGSTOP') cluster.signal(leader, 'SIGCONT');
      await Promise.all(direct.map((publisher) => publisher.stop()));
      if (signal !== 'SIGSTOP') {
        await cluster.ended(leader);
        cluster.restart(leader);
      }
      await cluster.allReady();
    }
  }
  await Promise.all(behindGateway.map((publisher) => publisher.stop()));
  await ask(port, 'PUBLISH', 'news', 'last');
  await ask(port, 'SPUBLISH', 'quiet', 'last');
  for (const [name, { heard }] of Object.entries({ plain, twice, inTransaction, idle }))
    await eventually(`${name} has the last message`, () => heard.at(-1) === 'last');

  const heard = new Set(plain.heard);
  for (const { sent, acknowledged } of publishers) {
    const own = new Set(sent);
    assert.deepEqual(
      acknowledged.filter((payload) => !heard.has(payload)),
      [],
      'SubscriberMissesNothing',
    );
    assert.deepEqual(
      plain.heard.filter((payload) => own.has(payload)),
      sent.filter((payload) => heard.has(payload)),
      'MessagesAtMostOnce, MessagesInOneOrder',
    );
  }
  for (const { sent, acknowledged } of behindGateway) assert.deepEqual(acknowledged, sent);
  assert.deepEqual(
    twice.heard,
    plain.heard.flatMap((payload) => [payload, payload]),
  );
  assert.deepEqual(inTransaction.heard, plain.heard);
  assert.deepEqual(idle.heard, ['last']);
  assert.deepEqual(reset, { heard: [], isClosed: false });
  t.diagnostic(`${heard.size} messages`);
  await cluster.assertSameState();
});

test('a subscriber that may have missed messages, or has lost its permission, is disconnected', async (t) => {
  const cluster = await RealCluster.start(t, 3, { memoryLimit: '256MiB' });
  const gateway = await RealGateway.start(cluster, { t });
  const { port } = gateway;
  /** The gateway is paused, so that the command runs while the subscribers are at no replica. */
  const failOver = async (...command: string[]): Promise<void> => {
    const old = await cluster.leader();
    process.kill(gateway.pid, 'SIGSTOP');
    await cluster.kill(old);
    await ask(cluster.address(await cluster.leader()).redisPort, ...command);
    process.kill(gateway.pid, 'SIGCONT');
    cluster.restart(old);
    await cluster.allReady();
  };
  await ask(port, 'ACL', 'SETUSER', 'reader', 'on', '>secret', '+@all', '&news');
  const plain = await subscribe(t, port, 'SUBSCRIBE news');
  const invalidations = await subscribe(t, port, 'SUBSCRIBE __redis__:invalidate');
  const restricted = await subscribe(t, port, 'AUTH reader secret', 'SUBSCRIBE news');

  await failOver('ACL', 'SETUSER', 'reader', 'resetchannels');
  await ask(port, 'PUBLISH', 'news', 'first');
  await eventually('two subscribers are disconnected', () => invalidations.isClosed && restricted.isClosed);
  await eventually('the third continues', () => plain.heard.length === 1);
  assert.deepEqual(restricted.heard, []);

  const late = await subscribe(t, port, 'SUBSCRIBE other');
  await failOver(
    'EVAL',
    "for i = 1, 12 do redis.call('PUBLISH', 'other', ('x'):rep(2^20)) end return 0",
    '0',
  );
  await eventually('SubscriberMissesNothing: the history was too short', () => late.isClosed);
  assert.deepEqual(late.heard, []);
});

test('subscriptions whose replies are lost, and publishers with their own users', async (t) => {
  const cluster = await RealCluster.start(t);
  const links = await LossyLinks.start(
    t,
    cluster.addresses.map(({ redisPort }) => redisPort),
  );
  const { port } = await RealGateway.start(links.ports, { t });
  const direct = await RespConnection.open(cluster.address(0).redisPort);
  t.after(() => direct.close());
  const listener = await subscribe(t, port, 'SUBSCRIBE news', 'SSUBSCRIBE shard');
  /** The write opens the session. */
  const open = async (): Promise<RespConnection> => {
    const client = await RespConnection.open(port);
    t.after(() => client.close());
    await client.ask('DEL', 'key');
    return client;
  };

  await t.test('a repeated SUBSCRIBE gets the messages since its first attempt, in their order', async () => {
    for (const older of [[], ['old']]) {
      const client = await open();
      const heard: string[] = [];
      await client.ask('HELLO', '3');
      client.takesPush = (raw) => heard.push(raw.match(/^\w+/gm)?.join(' ') ?? '') > 0;
      for (const channel of older) void client.ask('SUBSCRIBE', channel);
      await eventually('the older subscription has begun', () => heard.length === older.length);
      await direct.ask('PUBLISH', 'done', 'too-early');
      links.editState = (state) => {
        if (state.includes('"choices":[[')) links.loseOutput();
        return state;
      };
      void client.ask('SUBSCRIBE', 'done');
      await links.hasLost('subscribe');
      await direct.pipeline(['done', 'old', 'done'].map((channel, at) => ['PUBLISH', channel, String(at)]));
      links.editState = (state) => state;
      links.cut();
      await eventually(
        () => `the messages arrive: ${heard.join()}`,
        () => heard.includes('message done 2'),
      );
      assert.deepEqual(
        heard.slice(older.length),
        ['subscribe done', 'message done 0', ...older.map(() => 'message old 1'), 'message done 2'],
        'SubscriberMissesNothing',
      );
      client.close();
    }
  });

  await t.test('a transaction does not subscribe later than it has written', async () => {
    const client = await open();
    await client.pipeline([['MULTI'], ['SUBSCRIBE', 'done'], ['LPUSH', 'jobs', 'job']]);
    links.loseOutput();
    const reply = client.ask('EXEC');
    await links.hasLost('subscribe');
    links.cut();
    assert.equal(await reply, undefined, 'SubscriberMissesNothing');
    assert.equal(await direct.ask('LLEN', 'jobs'), ':1\r\n');
  });

  await t.test('a direct publisher keeps its permissions while the default user is restricted', async () => {
    await direct.ask('ACL', 'SETUSER', 'app', 'on', '>secret', '+@all', '&news', '&shard');
    await direct.ask('ACL', 'SETUSER', 'default', '-flushall');
    assert.equal(await direct.ask('AUTH', 'app', 'secret'), '+OK\r\n');
    assert.match((await direct.ask('PUBLISH', 'news', 'one')) ?? '', /^:/);
    assert.match((await direct.ask('SPUBLISH', 'shard', 'two')) ?? '', /^:/);
    assert.match((await direct.ask('PUBLISH', 'other', 'three')) ?? '', /^-NOPERM/);
    await eventually('both messages arrive', () => listener.heard.join() === 'one,two');
  });
});
