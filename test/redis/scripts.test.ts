/** Scripts and functions on three real replicas. */
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealOperator } from '../testing/operator.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const LOADED = `redis.call('HSET', 'chance', math.random(1e9), redis.call('TIME')[2] .. tostring({}))
return {redis.call('INCR', 'runs'), redis.sha1hex(cjson.encode(redis.call('HGETALL', 'chance')))}`;
const EVALUATED = "return redis.call('GET', 'runs')";
const LIBRARY = `#!lua name=counting
local calls = 0
redis.register_function('count', function() calls = calls + 1 return calls end)`;

/** Retries after an election, so use this only for requests that are safe to repeat. */
function ask(cluster: RealCluster, index: number, ...words: string[]): Promise<string> {
  return eventually(`replica ${index} answers ${words[0]}`, async () => {
    const connection = await RespConnection.open(cluster.address(index).redisPort);
    const reply = await connection.ask(...words).finally(() => connection.close());
    return /^-(CLUSTERDOWN|UNKNOWNOUTCOME|BUSY)/.test(reply ?? '') ? undefined : reply;
  });
}

test('scripts on a cluster', async (t) => {
  const cluster = await RealCluster.start(t);
  const session = (await ask(cluster, 0, 'PXKV.SESSION', 'OPEN')).split('\r\n')[1] as string;
  let runs = 0;
  const assertKnown = async (indexes: readonly number[]): Promise<void> => {
    runs += 1;
    const replies = new Set<string>();
    for (const index of indexes) {
      replies.add(
        await ask(cluster, index, 'PXKV.ONCE', session, String(runs), 'EVALSHA', hash('sha1', LOADED), '0'),
      );
      assert.equal(
        await ask(cluster, index, 'EVALSHA_RO', hash('sha1', EVALUATED), '0'),
        `$1\r\n${runs}\r\n`,
      );
      assert.equal(await ask(cluster, index, 'FCALL', 'count', '0'), ':1\r\n');
    }
    assert.equal(replies.size, 1);
  };

  await t.test('run alike on all replicas, whichever has loaded them, and once in a session', async () => {
    await ask(cluster, 0, 'SCRIPT', 'LOAD', LOADED);
    await ask(cluster, 1, 'EVAL_RO', EVALUATED, '0');
    await ask(cluster, 2, 'FUNCTION', 'LOAD', 'REPLACE', LIBRARY);
    await assertKnown(cluster.indexes);
  });

  await t.test('serve a blocked client with what they leave, and with nothing that was undone', async () => {
    const popped = ask(cluster, 0, 'BLPOP', 'jobs', '0');
    await eventually(
      'the client waits',
      async () => (await ask(cluster, 0, 'INFO', 'clients')).includes('blocked_clients:1') || undefined,
    );
    assert.equal(await ask(cluster, 0, 'CONFIG', 'SET', 'work-budget', '40000000'), '+OK\r\n');
    const runaway = "redis.call('RPUSH', 'jobs', 'undone') redis.call('DEL', 'runs') while true do end";
    assert.match(await ask(cluster, 1, 'EVAL', runaway, '0'), /ran out of its budget/);
    await ask(cluster, 1, 'EVAL', "redis.call('RPUSH', 'jobs', 'a', 'b') redis.call('LPOP', 'jobs')", '0');
    assert.equal(await popped, '*2\r\n$4\r\njobs\r\n$1\r\nb\r\n');
  });

  await t.test('write log messages', async () => {
    await ask(
      cluster,
      0,
      'EVAL',
      "redis.log(redis.LOG_WARNING, 'jobs left:', 3, '\\226\\130\\172\\226\\128\\174')",
      '0',
    );
    await eventually('the message is written', () =>
      cluster.lines(0).find((line) => line.includes('a script logged: jobs left: 3 €\\u202e')),
    );
  });

  await t.test('survive the death of the leader', async () => {
    const leader = await cluster.leader();
    await cluster.kill(leader);
    await assertKnown(cluster.indexes.filter((index) => index !== leader));
    cluster.restart(leader);
    await cluster.allReady();
  });

  await t.test('survive a restart of all replicas, one from a snapshot and two from their logs', async () => {
    assert.equal((await new RealOperator(cluster).ask(0, 'POST', '/v1/snapshot'))?.status, 200);
    await cluster.kill(...cluster.indexes);
    for (const index of cluster.indexes) cluster.restart(index);
    await cluster.allReady();
    await assertKnown(cluster.indexes);
    await cluster.assertSameState();
  });
});
