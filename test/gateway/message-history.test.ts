/** The history of a small replica covers what a busy application publishes while its subscribers move. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { ask, subscribe } from './testing/subscriber.ts';

/** Three seconds of 3,000 messages per second. */
const MESSAGES = 9_000;
const MESSAGE_BYTES = 1_000;

test('at 512Mi, a subscriber continues after 9 MB of messages, and after large ones for others', async (t) => {
  const cluster = await RealCluster.start(t, 3, { memoryLimit: '512MiB' });
  const gateway = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
  /** The gateway is paused, so that the commands run while the subscribers are at no replica. */
  const failOver = async (commands: readonly string[][]): Promise<void> => {
    const old = await cluster.leader();
    process.kill(gateway.pid, 'SIGSTOP');
    await cluster.kill(old);
    const publisher = await RespConnection.open(cluster.address(await cluster.leader()).redisPort);
    for (const reply of await publisher.pipeline(commands)) assert.match(reply ?? '', /^:/);
    publisher.close();
    process.kill(gateway.pid, 'SIGCONT');
    cluster.restart(old);
    await cluster.allReady();
  };

  await t.test('many messages', async (subtest) => {
    const busy = await subscribe(subtest, gateway.port, 'PSUBSCRIBE socket.io#/#*');
    const sent = Array.from({ length: MESSAGES }, (_, number) => String(number).padEnd(MESSAGE_BYTES));
    await failOver(sent.map((payload) => ['PUBLISH', 'socket.io#/#', payload]));
    await eventually('all messages arrive', () => busy.isClosed || busy.heard.length >= MESSAGES);
    assert(!busy.isClosed, 'the subscriber was disconnected');
    assert.deepEqual(busy.heard, sent, 'SubscriberMissesNothing');
  });

  await t.test('messages of the largest size', async (subtest) => {
    // The history of the restarted replica begins with the next slot.
    await ask(gateway.port, 'SET', 'key', 'value');
    const large = 'x'.repeat(8 * 2 ** 20);
    const unrelated = await subscribe(subtest, gateway.port, 'SUBSCRIBE news');
    const concerned = await subscribe(subtest, gateway.port, 'SUBSCRIBE large');
    await failOver([
      ['PUBLISH', 'news', 'before'],
      ['PUBLISH', 'large', large],
      ['PUBLISH', 'large', large],
      ['PUBLISH', 'news', 'after'],
    ]);
    await eventually('both messages arrive', () => unrelated.isClosed || unrelated.heard.length === 2);
    assert.deepEqual(unrelated, { heard: ['before', 'after'], isClosed: false });
    await eventually('SubscriberMissesNothing', () => concerned.isClosed);
    assert.deepEqual(concerned.heard, []);
  });
});
