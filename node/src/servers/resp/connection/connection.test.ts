import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReplicaEvent } from '../../../events/replica-events.ts';
import { OK } from '../../../../lib/redis/reply.ts';
import { Failure } from '../../../replica/replica-api.ts';
import { OUTSTANDING_REQUESTS_MAX } from '../limits.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { ScriptedReplica } from '../testing/scripted-replica.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';

async function scripted(
  context: Parameters<typeof runServer>[0],
): Promise<{ replica: ScriptedReplica; client: RawClient }> {
  const replica = new ScriptedReplica();
  const server = await runServer(context, replica);
  return { replica, client: await RawClient.open(server.port) };
}

test('long reads of one client run one after the other', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('get a\r\nkeys a*\r\nkeys b*\r\nscan 0\r\nget b\r\n');
  assert.deepEqual(await replica.called(1), ['read a']);
  replica.settle(0, null);
  assert.deepEqual(await replica.called(2), ['read a', 'read a*']);
  replica.settle(1, []);
  assert.deepEqual((await replica.called(3)).slice(2), ['read b*']);
  replica.settle(2, []);
  assert.deepEqual((await replica.called(5)).slice(3), ['read 0', 'read b']);
  replica.settle(3, ['0', []]);
  replica.settle(4, 'B');
  await client.expect('$-1\r\n*0\r\n*0\r\n*2\r\n$1\r\n0\r\n*0\r\n$1\r\nB\r\n');
});

test('replies leave in the order of the requests, also those that the server gives itself', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('get a\r\nping\r\nget b\r\necho x\r\n');
  await replica.called(2);
  replica.settle(1, 'B');
  replica.settle(0, 'A');
  await client.expect('$1\r\nA\r\n+PONG\r\n$1\r\nB\r\n$1\r\nx\r\n');
});

test('a read behind an unanswered write of its connection goes through the log', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('set a 1\r\nget a\r\nset a 2\r\nget a\r\n');
  assert.deepEqual(await replica.called(4), ['write a 1', 'write a', 'write a 2', 'write a']);
  replica.settle(3, '2');
  replica.settle(2, OK);
  replica.settle(0, OK);
  replica.settle(1, '1');
  await client.expect('+OK\r\n$1\r\n1\r\n+OK\r\n$1\r\n2\r\n');
  client.send('get a\r\n');
  assert.equal((await replica.called(5))[4], 'read a');
});

test('a write waits until the reads of its connection are answered', async (context) => {
  const replica = new ScriptedReplica();
  const server = await runServer(context, replica);
  const [client, other] = [await RawClient.open(server.port), await RawClient.open(server.port)];
  client.send('get a\r\nget b\r\nset a 2\r\nget a\r\n');
  assert.deepEqual(await replica.called(2), ['read a', 'read b']);
  replica.settle(1, null);
  // The PING comes a round trip later: by then the server has seen the write.
  await other.ask('ping\r\n', '+PONG\r\n');
  assert.equal(replica.calls.length, 2);
  replica.settle(0, '1');
  assert.deepEqual((await replica.called(4)).slice(2), ['write a 2', 'write a']);
  replica.settle(2, OK);
  replica.settle(3, '2');
  await client.expect('$1\r\n1\r\n$-1\r\n+OK\r\n$1\r\n2\r\n');
});

test('different connections do not wait for each other', async (context) => {
  const replica = new ScriptedReplica();
  const server = await runServer(context, replica);
  const [reader, writer] = [await RawClient.open(server.port), await RawClient.open(server.port)];
  reader.send('get a\r\n');
  await replica.called(1);
  writer.send('set a 1\r\n');
  await replica.called(2);
  replica.settle(1, OK);
  await writer.expect('+OK\r\n');
});

test('the error of a failure says whether the command may have been executed', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('set a 1\r\nset b 1\r\n');
  await replica.called(2);
  replica.settle(0, new Failure('notDone', 'no leader'));
  replica.settle(1, new Failure('unknown', 'the leader went away'));
  const text = await client.expectMatch(/\r\n.*\r\n/);
  assert.match(text, /^-CLUSTERDOWN no leader; .*\r\n-UNKNOWNOUTCOME the leader went away; .*\r\n$/);
});

test('the requests of a connection at the replica are limited, and the next ones follow when these are answered', async (context) => {
  const { replica, client } = await scripted(context);
  const count = OUTSTANDING_REQUESTS_MAX * 3;
  client.send(request('SET', 'k', 'v').repeat(count));
  await replica.called(OUTSTANDING_REQUESTS_MAX);
  let settled = 0;
  while (settled < count) {
    await replica.called(settled + 1);
    assert.ok(replica.calls.length - settled <= OUTSTANDING_REQUESTS_MAX);
    while (settled < replica.calls.length) {
      replica.settle(settled, OK);
      settled += 1;
    }
  }
  await client.expect('+OK\r\n'.repeat(count));
});

test('a long pipeline gets all replies from a replica that answers at once', async (context) => {
  const server = await runServer(context, new StoreReplica());
  const client = await RawClient.open(server.port);
  const count = OUTSTANDING_REQUESTS_MAX * 20;
  await client.ask(
    request('INCR', 'n').repeat(count),
    Array.from({ length: count }, (_, i) => `:${i + 1}\r\n`).join(''),
  );
});

test('a client that reads slowly gets all replies', async (context) => {
  const server = await runServer(context, new StoreReplica());
  const client = await RawClient.open(server.port);
  const value = 'v'.repeat(300_000);
  await client.ask(request('SET', 'k', value), '+OK\r\n');
  client.socket.pause();
  client.send(request('GET', 'k').repeat(200));
  const other = await RawClient.open(server.port);
  await other.ask('ping\r\n', '+PONG\r\n');
  client.socket.resume();
  await client.expect(`$${value.length}\r\n${value}\r\n`.repeat(200));
});

test('requests wait while the queues of the replica are full', async (context) => {
  const replica = new StoreReplica();
  const server = await runServer(context, replica);
  const client = await RawClient.open(server.port);
  await client.ask('set a 1\r\n', '+OK\r\n');
  replica.congested = true;
  client.send('set a 2\r\nget a\r\n');
  while (replica.waiting === 0) await new Promise(setImmediate);
  assert.equal(replica.writes, 1);
  replica.relieve();
  await client.expect('+OK\r\n$1\r\n2\r\n');
  assert.equal(replica.writes, 2);
});

test('a protocol error comes after earlier replies, and closes the connection', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('get a\r\n*1\r\n:x\r\nping\r\n');
  await replica.called(1);
  replica.settle(0, 'A');
  await client.expectMatch(/^\$1\r\nA\r\n-ERR Protocol error: expected '\$', got ':'\r\n$/);
  await client.expectClosed();
});

test('a client that closes its side still gets its replies', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('get a\r\nget b\r\n');
  client.socket.end();
  await replica.called(2);
  replica.settle(0, 'A');
  replica.settle(1, 'B');
  await client.expect('$1\r\nA\r\n$1\r\nB\r\n');
  await client.expectClosed();
});

test('a client may vanish while its requests are at the replica', async (context) => {
  const { replica, client } = await scripted(context);
  client.send('set a 1\r\n');
  await replica.called(1);
  client.socket.resetAndDestroy();
  await client.expectClosed();
  replica.settle(0, OK);
});

test('the lines of an HTTP request are not executed as commands', async (context) => {
  const server = await runServer(context, new StoreReplica());
  const client = await RawClient.open(server.port);
  client.send('POST / HTTP/1.1\r\nHost: x\r\n\r\nset a 1\r\n');
  await client.expectClosed();
  assert.equal(client.received, '');
});

test('QUIT gets a reply and closes the connection, and later requests are not executed', async (context) => {
  const replica = new StoreReplica();
  const server = await runServer(context, replica);
  const client = await RawClient.open(server.port);
  client.send('quit\r\nset a 1\r\n');
  await client.expectMatch(/^\+OK\r\n$/);
  await client.expectClosed();
  assert.equal(replica.writes, 0);
});

test('when the replica shuts down, a connection gets its replies, and closes instead of getting a refusal', async (context) => {
  // On a busy machine, a sweep could otherwise end the connection before its second request arrives.
  context.mock.timers.enable({ apis: ['setInterval'] });
  const replica = new ScriptedReplica();
  const server = await runServer(context, replica);
  const client = await RawClient.open(server.port);
  client.send('get a\r\n');
  await replica.called(1);
  const closed = new Promise<void>((resolve) => {
    server.close(resolve);
  });
  const idle = await RawClient.open(server.port).catch((error: NodeJS.ErrnoException) => error.code);
  assert.equal(idle, 'ECONNREFUSED');
  client.send('get b\r\n');
  await replica.called(2);
  replica.settle(0, 'A');
  replica.settle(1, new Failure('notDone', 'this replica is shutting down'));
  await client.expectClosed();
  assert.equal(client.received, '$1\r\nA\r\n');
  await closed;
});

test('when the replica shuts down, idle connections close after a moment, and others after their replies', async (context) => {
  const replica = new ScriptedReplica();
  const server = await runServer(context, replica);
  const [idle, between, waiting] = [
    await RawClient.open(server.port),
    await RawClient.open(server.port),
    await RawClient.open(server.port),
  ];
  between.send('multi\r\n');
  await between.expect('+OK\r\n');
  waiting.send('get a\r\n');
  await replica.called(1);
  const closed = new Promise<void>((resolve) => {
    server.close(resolve);
  });
  await Promise.all([idle.expectClosed(), between.expectClosed()]);
  replica.settle(0, 'A');
  await waiting.expect('$1\r\nA\r\n');
  await waiting.expectClosed();
  await closed;
});

test('there is an event for each answered command, with its outcome', async (context) => {
  const events: ReplicaEvent[] = [];
  const replica = new StoreReplica();
  const server = await runServer(context, replica, { observer: (event) => events.push(event) });
  const client = await RawClient.open(server.port);
  client.send('set a 1\r\nGET a\r\nincr\r\nnonsense\r\n');
  await client.expectMatch(/unknown command.*\r\n$/);
  const seen = events.flatMap((event) =>
    event.kind === 'commandDone' ? [`${event.name} ${event.outcome}`] : [],
  );
  assert.deepEqual(seen, ['set ok', 'get ok', 'incr error', 'unknown error']);
});
