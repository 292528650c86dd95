import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { acceptsConnections } from './port-trial.ts';

function tried(port: number): Promise<boolean> {
  return new Promise((resolve) => acceptsConnections('127.0.0.1', port, resolve));
}

test('acceptsConnections() tells a port that takes connections from one that is closed', async () => {
  const server = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  assert.equal(await tried(port), true);
  server.close();
  await once(server, 'close');
  assert.equal(await tried(port), false);
});
