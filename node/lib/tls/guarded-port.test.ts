import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { createServer } from 'node:tls';
import { guardPort, type PlaintextPolicy } from './guarded-port.ts';

const HOST = '127.0.0.1';
const ADMIT: PlaintextPolicy = { kind: 'admit', onAdmitted: () => undefined };
const NEVER_MS = 3_600_000;

/** Connects to a guarded port that echoes its input. */
async function connectTo(t: TestContext, policy: PlaintextPolicy, handshakeMsMax: number) {
  const server = createServer({ allowHalfOpen: true });
  guardPort(server, policy, handshakeMsMax);
  const admitted = once(server, 'secureConnection');
  server.on('secureConnection', (socket: Socket) => socket.pipe(socket));
  await once(server.listen(0, HOST), 'listening');
  t.after(() => server.close());
  return { server, admitted, client: connect((server.address() as AddressInfo).port, HOST) };
}

test('an admitted plaintext client loses no byte, also if it closes its side at once', async (t) => {
  const { client } = await connectTo(t, ADMIT, NEVER_MS);
  const sent = Array.from({ length: 100_000 }, (_, index) => index).join();
  assert.equal(await text(client.end(sent)), sent);
});

test('a client that stays silent is admitted as a plaintext client', async (t) => {
  const { client, admitted } = await connectTo(t, ADMIT, 5);
  await admitted;
  assert.equal(await text(client.end('late')), 'late');
});

test('a client that stays silent is disconnected if plaintext is refused', async (t) => {
  const { client } = await connectTo(t, { kind: 'refuse', answer: 'no' }, 5);
  assert.equal(await text(client), '');
});

test('a server that closes does not wait for a silent client', async (t) => {
  const { server, client } = await connectTo(t, ADMIT, NEVER_MS);
  await once(server, 'connection');
  await once(server.close(), 'close');
  assert.equal(await text(client), '');
});

test('a client that closes without a byte, like a health check, is not waited for', async (t) => {
  const { client } = await connectTo(t, ADMIT, NEVER_MS);
  assert.equal(await text(client.end()), '');
});
