import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { RawClient, request } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

test('used_memory is the data size, and the memory of the process has its own field', async (t) => {
  const client = await RawClient.open((await runServer(t, new StoreReplica())).port);
  await client.ask(request('SET', 'key', 'value'), '+OK\r\n');
  client.send(request('INFO', 'memory'));
  const info = await client.expectMatch(/^[^]*active_defrag_running:0\r\n/);
  assert.match(info, new RegExp(`\nused_memory:${112 + 3 + 5}\r`));
  assert.match(info, /\nused_memory_process:\d{7,}\r/);
});

test('a subscription to a new channel is refused while those of the cluster fill the memory budget', async (t) => {
  const replica = new StoreReplica();
  const client = await RawClient.open((await runServer(t, replica)).port);
  const { subscriptions } = replica.broker;
  const long = 'x'.repeat(16 * 2 ** 20);
  for (const name of ['a', long]) subscriptions.changeRemote('channel', name, 1);
  client.send(request('SUBSCRIBE', 'a', 'b'));
  await client.expectMatch(/^-OOM the subscriptions .* 33554432 bytes.*\r\n/);
  await client.ask(request('SUBSCRIBE', 'a'), '*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n');
  subscriptions.changeRemote('channel', long, -1);
  await client.ask(request('SUBSCRIBE', 'b'), '*3\r\n$9\r\nsubscribe\r\n$1\r\nb\r\n:2\r\n');
});
