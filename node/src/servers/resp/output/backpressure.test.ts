import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { CLIENT_SLICE_MS } from '../../../flow/limits.ts';
import { OK } from '../../../../lib/redis/reply.ts';
import { waitingSinceMs } from '../../../replica/replica-api.ts';
import { Backpressure } from './backpressure.ts';
import { QUEUED_COMMAND_BYTES, RESUMED_MS_MAX } from '../limits.ts';
import { OutputBuffer } from './output-buffer.ts';
import { ReplyQueue } from './reply-queue.ts';
import { SocketTransport } from '../connection/socket-transport.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

test('requests read as soon as a full replica has room count as waiting since it was full, each time', async (t) => {
  const replica = new StoreReplica();
  const server = await runServer(t, replica);
  let calls = 0;
  const connection = { work: () => void (calls += 1), write: () => undefined, disconnect: () => undefined };
  const replies = new ReplyQueue();
  const output = new OutputBuffer(new SocketTransport(new Socket()), replies, server, connection);
  const backpressure = new Backpressure(connection, server, replies, output);
  let nowMs = 1_000;
  t.mock.method(performance, 'now', () => nowMs);
  assert.ok(backpressure.isAdmitted('write'));
  assert.equal(backpressure.waitingSinceMs, Number.POSITIVE_INFINITY);
  nowMs = 2_000;
  for (let times = 1; times <= 2; times += 1) {
    replica.congested = true;
    assert.ok(!backpressure.isAdmitted('write'));
    assert.ok(!backpressure.isAdmitted('write'));
    assert.equal(replica.waiting, 1, 'the replica has to call it once');
    nowMs += 500;
    replica.relieve();
    await new Promise(setImmediate);
    assert.equal(calls, times);
    assert.ok(backpressure.isAdmitted('write'));
    assert.equal(backpressure.waitingSinceMs, 2_000);
  }
  nowMs += RESUMED_MS_MAX + 1;
  assert.equal(backpressure.waitingSinceMs, Number.POSITIVE_INFINITY, 'later requests have come later');
  replica.congested = true;
  assert.ok(!backpressure.isAdmitted('write'));
  assert.equal(backpressure.waitingSinceMs, nowMs);
  assert.ok(backpressure.waitsForServer);
  replica.relieve();
  await new Promise(setImmediate);
  // The connection takes nothing until its client has read the earlier replies.
  nowMs += 5_000;
  assert.ok(backpressure.isAdmitted('write'));
  assert.equal(backpressure.waitingSinceMs, Number.POSITIVE_INFINITY, 'it has not waited for the replica');
});

test('a request that waited for a full replica is submitted with the time when its wait began', async (t) => {
  const replica = new StoreReplica();
  const sinceMs: number[] = [];
  t.mock.method(replica, 'write', (...[, , sink, token]: Parameters<StoreReplica['write']>) => {
    sinceMs.push(waitingSinceMs(sink, token, performance.now()));
    sink.settle(token, 1);
  });
  const client = await RawClient.open((await runServer(t, replica)).port);
  const fullMs = performance.now();
  const clock = t.mock.method(performance, 'now', () => fullMs);
  replica.congested = true;
  client.send(request('INCR', 'n'));
  while (replica.waiting === 0) await new Promise((resolve) => setImmediate(resolve));
  clock.mock.mockImplementation(() => fullMs + 2 * RESUMED_MS_MAX);
  replica.relieve();
  await client.ask('', ':1\r\n');
  assert.deepEqual(sinceMs, [fullMs]);
});

test('requests that need no peer are answered while others wait for admission', async (t) => {
  const replica = new StoreReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  replica.congested = true;
  await client.ask('ping\r\nreadonly\r\nget a\r\n', '+PONG\r\n+OK\r\n$-1\r\n');
  await client.ask('multi\r\nset a 1\r\nexec\r\n', '+OK\r\n+QUEUED\r\n');
  assert.deepEqual([replica.waiting, replica.writes], [1, 0]);
  replica.relieve();
  await client.expect('*1\r\n+OK\r\n');
});

test('a client that has to let others go first while it queues commands gets all replies', async (t) => {
  const server = await runServer(t, new StoreReplica());
  // Each reading of the clock uses up the time slice.
  let nowMs = performance.now();
  t.mock.method(performance, 'now', () => (nowMs += CLIENT_SLICE_MS));
  const client = await RawClient.open(server.port);
  client.send(`multi\r\n${'set a 1\r\n'.repeat(500)}exec\r\n`);
  await client.expect(`+${OK.text}\r\n${'+QUEUED\r\n'.repeat(500)}*500\r\n${'+OK\r\n'.repeat(500)}`);
});

test('queued commands count with what they hold beside their bytes', async (t) => {
  const server = await runServer(t, new StoreReplica());
  const client = await RawClient.open(server.port);
  client.send(`multi\r\n${'get a\r\n'.repeat(100)}`);
  await client.expect(`+OK\r\n${'+QUEUED\r\n'.repeat(100)}`);
  assert.ok(server.memory.bytes >= 100 * QUEUED_COMMAND_BYTES, `${server.memory.bytes} bytes`);
});
