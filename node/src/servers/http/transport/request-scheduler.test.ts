import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { type TestContext, test } from 'node:test';
import { HttpListener, type ListenerOptions } from './listener.ts';
import { listening } from '../testing/running-server.ts';
import { CLIENT_SLICE_MS } from '../../../flow/limits.ts';
import { ClientMemory } from '../../../flow/memory/client-memory.ts';
import { VirtualLoop } from '../../../flow/testing/virtual-loop.ts';
import { ResponseMemory } from './response-memory.ts';
import { UNANSWERED_MAX } from './request-scheduler.ts';

type Handle = ConstructorParameters<typeof HttpListener>[0];

async function run(t: TestContext, handle: Handle, options: Partial<ListenerOptions> = {}) {
  const listener = new HttpListener(handle, {
    tls: undefined,
    server: 'http',
    observer: undefined,
    ...options,
  });
  const port = await listening({ listen: (done) => listener.listen('127.0.0.1', 0, done) });
  t.after(() => new Promise<void>((resolve) => listener.close(resolve)));
  return async (): Promise<Socket> => {
    const socket = connect(port, '127.0.0.1');
    t.after(() => socket.destroy());
    await once(socket, 'connect');
    return socket;
  };
}

function requests(count: number, path = '/'): string {
  return `GET ${path} HTTP/1.1\r\nHost: h\r\n\r\n`.repeat(count);
}

/** Resolves once `count` responses have arrived. */
async function answers(socket: Socket, count: number): Promise<void> {
  let text = '';
  let seen = 0;
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
    text += String(chunk);
    seen += text.split('HTTP/1.1 200').length - 1;
    text = text.slice(-11);
    if (text.includes('HTTP/1.1 200')) text = '';
    if (seen >= count) return;
  }
  assert.fail(`the connection ended after ${seen} answers`);
}

test('a connection with many unanswered requests is not read, and all are answered in the end', async (t) => {
  const open: ServerResponse[] = [];
  const connection = await run(t, (_request, response) => open.push(response));
  const socket = await connection();
  const total = 6_000;
  socket.write(requests(total));
  let answered = 0;
  const all = answers(socket, total);
  while (answered < total) {
    await new Promise(setImmediate);
    assert.ok(open.length <= UNANSWERED_MAX, `${open.length} at once`);
    for (const response of open.splice(0)) {
      response.end('x');
      answered += 1;
    }
  }
  await all;
});

test('one connection with thousands of requests does not keep another one waiting', async (t) => {
  const order: string[] = [];
  const connection = await run(t, ({ url }, response) => {
    order.push(url ?? '');
    const endMs = performance.now() + CLIENT_SLICE_MS / 4;
    while (performance.now() < endMs);
    response.end('x');
  });
  const many = await connection();
  const few = await connection();
  many.write(requests(1_000, '/many'));
  const all = answers(many, 1_000);
  while (order.length === 0) await new Promise(setImmediate);
  few.write(requests(1, '/few'));
  await answers(few, 1);
  assert.ok(order.indexOf('/few') < 500, `after ${order.indexOf('/few')} others`);
  await all;
});

test('probes are answered before what waits', async (t) => {
  const order: string[] = [];
  const handle: Handle = ({ url }, response) => {
    order.push(url ?? '');
    const endMs = performance.now() + CLIENT_SLICE_MS;
    while (performance.now() < endMs);
    response.end('x');
  };
  const connection = await run(t, handle, { first: new Set(['/probe']) });
  const others = await Promise.all(Array.from({ length: 50 }, connection));
  const probe = await connection();
  // The server accepts one connection per turn.
  for (const socket of [...others, probe]) {
    socket.write(requests(1, '/probe'));
    await answers(socket, 1);
  }
  order.length = 0;
  for (const socket of others) socket.write(requests(2, '/other'));
  while (order.length === 0) await new Promise(setImmediate);
  probe.write(requests(1, '/probe'));
  await answers(probe, 1);
  assert.ok(order.indexOf('/probe') < 50, `after ${order.indexOf('/probe')} others`);
  await Promise.all(others.map((socket) => answers(socket, 2)));
});

test('requests of a connection that has gone are forgotten', async (t) => {
  const open: ServerResponse[] = [];
  const connection = await run(t, (_request, response) => open.push(response));
  const socket = await connection();
  socket.write(requests(1_000));
  while (open.length < UNANSWERED_MAX) await new Promise(setImmediate);
  const gone = new Promise((resolve) => open[0]?.socket?.once('close', resolve));
  socket.destroy();
  // The server notices that a paused connection has closed only when it writes to it.
  for (const response of open.splice(0)) response.end('x');
  await gone;
  for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate);
  assert.ok(open.length <= UNANSWERED_MAX, `${open.length}`);
});

test('a client that does not finish its headers is disconnected soon after the time for them', async (t) => {
  const connection = await run(t, (_request, response) => response.end('x'), { headersTimeoutMs: 50 });
  const socket = await connection();
  socket.write('GET / HTTP/1.1\r\nHost: ');
  let text = '';
  const late = setTimeout(() => socket.destroy(), 15_000);
  for await (const chunk of socket) text += String(chunk);
  clearTimeout(late);
  assert.match(text, /^HTTP\/1.1 408 /);
});

test('a client that stops sending its body is disconnected, but not while the server lets the body wait', async (t) => {
  const waiting: ServerResponse[] = [];
  const handle: Handle = (request, response) => {
    waiting.push(response);
    if (request.url !== '/waits') request.resume();
  };
  const loop = new VirtualLoop();
  const responses = new ResponseMemory(undefined, new ClientMemory(2 ** 20, loop));
  const connection = await run(t, handle, { responses });
  const begin = async (path: string): Promise<Socket> => {
    const socket = await connection();
    socket.write(`PUT ${path} HTTP/1.1\r\nHost: h\r\nContent-Length: 4\r\n\r\nha`);
    return socket;
  };
  const patient = await begin('/waits');
  while (waiting.length === 0) await new Promise(setImmediate);
  const stopped = await begin('/is-read');
  while (waiting.length === 1) await new Promise(setImmediate);
  loop.advance(59_900);
  assert.equal(waiting[1]?.socket?.destroyed, false);
  loop.advance(100);
  await once(stopped.resume(), 'close');
  waiting[0]?.end('x');
  await answers(patient, 1);
  patient.destroy();
});

test('a pipelined request begins only when an earlier one with a large body has been answered', async (t) => {
  const events: string[] = [];
  const connection = await run(t, (request, response) => {
    events.push(`begin ${request.url}`);
    const answer = (): void => {
      events.push(`end ${request.url}`);
      response.end('x');
    };
    // The next request has been parsed by the time this timer fires.
    request.resume().on('end', () => setTimeout(answer, 20));
  });
  const socket = await connection();
  const large = `PUT /large HTTP/1.1\r\nHost: h\r\nContent-Length: 100000\r\n\r\n${'v'.repeat(100_000)}`;
  socket.write(large + requests(1, '/small'));
  await answers(socket, 2);
  assert.deepEqual(events, ['begin /large', 'end /large', 'begin /small', 'end /small']);
});
