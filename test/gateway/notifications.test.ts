/** Keyspace notifications reach a subscriber behind a gateway like any other message. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { ask, subscribe, type Subscriber } from './testing/subscriber.ts';

const WRITE_INTERVAL_MS = 5;
const DELETED = '__keyevent@0__:del';

test('too many notifications of one script disconnect only those who could have received them', async (t) => {
  const cluster = await RealCluster.start(t, 3, SMALL_REPLICAS);
  const { port } = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
  const { redisPort } = cluster.address(await cluster.leader());
  await ask(port, 'CONFIG', 'SET', 'notify-keyspace-events', 'Egx');
  const listeners: Subscriber[] = [];
  const others: Subscriber[] = [];
  for (const each of [port, redisPort]) {
    listeners.push(await subscribe(t, each, `SUBSCRIBE ${DELETED}`));
    listeners.push(await subscribe(t, each, 'PSUBSCRIBE __key*'));
    others.push(await subscribe(t, each, 'SUBSCRIBE news'));
    others.push(await subscribe(t, each, 'PSUBSCRIBE n*', 'SSUBSCRIBE quiet'));
  }
  others.push(await subscribe(t, redisPort, 'SUBSCRIBE news', 'SUBSCRIBE __redis__:invalidate'));
  const script = `local value = ('x'):rep(10000)
    for i = 1, 2000 do redis.call('SET', 'key', value) end
    redis.call('DEL', 'key')
    return redis.call('PUBLISH', 'news', 'within')`;
  await ask(port, 'EVAL', script, '0');
  await eventually('the listeners are disconnected', () => listeners.every(({ isClosed }) => isClosed));
  await ask(port, 'PUBLISH', 'news', 'after');
  for (const other of others) {
    await eventually('both messages arrive', () => other.isClosed || other.heard.length === 2);
    assert.deepEqual(other, { heard: ['within', 'after'], isClosed: false });
  }
});

test('subscribers receive every notification once while leaders are killed, paused and stopped', async (t) => {
  const cluster = await RealCluster.start(t);
  const { port } = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
  await ask(port, 'CONFIG', 'SET', 'notify-keyspace-events', 'Egx');
  // These are the subscriptions of Spring Session.
  const spring = await subscribe(
    t,
    port,
    `SUBSCRIBE ${DELETED}`,
    'SUBSCRIBE __keyevent@0__:expired',
    'PSUBSCRIBE created:*',
  );
  const everything = await subscribe(t, port, 'PSUBSCRIBE *');
  const writer = await RespConnection.open(port);
  t.after(() => writer.close());
  const ordered: string[] = [];
  const expiring: string[] = [];
  const writeSessions = async (): Promise<void> => {
    for (let left = 30; left > 0; left -= 1) {
      const number = expiring.length;
      const replies = await writer.pipeline([
        ['SET', `deleted${number}`, '1'],
        ['DEL', `deleted${number}`],
        ['PUBLISH', 'created:session', `created${number}`],
        ['SET', `expiring${number}`, '1', 'PX', '50'],
      ]);
      for (const reply of replies) assert.match(reply ?? '', /^[+:]/);
      ordered.push(`deleted${number}`, `created${number}`);
      expiring.push(`expiring${number}`);
      await pause(WRITE_INTERVAL_MS);
    }
  };

  for (const signal of ['SIGKILL', 'SIGSTOP', 'SIGTERM'] as const) {
    const leader = await cluster.leader();
    await writeSessions();
    const writing = writeSessions();
    cluster.signal(leader, signal);
    await writing;
    await writeSessions();
    if (signal === 'SIGSTOP') cluster.signal(leader, 'SIGCONT');
    else {
      await cluster.ended(leader);
      cluster.restart(leader);
    }
    await cluster.allReady();
    assert(!spring.isClosed && !everything.isClosed, `${signal} has disconnected a subscriber`);
  }
  // The second subscriber also gets the event `expire`.
  for (const [{ heard }, copies] of [
    [spring, 1],
    [everything, 2],
  ] as const) {
    await eventually('all keys expire', () => heard.length >= ordered.length + copies * expiring.length);
    const { expired = [], others } = Object.groupBy(heard, (text) =>
      text.startsWith('expiring') ? 'expired' : 'others',
    );
    assert.deepEqual(others, ordered, 'SubscriberMissesNothing');
    assert.deepEqual(
      expired.toSorted(),
      expiring.flatMap((key) => Array<string>(copies).fill(key)).toSorted(),
    );
  }
});
