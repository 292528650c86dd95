/** Writes whose replies are too long for the cluster to keep. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { askOnce, RespConnection } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { LossyLinks } from './testing/lossy-links.ts';

/** With this limit, the cluster keeps replies of up to 10.7 MiB. */
const SMALL = { memoryLimit: '256MiB' };
const JOB = 'j'.repeat(12_000_000);
const BULK = `$${JOB.length}\r\n${JOB}\r\n`;
const TAKE = "local job = redis.call('LPOP', KEYS[1]) redis.call('INCR', 'taken') return job";

function brief(replies: readonly (string | undefined)[]): (string | undefined)[] {
  return replies.map((reply) => reply?.replace(BULK, 'JOB').slice(0, 200));
}

test('a gateway runs them once and in order', async (t) => {
  const cluster = await RealCluster.start(t, 3, SMALL);
  const gateway = await RealGateway.start(cluster, { t });
  const [client, worker] = [await RespConnection.open(gateway.port), await RespConnection.open(gateway.port)];
  t.after(() => [client, worker].forEach((each) => each.close()));

  for (const [requests, replies] of [
    [[['LPOP', 'q']], ['JOB']],
    [[['BLPOP', 'q', '1']], ['*2\r\n$1\r\nq\r\nJOB']],
    [[['EVAL', TAKE, '1', 'q']], ['JOB']],
    [
      [['MULTI'], ['LPOP', 'q'], ['EXEC']],
      ['+OK\r\n', '+QUEUED\r\n', '*1\r\nJOB'],
    ],
  ] as const) {
    await client.pipeline([
      ['DEL', 'n'],
      ['RPUSH', 'q', JOB, 'next'],
    ]);
    const all = await client.pipeline([['INCR', 'n'], ...requests, ['INCR', 'n'], ['LPOP', 'q']]);
    assert.deepEqual(brief(all), [':1\r\n', ...replies, ':2\r\n', '$4\r\nnext\r\n']);
  }
  assert.equal(await client.ask('GET', 'taken'), '$1\r\n1\r\n');

  const popped = worker.ask('BRPOP', 'q', '0');
  await poll('the worker waits', async () => /blocked_clients:1/.test(String(await client.ask('INFO'))));
  await client.ask('RPUSH', 'q', JOB);
  assert.deepEqual(brief([await popped]), ['*2\r\n$1\r\nq\r\nJOB']);
  await cluster.assertSameState();

  await cluster.kill(await cluster.leader());
  assert.equal(await worker.ask('LLEN', 'q'), ':0\r\n');
});

test('a pipeline that uses several shards at once gets such a reply in its place', async (t) => {
  const cluster = await ShardedCluster.start(t, SMALL);
  const gateway = await RealGateway.start([cluster.address(0).redisPort], { t });
  await gateway.reaches(2, 'replicas', 'serving');
  const client = await RespConnection.open(gateway.port);
  t.after(() => client.close());
  await client.ask('CONFIG', 'SET', 'pipeline-order', 'slot');
  // The hash slots of a and b belong to different shards.
  for (const tag of ['{a}', '{b}']) await client.ask('RPUSH', `${tag}q`, JOB, 'next');
  const pops = [
    ['LPOP', '{a}q'],
    ['LPOP', '{b}q'],
  ];
  const all = await client.pipeline([['INCR', 'a'], ['INCR', 'b'], ...pops, ['INCR', 'a'], ...pops]);
  assert.deepEqual(brief(all), [
    ':1\r\n',
    ':1\r\n',
    'JOB',
    'JOB',
    ':2\r\n',
    '$4\r\nnext\r\n',
    '$4\r\nnext\r\n',
  ]);
});

test('a planned restart loses no such reply', async (t) => {
  const cluster = await RealCluster.start(t, 3, SMALL);
  const gateway = await RealGateway.start(cluster, { t, args: FOLLOW_LEADER });
  const client = await RespConnection.open(gateway.port);
  t.after(() => client.close());
  await client.pipeline([['RPUSH', 'q', JOB]]);
  const leader = await cluster.leader();
  const rotate = "return redis.call('LINDEX', KEYS[1], redis.call('INCR', 'taken') * 0)";
  let taken = 0;
  const take = async (): Promise<void> => {
    assert.deepEqual(brief([await client.ask('EVAL', rotate, '1', 'q')]), ['JOB']);
    taken += 1;
  };
  await take();
  cluster.signal(leader, 'SIGTERM');
  while (cluster.isRunning(leader)) await take();
  await take();
  assert.equal(await client.ask('INCRBY', 'taken', '0'), `:${taken}\r\n`);
});

test('the connection closes if the replica fails during the reply, and the write has run once', async (t) => {
  const cluster = await RealCluster.start(t, 1, SMALL);
  const { redisPort } = cluster.address(0);
  const links = await LossyLinks.start(t, [redisPort]);
  const gateway = await RealGateway.start(links.ports, { t });
  const client = await RespConnection.open(gateway.port);
  await client.pipeline([['RPUSH', 'q', JOB, 'next']]);
  links.framesUntilCut = 20;
  assert.equal(await client.ask('EVAL', TAKE, '1', 'q'), undefined);
  assert.match(await askOnce(gateway.port, 'EVAL', TAKE, '1', 'q'), /^-UNKNOWNOUTCOME/);
  assert.equal(await askOnce(redisPort, 'GET', 'taken'), '$1\r\n1\r\n');
});
