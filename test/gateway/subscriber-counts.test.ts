/** Socket.IO asks `PUBSUB` how many servers must answer, and misses clients or times out if that is wrong. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { ask, subscribe, type Subscriber } from './testing/subscriber.ts';

const QUERY_INTERVAL_MS = 2;

/** Repeats a query, and keeps the distinct replies. */
class Observer {
  readonly #replies = new Set<string>();
  #answered = 0;

  static async start(t: TestContext, port: number, query: string): Promise<Observer> {
    const observer = new Observer();
    const connection = await RespConnection.open(port);
    t.after(() => connection.close());
    void observer.#repeat(connection, query.split(' '));
    return observer;
  }

  /** Waits for some more replies, and returns all that there have been. */
  async replies(): Promise<string[]> {
    const wanted = this.#answered + 5;
    await eventually('the queries are answered', () => this.#answered >= wanted);
    return [...this.#replies];
  }

  async #repeat(connection: RespConnection, query: readonly string[]): Promise<void> {
    for (let reply = await connection.ask(...query); reply; reply = await connection.ask(...query)) {
      this.#replies.add(String(valueOf(reply)));
      this.#answered += 1;
      await pause(QUERY_INTERVAL_MS);
    }
  }
}

/** Two gateways have a subscriber, a publisher and an observer each. `foo` moves in a split. */
async function observe(t: TestContext, cluster: RealCluster, prefix: '' | 'S') {
  const subscribers: Subscriber[] = [];
  const ports = [];
  for (let index = 0; index < 2; index += 1) {
    const { port } = await RealGateway.start(cluster, { t });
    subscribers.push(await subscribe(t, port, `${prefix}SUBSCRIBE foo`));
    ports.push(port);
  }
  const query = `PUBSUB ${prefix === 'S' ? 'SHARD' : ''}NUMSUB foo`;
  const observers = await Promise.all(ports.map((port) => Observer.start(t, port, query)));
  const publish = `${prefix}PUBLISH foo counted`;
  const publishers = await Promise.all(ports.map((port) => Observer.start(t, port, publish)));
  const [port = 0] = ports;
  return async (event: string): Promise<void> => {
    await ask(port, `${prefix}PUBLISH`, 'foo', event);
    await eventually('the message arrives', () => subscribers.every(({ heard }) => heard.includes(event)));
    for (const observer of observers) assert.deepEqual(await observer.replies(), ['foo,2'], event);
    for (const publisher of publishers) assert.deepEqual(await publisher.replies(), ['2'], event);
  };
}

test('PUBSUB and PUBLISH count each subscriber once while its replica is killed, stopped or paused', async (t) => {
  const cluster = await RealCluster.start(t);
  const assertCountedOnce = await observe(t, cluster, '');
  await assertCountedOnce('start');
  for (const signal of ['SIGKILL', 'SIGTERM', 'SIGSTOP'] as const) {
    const leader = await cluster.leader();
    cluster.signal(leader, signal);
    if (signal !== 'SIGSTOP') await cluster.ended(leader);
    await assertCountedOnce(signal);
    if (signal === 'SIGSTOP') await cluster.kill(leader);
    cluster.restart(leader);
    await cluster.allReady();
  }
});

test('PUBSUB and SPUBLISH count each subscriber once while its shard channel moves', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const assertCountedOnce = await observe(t, cluster.shard(0).cluster, 'S');
  await assertCountedOnce('start');
  await cluster.growTo(2);
  await assertCountedOnce('split');
});
