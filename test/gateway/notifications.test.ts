/** Keyspace notifications reach a subscriber behind a gateway like any other message. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { ask, subscribe, type Subscriber } from './testing/subscriber.ts';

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
