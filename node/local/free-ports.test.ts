import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { freePortBase, requireFreePorts } from './free-ports.ts';
import { addressesOf } from './options.ts';
import { localSetup } from './testing/local-setup.ts';

test('requireFreePorts() names the port, its replica and the option that moves it', async (t) => {
  const { portBase } = await localSetup(t);
  const server = createServer().listen(portBase + 2_001, '127.0.0.1');
  await once(server, 'listening');
  t.after(() => server.close());
  await assert.rejects(requireFreePorts(portBase, 3), (error) => {
    assert.ok(error instanceof Error);
    assert.match(
      error.message,
      new RegExp(
        `^--port-base must leave port ${portBase + 2_001} free for replica 1, .*EADDRINUSE.*: it is ${portBase}$`,
      ),
    );
    return true;
  });
  await requireFreePorts(portBase, 1);
});

test('requireFreePorts() also checks the port of the gateway, and the port below it', async (t) => {
  const { portBase } = await localSetup(t);
  for (const [port, listener] of [
    [portBase, 'the gateway'],
    [portBase - 1, 'replica 0'],
  ] as const) {
    await using server = createServer().listen(port, '127.0.0.1');
    await once(server, 'listening');
    await assert.rejects(
      requireFreePorts(portBase, 3, portBase),
      new RegExp(`--port-base must leave port ${port} free for ${listener},`),
    );
  }
});

test('freePortBase() gives no port twice, although nobody listens on it yet', async () => {
  const replicas = 7;
  const bases = await Promise.all(Array.from({ length: 60 }, () => freePortBase(replicas)));
  const ports = bases
    .flatMap((base) => Array.from({ length: replicas }, (_, index) => addressesOf(base, index)))
    .flatMap((each) => [each.redisPort, each.clusterPort, each.peerPort, each.httpPort, each.adminPort]);
  assert.equal(new Set(ports).size, ports.length);
});
