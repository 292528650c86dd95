/** Clients time out and close their connections while there is no quorum. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const LARGE = 'v'.repeat(500_000);
const INPUTS = [
  'BRPOP jobs 1\r\n',
  'INCR n\r\n',
  'MULTI\r\nINCR n\r\nEXEC\r\n',
  `*3\r\n$5\r\nRPUSH\r\n$4\r\njobs\r\n$${LARGE.length}\r\n${LARGE}\r\n`,
];

test('what a client has given up without a quorum is refused, and never runs', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t });
  const observer = await RespConnection.open(gateway.port);
  await observer.ask('RPUSH', 'jobs', 'a', 'b', 'c');
  const pooled = INPUTS.map(() => connect(gateway.port, '127.0.0.1'));
  for (const socket of pooled) {
    socket.write('INCR before\r\n');
    await once(socket, 'data');
    socket.pause();
  }

  const leader = await cluster.leader();
  const followers = cluster.indexes.filter((index) => index !== leader);
  for (const index of followers) cluster.signal(index, 'SIGSTOP');
  await gateway.reaches(0, 'available');
  const fresh = INPUTS.map(() => connect(gateway.port, '127.0.0.1'));
  for (const sockets of [pooled, fresh]) {
    const replies = await Promise.all(
      sockets.map((socket, index) => text(socket.end(INPUTS[index] as string))),
    );
    assert.deepEqual(
      replies.map((reply) => reply.replaceAll(/-CLUSTERDOWN .*was not executed.*\r\n/g, '-')),
      ['-', '-', '---', '-'],
    );
  }

  for (const index of followers) cluster.signal(index, 'SIGCONT');
  assert.equal(await observer.ask('INCR', 'n'), ':1\r\n');
  assert.equal(await observer.ask('LLEN', 'jobs'), ':3\r\n');
});
