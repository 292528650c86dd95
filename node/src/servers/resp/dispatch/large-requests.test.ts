import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OK } from '../../../../lib/redis/reply.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { ScriptedReplica } from '../testing/scripted-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { requestLimits } from '../../../replica/request-limits.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

const MIB = 2 ** 20;
const LARGE = 'v'.repeat(2 * MIB);

function texts(memoryBytes: number): string[] {
  const { argumentBytes, transactionCommands } = requestLimits(memoryBytes);
  return [argumentBytes.text, transactionCommands.text];
}

test('the limits depend on the memory, and say how to raise them', () => {
  assert.deepEqual(texts(1024 * MIB), ['268435456', '1048576']);
  assert.deepEqual(texts(16 * MIB), [
    '16777216 (268435456 with more memory)',
    '65536 (1048576 with more memory)',
  ]);
  assert.deepEqual(texts(0), ['8388608 (268435456 with more memory)', '32768 (1048576 with more memory)']);
});

test('no request of a connection is in flight together with a large one', async (t) => {
  const replica = new ScriptedReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  const requests = [
    ['SET', 'a', '1'],
    ['SET', 'b', LARGE],
    ['SET', 'c', '3'],
    ['MGET', 'd', LARGE],
    ['PUBLISH', 'e', LARGE],
  ];
  client.send(requests.map((words) => request(...words)).join(''));
  for (const index of requests.keys()) {
    await replica.called(index + 1);
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(replica.calls.length, index + 1);
    replica.settle(index, OK);
  }
  // A large read stays out of the log, and a large message needs it.
  assert.deepEqual(
    replica.calls.map(({ kind, args }) => `${kind} ${args[0]}`),
    ['write a', 'write b', 'write c', 'read d', 'write e'],
  );
});

test('large requests that do not fit the memory of clients together take turns, and none is disconnected', async (t) => {
  const replica = new ScriptedReplica();
  const server = await runServer(t, replica, { memory: new ClientMemory(3 * MIB, REAL_LOOP) });
  const clients = await Promise.all([1, 2, 3, 4].map(() => RawClient.open(server.port)));
  for (const client of clients) client.send(request('SET', 'k', LARGE));
  for (const index of clients.keys()) {
    await replica.called(index + 1);
    assert.equal(replica.calls.length, index + 1);
    replica.settle(index, OK);
  }
  for (const client of clients) await client.expect('+OK\r\n');
});

test('commands whose arguments are not data keep the lower limit', async (t) => {
  const client = await RawClient.open((await runServer(t, new StoreReplica())).port);
  const long = 'v'.repeat(8 * MIB + 1);
  for (const words of [
    ['BLPOP', long, '0'],
    ['SUBSCRIBE', long],
    ['ACL', 'SETUSER', 'u', `~${long}`],
  ]) {
    client.send(request(...words));
    await client.expectMatch(/^-ERR '\w+' is too large: the limit of this command is 8388608 bytes .*\r\n$/);
  }
});

test('a long transaction takes little memory in the queue, and keeps its commands in order', async (t) => {
  const server = await runServer(t, new StoreReplica());
  const client = await RawClient.open(server.port);
  const queue = async (text: string, count: number): Promise<number> => {
    await client.ask(text.repeat(count), '+QUEUED\r\n'.repeat(count));
    return eventually('the queue is counted', () => server.memory.bytes || undefined);
  };
  await client.ask('MULTI\r\n', '+OK\r\n');
  const before = await queue(request('EXISTS', 'k'), 33_000);
  assert.ok((await queue(request('EXISTS', 'k'), 5_000)) - before < 5_000 * 40);
  await queue(request('SET', 'k', 'a'), 1);
  await queue(request('PING'), 1);
  await queue(request('APPEND', 'k', 'v'.repeat(100_000)), 1);
  await queue(request('STRLEN', 'k'), 1);
  await client.ask('EXEC\r\n', `*38004\r\n${':0\r\n'.repeat(38_000)}+OK\r\n+PONG\r\n:100001\r\n:100001\r\n`);
});

const LARGE_TRANSACTION = `MULTI\r\n${request('SET', 'k', 'v'.repeat(MIB / 2)).repeat(4)}EXEC\r\n`;

for (const [name, text] of [
  ['value', request('SET', 'k', LARGE)],
  ['transaction', LARGE_TRANSACTION],
] as const) {
  test(`a large ${name} counts as memory until it is executed, even if its client is disconnected`, async (t) => {
    const replica = new ScriptedReplica();
    const server = await runServer(t, replica);
    const [client, other] = [await RawClient.open(server.port), await RawClient.open(server.port)];
    client.send(text);
    await replica.called(1);
    await other.ask('CLIENT KILL SKIPME yes\r\n', ':1\r\n');
    await other.ask('PING\r\n', '+PONG\r\n');
    assert.ok(server.memory.bytes > 1.5 * MIB, `${server.memory.bytes} bytes are counted`);
    replica.settle(0, OK);
    await eventually('the memory is free', () => server.memory.bytes < MIB / 2);
  });
}

test('a blocked client with a large request frees its memory when it leaves', async (t) => {
  const replica = new ScriptedReplica();
  const server = await runServer(t, replica);
  const [client, other] = [await RawClient.open(server.port), await RawClient.open(server.port)];
  client.send(request('BLPOP', LARGE, '0'));
  await replica.called(1);
  replica.calls[0]?.block();
  await other.ask('CLIENT KILL SKIPME yes\r\n', ':1\r\n');
  await eventually('the memory is free', () => server.memory.bytes < MIB / 2);
});

test('the number of arguments follows the memory', () => {
  const limits = [32, 128, 1024].map((mebibytes) => requestLimits(mebibytes * MIB).argumentCount.max);
  assert.deepEqual(limits, [1_048_576, 2_097_152, 8_388_608]);
});
