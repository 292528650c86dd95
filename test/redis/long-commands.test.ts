/** Runs commands that execute in steps on real replicas, and compares them with a real Redis. */
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { test } from 'node:test';
import {
  FILLING,
  LONG_WRITES,
  ORDERED_READS,
  UNORDERED_READS,
} from '../../node/src/kv/testing/long-commands.ts';
import { REDIS, startRedis } from '../../node/src/servers/resp/testing/redis-server.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { type RawReply, RespConnection } from '../testing/resp-connection.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';

const READS = [...ORDERED_READS, ...UNORDERED_READS];
const skip = existsSync(REDIS) ? false : `${REDIS} is not installed`;

function comparable(line: string, reply: RawReply): RawReply {
  const isUnordered = UNORDERED_READS.includes(line) || line.startsWith('SMEMBERS');
  return isUnordered ? reply?.split('\r\n').toSorted().join() : reply;
}

test('long commands', { skip }, async (t) => {
  const cluster = await RealCluster.start(t);
  const follower = ((await cluster.leader()) + 1) % 3;
  const { redisPort, adminPort } = cluster.address(follower);
  const ours = await RespConnection.open(redisPort);
  const both = [ours, await RespConnection.open(await startRedis(t))];
  t.after(() => both.forEach((connection) => connection.close()));
  const assertSame = async (...lines: string[]): Promise<void> => {
    const [actual = [], expected = []] = await Promise.all(
      both.map((connection) => connection.pipeline(lines.map((line) => line.split(' ')))),
    );
    for (const [index, line] of lines.entries()) {
      assert.ok(
        comparable(line, actual[index]) === comparable(line, expected[index]),
        `${line}: ${actual[index]?.slice(0, 200)}`,
      );
    }
  };
  await eventually('no write of the filling is late', async () => {
    const replies = await Promise.all(
      both.map((connection) => connection.pipeline([['FLUSHALL'], ...FILLING])),
    );
    return replies.flat().some((reply) => /^-(?:CLUSTERDOWN|UNKNOWNOUTCOME)/.test(reply ?? ''))
      ? undefined
      : true;
  });

  await t.test('answer as Redis does, in both protocol versions, also as stale reads', async () => {
    await assertSame(...READS);
    await Promise.all(both.map((connection) => connection.ask('HELLO', '3')));
    await ours.ask('READONLY');
    await assertSame(...READS);
    await ours.ask('READWRITE');
  });

  await t.test('keep their place between the writes of a pipeline and of a transaction', async () => {
    await assertSame('LPUSH list 1', 'LRANGE list 0 -1', 'RPUSH list 2', 'LRANGE list 0 -1', 'LLEN list');
    await assertSame('MULTI', 'ZUNIONSTORE to 2 zset set', 'ZRANGE to 0 -1 WITHSCORES', 'EXEC');
  });

  await t.test('get an error in the place of a reply that would take too much work', async () => {
    await ours.ask('SADD', 'long', 'x'.repeat(100_000));
    assert.match((await ours.ask('SRANDMEMBER', 'long', '-100000000')) ?? '', /^-ERR .* work-budget/);
    await assertSame('PING');
  });

  await t.test(
    'leave the same state everywhere, with snapshots and backups meanwhile, and after a restart',
    async () => {
      const writing = new AbortController();
      const save = async (method: string, route: string): Promise<void> => {
        while (!writing.signal.aborted) {
          const response = await fetch(`http://127.0.0.1:${adminPort}/v1/${route}`, {
            method,
            headers: cluster.adminHeaders,
          });
          await response.arrayBuffer();
          assert.equal(response.status, 200);
        }
      };
      const write = async (): Promise<void> => {
        for (const [line, check] of LONG_WRITES) await assertSame('INCR count', line, 'INCR count', check);
        writing.abort();
      };
      await Promise.all([write(), save('POST', 'snapshot'), save('GET', 'backup')]);
      await cluster.assertSameState();
      await cluster.kill(...cluster.indexes);
      for (const index of cluster.indexes) cluster.restart(index);
      await cluster.allReady();
      await cluster.assertSameState();
    },
  );
});
