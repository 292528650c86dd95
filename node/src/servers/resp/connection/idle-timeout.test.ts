import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

test('a client is closed only after it has been idle for the whole timeout', async (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const server = await runServer(t, new StoreReplica());
  const [idle, active] = await Promise.all([RawClient.open(server.port), RawClient.open(server.port)]);
  await idle.ask('CONFIG GET timeout\n', '*2\r\n$7\r\ntimeout\r\n$1\r\n0\r\n');
  t.mock.timers.tick(60_000);
  await idle.ask('CONFIG SET timeout 10\n', '+OK\r\n');
  t.mock.timers.tick(10_000);
  await active.ask('PING\n', '+PONG\r\n');
  assert.equal(server.clients.size, 2);
  t.mock.timers.tick(1000);
  await idle.expectClosed();
  await active.ask('CONFIG SET timeout 0\n', '+OK\r\n');
  t.mock.timers.tick(60_000);
  active.send('CONFIG SET timeout -1\n');
  await active.expectMatch(/must be between 0 and 2147483647/);
});
