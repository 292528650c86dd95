/**
 * Clients that write a whole pipeline before they read the first reply, as programs with blocking sockets do.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import type { Socket } from 'node:net';
import { test } from 'node:test';
import type { TestContext } from 'node:test';
import { connect as connectSecurely } from 'node:tls';
import type { ReplicaEvent } from '../../../events/replica-events.ts';
import { eventually, inTime } from '../../../../lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../../../lib/tls/testing/certificates.ts';
import { Tls } from '../../../../lib/tls/tls.ts';
import { VirtualLoop } from '../../../flow/testing/virtual-loop.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { REAL_LOOP } from '../../../flow/event-loop.ts';

const KIB = 1024;
/** More than the socket buffers of both sides hold. */
const PIPELINE_BYTES = 24 * KIB * KIB;
const CLIENTS_BYTES = 64 * KIB * KIB;
const DEADLINE_MS = 30_000;

/** Reads nothing until all of the text is written, then all replies up to the last one. */
async function writeThenRead(socket: Socket, text: string, lastAnswer: string): Promise<string> {
  const chunks: Buffer[] = [];
  socket.pause();
  const written = new Promise((resolve) => {
    socket.write(text, 'latin1', resolve);
  });
  const timer = setTimeout(() => socket.destroy(new Error('the pipeline hangs')), DEADLINE_MS);
  await Promise.race([written, once(socket, 'close')]);
  let end = '';
  socket.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    end = (end + chunk.latin1Slice()).slice(-lastAnswer.length);
    if (end === lastAnswer) socket.end();
  });
  socket.resume();
  await once(socket, 'close');
  clearTimeout(timer);
  return Buffer.concat(chunks).latin1Slice();
}

async function open(t: TestContext, port: number): Promise<Socket> {
  const socket = connect({ port, host: '127.0.0.1' });
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  return socket;
}

const VALUE = 'v'.repeat(KIB);
const BULK = `$${KIB}\r\n${VALUE}\r\n`;
const COUNT = PIPELINE_BYTES / KIB;

/** Pipelines, each with the replies that precede the reply to the final PING. */
const PIPELINES: readonly (readonly [string, string, string])[] = [
  ['SET with GET', request('SET', 'k', VALUE, 'GET').repeat(COUNT), BULK.repeat(COUNT)],
  ['ECHO, which the connection answers itself', request('ECHO', VALUE).repeat(COUNT), BULK.repeat(COUNT)],
  [
    'MGET of many values',
    `${request('MGET', ...Array.from({ length: 1_000 }, () => 'k'))}${request('SET', 'n', VALUE)}`.repeat(40),
    `*1000\r\n${BULK.repeat(1_000)}+OK\r\n`.repeat(40),
  ],
  [
    'transactions with commands of the connection',
    (request('MULTI') + request('GET', 'k') + request('ECHO', VALUE) + request('EXEC')).repeat(COUNT / 2),
    `+OK\r\n${'+QUEUED\r\n'.repeat(2)}*2\r\n${BULK.repeat(2)}`.repeat(COUNT / 2),
  ],
  [
    'requests of which only the last is answered',
    request('CLIENT', 'REPLY', 'OFF') +
      request('ECHO', VALUE).repeat(COUNT) +
      request('CLIENT', 'REPLY', 'ON'),
    '+OK\r\n',
  ],
];

for (const [name, text, answers] of PIPELINES) {
  test(`a client that writes its whole pipeline before it reads gets all replies: ${name}`, async (t) => {
    const { port } = await runServer(t, new StoreReplica());
    const other = await RawClient.open(port);
    await other.ask(request('SET', 'k', VALUE), '+OK\r\n');
    const received = await writeThenRead(await open(t, port), text + request('PING'), '+PONG\r\n');
    assert.ok(received === `${answers}+PONG\r\n`, `${received.length} bytes, ends in ${received.slice(-50)}`);
  });
}

test('so does one in RESP3 on the cluster port', async (t) => {
  const { port } = await runServer(t, new StoreReplica(), { mode: 'cluster' });
  const text = request('HELLO', '3') + request('SET', 'k', VALUE, 'GET').repeat(COUNT) + request('PING');
  const received = await writeThenRead(await open(t, port), text, '+PONG\r\n');
  assert.ok(received.endsWith(`_\r\n${BULK.repeat(COUNT - 1)}+PONG\r\n`), received.slice(0, 200));
});

test('so does one over TLS', { skip: withoutOpenssl }, async (t) => {
  const authority = new Authority(t);
  const tls = new Tls(authority.replicaFiles(undefined), () => undefined);
  t.after(() => tls.close());
  const { port } = await runServer(t, new StoreReplica(), { tls });
  const socket = connectSecurely({ host: '127.0.0.1', port, ca: authority.pem });
  t.after(() => socket.destroy());
  await once(socket, 'secureConnect');
  const text = request('SET', 'k', VALUE, 'GET').repeat(COUNT) + request('PING');
  const received = await writeThenRead(socket, text, '+PONG\r\n');
  assert.ok(received === `$-1\r\n${BULK.repeat(COUNT - 1)}+PONG\r\n`, `${received.length} bytes`);
});

test('so does one whose replies exceed the memory of clients, if its remaining requests fit', async (t) => {
  const memory = new ClientMemory(CLIENTS_BYTES, REAL_LOOP);
  const { port } = await runServer(t, new StoreReplica(), { memory });
  const value = 'v'.repeat(2 * KIB);
  // The numbers show that the requests keep their order.
  const numbers = Array.from({ length: COUNT }, (_, index) => String(index).padStart(KIB, '0'));
  const text = numbers.map((number) => request('GET', 'k') + request('ECHO', number)).join('');
  const answers = numbers
    .map((number) => `$${value.length}\r\n${value}\r\n$${KIB}\r\n${number}\r\n`)
    .join('');
  assert.ok(answers.length > CLIENTS_BYTES);
  await (await RawClient.open(port)).ask(request('SET', 'k', value), '+OK\r\n');
  const received = await writeThenRead(await open(t, port), text + request('PING'), '+PONG\r\n');
  assert.ok(received === `${answers}+PONG\r\n`, `${received.length} bytes`);
});

test('a pipeline that has waited for memory continues when that memory is free again', async (t) => {
  const memory = new ClientMemory(CLIENTS_BYTES, REAL_LOOP);
  const { port } = await runServer(t, new StoreReplica(), { memory });
  const socket = await open(t, port);
  socket.pause();
  const write = (count: number): Promise<unknown> =>
    new Promise((resolve) => {
      socket.write(request('ECHO', VALUE).repeat(count), 'latin1', resolve);
    });
  // Other clients hold half of the memory, so the server stores requests instead of executing them.
  memory.changed(CLIENTS_BYTES / 2);
  await inTime('the server reads ahead', write(COUNT));
  memory.changed(-CLIENTS_BYTES / 2);
  await inTime('the server continues', write(COUNT / 2));
  socket.destroy();
});

test('so does one whose socket was paused because other clients held all of the memory', async (t) => {
  const memory = new ClientMemory(CLIENTS_BYTES, REAL_LOOP);
  const { port } = await runServer(t, new StoreReplica(), { memory });
  const socket = await open(t, port);
  socket.pause();
  const othersBytes = CLIENTS_BYTES - 2 * KIB * KIB;
  memory.changed(othersBytes);
  const written = new Promise<Error | null | undefined>((resolve) => {
    socket.write(request('ECHO', VALUE).repeat(COUNT), 'latin1', resolve);
  });
  const requestBytes = (): number => memory.bytes - memory.replies.pool.bytes;
  await eventually('the server has read as much as fits', () => requestBytes() >= CLIENTS_BYTES);
  // The server notices only with the next chunk that it must stop reading.
  const other = await RawClient.open(port);
  for (let turns = 0; turns < 20; turns += 1) await other.ask('ping\r\n', '+PONG\r\n');
  memory.changed(-othersBytes);
  assert.ifError(await inTime('the server continues', written));
  socket.destroy();
});

test('the requests of a client that does not read are kept only within the memory of clients', async (t) => {
  const memory = new ClientMemory(CLIENTS_BYTES / 8, REAL_LOOP);
  const { port } = await runServer(t, new StoreReplica(), { memory });
  const other = await RawClient.open(port);
  const socket = await open(t, port);
  socket.pause();
  socket.on('error', () => undefined);
  socket.write(request('ECHO', VALUE).repeat(2 * COUNT));
  const ping = (): Promise<unknown> => other.ask('ping\r\n', '+PONG\r\n');
  const endMs = performance.now() + DEADLINE_MS;
  const requestBytes = (): number => memory.bytes - memory.replies.pool.bytes;
  while (requestBytes() < memory.limitBytes) {
    assert.ok(performance.now() < endMs, 'the requests are read ahead');
    await ping();
  }
  for (let turns = 0; turns < 100; turns += 1) await ping();
  assert.ok(memory.bytes < 1.5 * memory.limitBytes + KIB * KIB, `${memory.bytes} bytes`);
});

test('a client that reads may get more bytes of replies than are kept for one that does not', async (t) => {
  const { port } = await runServer(t, new StoreReplica(), {
    memory: new ClientMemory(CLIENTS_BYTES, REAL_LOOP),
  });
  const client = await RawClient.open(port);
  const value = 'v'.repeat(4 * KIB * KIB);
  await client.ask(request('SET', 'long', value), '+OK\r\n');
  const socket = await open(t, port);
  const count = (1.5 * CLIENTS_BYTES) / value.length;
  let bytes = 0;
  socket.on('data', (chunk: Buffer) => {
    bytes += chunk.length;
  });
  socket.end(request('GET', 'long').repeat(count));
  await once(socket, 'close');
  assert.equal(bytes, count * (value.length + `$${value.length}\r\n\r\n`.length));
});

test('a client that reads nothing for long is disconnected at the limit, and the log says why', async (t) => {
  const loop = new VirtualLoop();
  const [stepMs, limitMs] = [100, 30_000];
  const events: ReplicaEvent[] = [];
  const { port } = await runServer(t, new StoreReplica(), {
    observer: (event) => events.push(event),
    memory: new ClientMemory(CLIENTS_BYTES, loop),
  });
  const client = await RawClient.open(port);
  await client.ask(request('SET', 'long', 'v'.repeat(KIB * KIB)), '+OK\r\n');
  const socket = await open(t, port);
  const { localPort } = socket;
  socket.pause();
  socket.on('error', () => undefined);
  // The reply of a write exists as a whole. That of `GET` would be streamed, and reach no limit.
  socket.write(request('GETEX', 'long', 'PERSIST').repeat(300));
  let passedMs = 0;
  for (; !events.some(({ kind }) => kind === 'clientCut'); passedMs += stepMs) {
    assert.ok(passedMs < 2 * limitMs, 'it is closed in time');
    loop.advance(stepMs);
    await client.ask('ping\r\n', '+PONG\r\n');
  }
  assert.ok(passedMs >= limitMs, `${passedMs} ms`);
  const [notice] = events.flatMap((event) => (event.kind === 'notice' ? [event.text] : []));
  assert.match(
    notice ?? '',
    new RegExp(
      `^closed the connection of Redis client 127.0.0.1:${localPort}: it has read nothing for ${limitMs} ms`,
    ),
  );
});
