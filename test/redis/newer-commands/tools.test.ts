/** What administration tools send: `CONFIG SET timeout`, `CLIENT PAUSE`, and the commands about saving. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { StoreReplica } from '../../../node/src/replica/testing/store-replica.ts';
import { runServer } from '../../../node/src/servers/resp/testing/running-server.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { connectTo } from '../../testing/redis-contents.ts';
import type { RawReply } from '../../testing/resp-connection.ts';
import { compareWith, needs, requestsIn, startReference } from './testing/comparison.ts';

/** Returns the replies that three clients get during and after a pause of writes. */
async function pauseWrites(t: TestContext, port: number): Promise<RawReply[]> {
  const [admin, writer, script] = [
    await connectTo(t, port),
    await connectTo(t, port),
    await connectTo(t, port),
  ];
  const replies = [await admin.ask('CLIENT', 'PAUSE', '600000', 'WRITE')];
  const held = [writer.ask('SET', 'a', '1'), writer.ask('GET', 'a'), script.ask('EVAL', 'return 1', '0')];
  await eventually('two clients are held', async () =>
    (await admin.ask('INFO', 'clients'))?.includes('blocked_clients:2'),
  );
  const during = requestsIn('GET a; MULTI; EXISTS a; EXEC; PING; CLIENT UNPAUSE');
  replies.push(...(await admin.pipeline(during.map((line) => line.split(' ')))));
  return [...replies, ...(await Promise.all(held))];
}

/** Returns whether a blocked client, a subscriber and an idle client are closed after the timeout. */
async function timeOut(t: TestContext, port: number): Promise<boolean[]> {
  const [blocked, subscriber] = [await connectTo(t, port), await connectTo(t, port)];
  await blocked.ask('PING');
  const popped = blocked.ask('BLPOP', 'queue', '0');
  await subscriber.ask('SUBSCRIBE', 'news');
  const idle = await connectTo(t, port);
  await idle.ask('CONFIG', 'SET', 'timeout', '1');
  await eventually('the idle client is closed', () => idle.isClosed);
  await (
    await connectTo(t, port)
  ).pipeline([
    ['CONFIG', 'SET', 'timeout', '0'],
    ['RPUSH', 'queue', 'job'],
  ]);
  return [await popped, await subscriber.ask('PING'), await idle.ask('PING')].map(
    (reply) => reply === undefined,
  );
}

for (const reference of ['Redis 8', 'Valkey'] as const) {
  compareWith(
    reference,
    'the arguments of CONFIG SET timeout',
    requestsIn('300; -1; x; 1.5; 2147483647; 2147483648; 0').flatMap((seconds) => [
      `CONFIG SET timeout ${seconds}`,
      'CONFIG GET timeout',
    ]),
  );
  compareWith(
    reference,
    'the arguments of CLIENT PAUSE, REPLICAOF and SAVE',
    requestsIn(`CLIENT PAUSE 0; CLIENT PAUSE 0 write; CLIENT PAUSE 1 ALL; CLIENT PAUSE; CLIENT PAUSE -1
      CLIENT PAUSE x; CLIENT PAUSE 0 READ; CLIENT PAUSE 9223372036854775807; CLIENT UNPAUSE; CLIENT UNPAUSE now
      REPLICAOF NO ONE; slaveof no one; REPLICAOF NO; SAVE; SAVE now; LASTSAVE now`),
  );

  test(`as in ${reference}: a pause holds writes until it is ended`, needs(reference), async (t) => {
    const ports = [(await runServer(t, new StoreReplica())).port, await startReference(t, reference)];
    const [ours, theirs] = await Promise.all(ports.map((port) => pauseWrites(t, port)));
    assert.deepEqual(ours, theirs);
  });
}

test('as in Redis 8: a timeout closes only idle clients', needs('Redis 8'), async (t) => {
  const ports = [(await RealCluster.start(t, 1)).address(0).redisPort, await startReference(t, 'Redis 8')];
  const [ours, theirs] = await Promise.all(ports.map((port) => timeOut(t, port)));
  assert.deepEqual(ours, theirs);
});
