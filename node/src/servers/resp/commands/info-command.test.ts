import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerStatus } from '../../../replica/replica-api.ts';
import { StoreReplica } from '../../../replica/testing/store-replica.ts';
import { RawClient } from '../testing/raw-client.ts';
import { runServer } from '../testing/running-server.ts';

async function info(port: number, section: string): Promise<string> {
  const client = await RawClient.open(port);
  client.send(`INFO ${section}\nPING\n`);
  return client.expectMatch(/PONG/);
}

test('INFO has a line for each replica that it counts', async (t) => {
  const replica = new StoreReplica();
  const self = replica.status().members[0] as PeerStatus;
  const peer = (id: number, changes: Partial<PeerStatus>): PeerStatus => ({
    ...self,
    id,
    addresses: { ...self.addresses, host: `host-${id}`, redisPort: 7000 + id },
    ...changes,
  });
  const members = [
    self,
    peer(1, { connected: false }),
    peer(2, { lagSlots: 3 }),
    peer(3, { lagSlots: undefined }),
  ];
  replica.statusChanges = { applied: 20, members };
  const { port } = await runServer(t, replica, {
    arrange: () => ({ kind: 'single-master', master: self.id }),
  });
  const text = await info(port, 'replication');
  assert.deepEqual(text.match(/^.*slave.*/gm), [
    'connected_slaves:2',
    'slave0:ip=host-2,port=7002,state=online,offset=17,lag=0',
    'slave1:ip=host-3,port=7003,state=online,offset=20,lag=0',
  ]);
});

test('INFO counts subscribers and watching clients, and reports the memory of the machine', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  await (await RawClient.open(port)).ask('WATCH a b\n', '+OK\r\n');
  await (await RawClient.open(port)).ask('SUBSCRIBE a\n', '*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n');
  assert.match(await info(port, 'clients'), /pubsub_clients:1\r\nwatching_clients:1\r\n/);
  assert.match(await info(port, 'memory'), /total_system_memory:[1-9]\d{8,}\r\n/);
});

test('INFO counts the functions of all libraries', async (t) => {
  const { port } = await runServer(t, new StoreReplica());
  const client = await RawClient.open(port);
  const load = (library: string, ...names: string[]): Promise<unknown> => {
    const body = names.map((name) => `redis.register_function('${name}', function() end)`).join(' ');
    return client.ask(`FUNCTION LOAD "#!lua name=${library}\\n${body}"\n`, `$1\r\n${library}\r\n`);
  };
  await load('a', 'one', 'two');
  await load('b', 'three');
  assert.match(await info(port, 'memory'), /number_of_functions:3\r\nnumber_of_libraries:2\r\n/);
});

test('INFO counts the clients that were disconnected for their memory, until CONFIG RESETSTAT', async (t) => {
  const server = await runServer(t, new StoreReplica());
  for (const reason of ['memory', 'memory', 'slow-subscriber', 'idle'] as const) {
    await (await RawClient.open(server.port)).ask('PING\n', '+PONG\r\n');
    [...server.clients.values()].at(-1)?.disconnect(reason);
  }
  assert.match(
    await info(server.port, 'stats'),
    /evicted_clients:2\r\nclient_output_buffer_limit_disconnections:1\r\n/,
  );
  await (await RawClient.open(server.port)).ask('CONFIG RESETSTAT\n', '+OK\r\n');
  assert.match(await info(server.port, 'stats'), /evicted_clients:0\r\n/);
});
