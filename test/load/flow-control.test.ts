/** More requests than a replica admits at a time: they wait, and fail only when the cluster has stalled. */
import assert from 'node:assert/strict';
import { Agent, request } from 'node:http';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

async function connections(t: TestContext, port: number, count: number): Promise<RespConnection[]> {
  const clients = await Promise.all(Array.from({ length: count }, () => RespConnection.open(port)));
  t.after(() => {
    for (const client of clients) client.close();
  });
  return clients;
}

test('without a quorum, the requests that wait for admission fail together, and are not executed', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const others = cluster.indexes.filter((index) => index !== leader);
  const [observer, ...writers] = await connections(t, cluster.address(leader).redisPort, 41);
  for (const index of others) cluster.signal(index, 'SIGSTOP');
  // These fill the window thirty times. If each window timed out in turn, the pipelines would take a minute.
  const pipeline = Array.from({ length: 1_000 }, () => ['INCRBY', 'counter', '1']);
  const replies = (await Promise.all(writers.map((writer) => writer.pipeline(pipeline)))).flat();
  const unknown = replies.filter((reply) => reply?.startsWith('-UNKNOWNOUTCOME ')).length;
  const notDone = replies.filter((reply) => reply?.startsWith('-CLUSTERDOWN ')).length;
  assert.equal(unknown + notDone, 40_000);
  assert.ok(notDone > 20_000, `${notDone} requests were not executed`);
  for (const index of others) cluster.signal(index, 'SIGCONT');
  const counter = await eventually('the cluster writes again', async () => {
    const reply = await observer?.ask('INCRBY', 'counter', '0');
    return reply?.startsWith(':') === true ? Number(reply.slice(1)) : undefined;
  });
  assert.ok(counter <= unknown, `${counter} increments, but only ${unknown} may have been executed`);
});

test('a flood of HTTP writes and one of pub/sub messages get no errors', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const { httpPort, redisPort } = cluster.address(0);
  const agent = new Agent({ keepAlive: true, maxSockets: 400 });
  t.after(() => agent.destroy());
  const value = Buffer.alloc(256 * 1024);
  const put = (): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      const options = { agent, host: '127.0.0.1', port: httpPort, method: 'PUT', path: '/v1/kv/key' };
      request(options, (response) => resolve(response.resume().statusCode))
        .on('error', reject)
        .end(value);
    });
  const statuses = await Promise.all(Array.from({ length: 800 }, put));
  assert.deepEqual(
    statuses.filter((status) => status === undefined || status >= 300),
    [],
  );

  const publishers = await connections(t, redisPort, 40);
  const messages = Array.from({ length: 16 }, () => ['PUBLISH', 'channel', 'm'.repeat(256 * 1024)]);
  const replies = await Promise.all(publishers.map((publisher) => publisher.pipeline(messages)));
  assert.deepEqual([...new Set(replies.flat())], [':0\r\n']);
});
