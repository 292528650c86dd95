/** Replies that are read from the store while they are sent, and the memory that all clients share. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test, type TestContext } from 'node:test';
import { commandByName } from '../../../kv/execution/registry.ts';
import { PausedRead } from '../../../kv/execution/paused-command.ts';
import { Caller } from '../../../kv/testing/caller.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { eventually } from '../../../../lib/testing/eventually.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { ReplyStream } from '../wire/reply-stream.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

const KIB = 1024;
const MIB = KIB * KIB;
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const numbers = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

function beginStream(client: Caller, name: string, ...args: string[]): ReplyStream {
  const read = client.store.executor.begin(commandByName(name)?.code ?? 0, args, client);
  assert.ok(read instanceof PausedRead);
  return new ReplyStream(read, 3);
}

function drain(stream: ReplyStream, between: () => void = () => undefined): string {
  let text = '';
  for (; !stream.isDone; text += stream.take(20_000)) between();
  return text;
}

test('MGET returns the values of its moment, whatever happens to the keys while it is sent', () => {
  const client = new Caller();
  const values = numbers(60).map((index) => String(index).padEnd(index % 7 === 0 ? 100_000 : 20_000, 'v'));
  for (const [index, value] of values.entries()) client.words('SET', `k${index}`, value);
  client.call('RPUSH list e');
  const stream = beginStream(client, 'MGET', ...numbers(60).map((index) => `k${index}`), 'list', 'absent');
  const changes = [
    'DEL K',
    'SET K new',
    'APPEND K tail',
    'RENAME K other',
    'SETRANGE K 5 patch',
    'SET absent 1',
  ];
  let next = 59;
  const text = drain(stream, () => {
    if (next >= 0) client.call((changes[next % changes.length] as string).replace(' K', ` k${next}`));
    client.call(`SET fresh${next} reuses-an-id`);
    client.store.reclaimer.reclaim();
    next -= 1;
  });
  assert.ok(text === `*62\r\n${values.map(bulk).join('')}_\r\n_\r\n`);
});

test('KEYS returns a consistent result although keys and expiry times change between its two passes', () => {
  const client = new Caller();
  const keys = numbers(10_000).map((index) => `key:${String(index).padStart(20, '0')}`);
  for (const key of keys) client.words('SET', key, '1');
  const stream = beginStream(client, 'KEYS', 'key:*[05]');
  let next = 9_995;
  const text = drain(stream, () => {
    client.words('DEL', keys[next] as string);
    client.words('PEXPIREAT', keys[next - 5] as string, '1');
    client.words('SET', `key:new${next}`, '1');
    client.store.reclaimer.reclaim();
    next -= 10;
  });
  assert.ok(
    text ===
      `*2000\r\n${keys
        .filter((key) => /[05]$/.test(key))
        .map(bulk)
        .join('')}`,
  );
});

test('a read for which too much is kept fails, with an error if nothing of its reply has been sent', () => {
  const client = new Caller();
  for (const index of numbers(5_000)) client.words('SET', `key${index}`, 'v'.repeat(KIB));
  const [begun, waiting] = [beginStream(client, 'KEYS', '*'), beginStream(client, 'KEYS', '*')];
  while (begun.take(10) === '');
  for (const index of numbers(2_000)) client.words('DEL', `key${index}`);
  while (client.store.reclaimer.reclaim(MIB));
  client.store.reclaimer.reclaim(MIB);
  assert.match(begun.failure?.message ?? '', /^ERR too much data has changed/);
  assert.match(drain(waiting), /^-ERR too much data has changed.*\r\n$/);
  assert.equal(client.store.storage.records.pageHistory.keyReaders, 0);
});

async function smallServer(t: TestContext, clientsBytes: number) {
  const replica = new StoreReplica();
  const memory = new ClientMemory(clientsBytes, REAL_LOOP);
  const { port } = await runServer(t, replica, { memory });
  const open = (count: number) => Promise.all(numbers(count).map(() => RawClient.open(port)));
  return { replica, memory, open, client: await RawClient.open(port) };
}

test('the connection is closed if its read fails in the middle of the reply', async (t) => {
  const { replica, client, open } = await smallServer(t, MIB);
  const [reader] = (await open(1)) as [RawClient];
  await client.ask(request('SETRANGE', 'k', String(24 * MIB), 'x'), `:${24 * MIB + 1}\r\n`);
  reader.send(request('GET', 'k'));
  await once(reader.socket, 'data');
  reader.socket.pause();
  replica.store.reclaimer.reclaim(MIB);
  await client.ask(request('FLUSHALL'), '+OK\r\n');
  reader.socket.resume();
  await reader.expectClosed();
  assert.ok(reader.received.length < 24 * MIB);
});

test('transactions that do not fit the memory of clients together take turns', async (t) => {
  const { memory, open } = await smallServer(t, 2 * MIB);
  const set = request('SET', 'k', 'v'.repeat(10 * KIB));
  const replies = `+OK\r\n${'+QUEUED\r\n'.repeat(400)}*400\r\n${'+OK\r\n'.repeat(400)}`;
  const clients = await open(4);
  await Promise.all(
    clients.map((each) => each.ask(request('MULTI') + set.repeat(400) + request('EXEC'), replies)),
  );
  await eventually('the memory is released', () => memory.bytes === 0 || undefined);
});

test('an open transaction of an idle client does not stop the others', async (t) => {
  const { client, open } = await smallServer(t, 2 * MIB);
  const set = request('SET', 'k', 'v'.repeat(900 * KIB));
  for (const idle of await open(1)) await idle.ask(request('MULTI') + set, '+OK\r\n+QUEUED\r\n');
  await client.ask(set, '+OK\r\n');
});

test('messages for many subscribers may together exceed the memory of clients', async (t) => {
  const { memory, client, open } = await smallServer(t, 2 * MIB);
  const subscribers = await open(40);
  for (const each of subscribers)
    await each.ask(request('SUBSCRIBE', 'c'), `*3\r\n${bulk('subscribe')}${bulk('c')}:1\r\n`);
  for (const [payload, count] of [
    ['m'.repeat(MIB), 1],
    ['m'.repeat(100), 600],
  ] as const) {
    await client.ask(request('PUBLISH', 'c', payload).repeat(count), ':40\r\n'.repeat(count));
    for (const each of subscribers)
      await each.expect(`*3\r\n${bulk('message')}${bulk('c')}${bulk(payload)}`.repeat(count));
  }
  await eventually(
    'only the subscriptions remain',
    () => (memory.bytes > 0 && memory.bytes < 20 * KIB) || undefined,
  );
});

test('a message that is longer than replicas exchange is refused', async (t) => {
  const { client } = await smallServer(t, 64 * MIB);
  client.send(request('PUBLISH', 'c', 'm'.repeat(8 * MIB + 1)));
  await client.expectMatch(/^-ERR 'publish' is too large: .*8388608.*not executed\r\n$/);
});
