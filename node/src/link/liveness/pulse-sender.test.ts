import assert from 'node:assert/strict';
import { once } from 'node:events';
import { test } from 'node:test';
import { Worker } from 'node:worker_threads';
import { eventually } from '../../../lib/testing/eventually.ts';
import { PulseSender } from './pulse-sender.ts';

/**
 * It accepts nothing, so the kernel completes the first few connections, and drops the SYNs of the others.
 */
const BLOCKED_LISTENER = `
  const server = require('node:net').createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    require('node:worker_threads').parentPort.postMessage(server.address().port);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;
const ATTEMPTS = 8;

test('an attempt whose packets are dropped times out, but a connection to a busy peer stays open', async (t) => {
  const listener = new Worker(BLOCKED_LISTENER, { eval: true, execArgv: [] });
  const [port] = (await once(listener, 'message')) as [number];
  const closed = new Map<number, string>();
  const sender = new PulseSender((id, reason) => closed.set(id, reason));
  t.after(async () => {
    for (let id = 1; id <= ATTEMPTS; id += 1) sender.disconnect(id);
    await listener.terminate();
  });
  for (let id = 1; id <= ATTEMPTS; id += 1)
    sender.connect(id, { address: '127.0.0.1', port, tls: undefined, ticket: '00' });
  await eventually('the last attempt has ended', () => closed.has(ATTEMPTS));
  assert.match(closed.get(ATTEMPTS) ?? '', /^no connection within/);
  assert.equal(closed.has(1), false);
});
