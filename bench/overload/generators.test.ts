import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { BulkLoad } from './bulk-loads.ts';
import { startClosedLoop, startOpenLoop } from './generators.ts';
import { RequestRing } from './request-ring.ts';

const LOAD: BulkLoad = {
  name: 'letters',
  clients: 1,
  pipeline: 4,
  requests: () => new RequestRing(3, (index) => ['abc'.charAt(index)]),
};

async function listen(t: TestContext, onData: (socket: Socket, text: string) => void): Promise<number> {
  const server = createServer((socket) => {
    socket.on('data', (chunk) => onData(socket, chunk.toString('latin1')));
    // A load ends by resetting its connections.
    socket.on('error', () => undefined);
  });
  t.after(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

test('a closed loop counts successes, errors by code, and requests whose connection broke', async (t) => {
  const port = await listen(t, (socket) => {
    if (socket.writable) socket.end('+OK\r\n-OOM no room\r\n$1\r\n-\r\n');
  });
  const load = await startClosedLoop([port], LOAD);
  await load.stop();
  assert.equal(load.outcomes.succeeded, 2);
  assert.deepEqual(load.outcomes.errors, { OOM: 1, DISCONNECTED: 1 });
});

test('an open loop keeps sending the requests of its ring to a server that never answers', async (t) => {
  let letters = '';
  const port = await listen(t, (_, text) => (letters += text.replaceAll(/[^a-c]/g, '')));
  const load = await startOpenLoop([port], LOAD, 1_000);
  await eventually('many pipelines have arrived', () => letters.length >= 60);
  await load.stop();
  assert.equal(letters.slice(0, 60), 'abc'.repeat(20));
  assert.deepEqual([load.outcomes.succeeded, load.outcomes.errors], [0, {}]);
});
