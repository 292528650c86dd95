/** Before a member is removed, its clients can be disconnected without an error or a lost job. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually, inTime } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

test('a replica that disconnects its clients answers what it has executed, and keeps running', async (t) => {
  const cluster = await RealCluster.start(t);
  const { redisPort, adminPort } = cluster.address(((await cluster.leader()) + 1) % 3);
  const [worker, writer] = await Promise.all([
    RespConnection.open(redisPort),
    RespConnection.open(redisPort),
  ]);
  const popped = worker.ask('BRPOP', 'jobs', '0');
  let acknowledged = 0;
  const writing = (async () => {
    for (;;) {
      const reply = await writer.ask('INCR', 'count');
      if (reply === undefined) return;
      acknowledged += 1;
      assert.equal(reply, `:${acknowledged}\r\n`);
    }
  })();
  await eventually('the client writes', () => acknowledged > 5);

  const response = await fetch(`http://127.0.0.1:${adminPort}/v1/clients/disconnect`, {
    method: 'POST',
    headers: cluster.adminHeaders,
  });
  assert.deepEqual(await response.json(), { closed: 2 });
  await inTime('the writer is disconnected', writing);
  assert.equal(await inTime('the worker is disconnected', popped), undefined);

  const later = await RespConnection.open(redisPort);
  t.after(() => later.close());
  assert.equal(await later.ask('INCR', 'count'), `:${acknowledged + 1}\r\n`);
  await later.ask('LPUSH', 'jobs', 'job');
  assert.equal(await later.ask('LLEN', 'jobs'), ':1\r\n', 'nothing is popped for a client that has left');
});
