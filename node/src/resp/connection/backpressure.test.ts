import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { OK } from '../../redis/reply.ts';
import { waitingSinceMs } from '../../replica/replica-api.ts';
import { Backpressure } from './backpressure.ts';
import { ClientMemory } from './client-memory.ts';
import { QUEUED_COMMAND_BYTES, QUEUEING_MS_MAX, RESUMED_MS_MAX } from '../limits.ts';
import { OutputBuffer } from '../wire/output-buffer.ts';
import { ReplyQueue } from './reply-queue.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../replica/testing/store-replica.ts';

test('requests read as soon as a full replica has room count as waiting since it was full, each time', async (t) => {
  const replica = new StoreReplica();
  const server = await runServer(t, replica);
  let calls = 0;
  const connection = { work: () => undefined, workLater: () => (calls += 1), cut: () => undefined };
  const replies = new ReplyQueue();
  const output = new OutputBuffer(new Socket(), replies, server, connection);
  const backpressure = new Backpressure(connection, server, replies, output);
  let nowMs = 1_000;
  t.mock.method(performance, 'now', () => nowMs);
  assert.ok(backpressure.mayTake());
  assert.equal(backpressure.waitingSinceMs, Number.POSITIVE_INFINITY);
  nowMs = 2_000;
  for (let times = 1; times <= 2; times += 1) {
    replica.congested = true;
    assert.ok(!backpressure.mayTake());
    assert.ok(!backpressure.mayTake());
    assert.equal(replica.waiting, 1, 'the replica has to call it once');
    nowMs += 500;
    replica.relieve();
    assert.equal(calls, times);
    // A busy replica resumes this connection late.
    nowMs += 2 * RESUMED_MS_MAX;
    assert.ok(backpressure.mayTake());
    assert.equal(backpressure.waitingSinceMs, 2_000);
  }
  nowMs += RESUMED_MS_MAX + 1;
  assert.equal(backpressure.waitingSinceMs, Number.POSITIVE_INFINITY, 'later requests have come later');
  replica.congested = true;
  assert.ok(!backpressure.mayTake());
  assert.equal(backpressure.waitingSinceMs, nowMs);
});

test('a request that waited for a full replica is handed over with the time when its wait began', async (t) => {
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

test('the time for queueing commands ends within one turn of the event loop, and begins again in the next', async () => {
  const { queueing } = new ClientMemory();
  assert.equal(queueing.isOver(), false);
  const endMs = performance.now() + QUEUEING_MS_MAX;
  while (performance.now() <= endMs);
  assert.equal(queueing.isOver(), true);
  await new Promise(setImmediate);
  assert.equal(queueing.isOver(), false);
});

test('a client that has to let others go first while it queues commands gets all replies', async (t) => {
  const server = await runServer(t, new StoreReplica());
  // No client ever has time left.
  server.memory.queueing.isOver = () => true;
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
