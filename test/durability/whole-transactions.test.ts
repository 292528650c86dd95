/** Transactions that reach a limit, as the clients of a real cluster see them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';

const ABORTED = /^-EXECABORT .*rolled back and has changed nothing/;
const OVER_A_LIMIT = ['BITFIELD', 'bits', 'SET', 'u8', String(2 ** 32 - 1), '1'];
const RUNAWAY = ['EVAL', "redis.call('SET', 'scripted', 1) string.rep('x', 2 ^ 29)", '0'];

test('a transaction that reaches a limit leaves no trace at any replica, also after a restart', async (t) => {
  const cluster = await RealCluster.start(t);
  const leader = await cluster.leader();
  const open = async (index: number) => {
    const connection = await RespConnection.open(cluster.address(index % 3).redisPort);
    t.after(() => connection.close());
    return connection;
  };
  const [client, subscriber] = [await open(leader + 1), await open(leader + 2)];
  await eventually('version 4 is agreed', async () =>
    (await client.ask('DELIFEQ', 'a', 'b')) === ':0\r\n' ? true : undefined,
  );
  await client.pipeline([
    ['ZADD', 'live', '1', 'old'],
    ['CONFIG', 'SET', 'notify-keyspace-events', 'EA'],
  ]);
  const heard: string[] = [];
  await subscriber.pipeline([
    ['HELLO', '3'],
    ['PSUBSCRIBE', '*'],
  ]);
  subscriber.takesPush = (raw) => heard.push(raw) > 0;

  const session = valueOf((await client.ask('PXKV.SESSION', 'OPEN')) ?? '') as string;
  const changes = [
    ['DEL', 'live'],
    ['PUBLISH', 'news', 'replaced'],
    ['ACL', 'SETUSER', 'default', 'off'],
    ['SET', 'new', '1'],
  ];
  for (const [ending, exec] of [
    [OVER_A_LIMIT, ['EXEC']],
    [RUNAWAY, ['EXEC']],
    [OVER_A_LIMIT, ['PXKV.ONCE', session, '1', 'EXEC']],
  ] as const) {
    const replies = await client.pipeline([['MULTI'], ...changes, ending, exec]);
    assert.match(replies.at(-1) ?? '', ABORTED);
  }

  await client.ask('PUBLISH', 'news', 'last');
  await eventually('the last message has arrived', () => heard.find((raw) => raw.includes('last')));
  assert.equal(heard.length, 1);
  await cluster.kill(leader);
  cluster.restart(leader);
  await cluster.allReady();
  await cluster.assertSameState();
  const restarted = await open(leader);
  await restarted.ask('READONLY');
  assert.deepEqual(valueOf((await restarted.ask('KEYS', '*')) ?? ''), ['live']);
});
