import assert from 'node:assert/strict';
import dns from 'node:dns';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, isIP, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { freePort } from './free-port.ts';
import { listenAt, listeningAt, listeningDescriptors } from './listen.ts';

const NAME = 'kv.test';
const hasIPv6 = Object.values(networkInterfaces()).some((each) =>
  each?.some(({ address }) => address === '::1'),
);
const skip = !hasIPv6 && 'this system has no IPv6 loopback address';

function resolveNameTo(t: TestContext, ...addresses: readonly string[]): void {
  t.mock.method(dns, 'lookup', (host: string, _options: unknown, done: (...result: unknown[]) => void) => {
    const found = (host === NAME ? addresses : [host]).map((address) => ({ address, family: isIP(address) }));
    process.nextTick(done, null, found);
  });
}

function greeter(t: TestContext): Server {
  const server = createServer((socket) => socket.write('hello'));
  t.after(() => server.close());
  return server;
}

async function greeting(t: TestContext, host: string, port: number): Promise<string> {
  const socket = connect(port, host);
  t.after(() => socket.destroy());
  return String(await once(socket, 'data'));
}

for (const addresses of [
  ['127.0.0.1', '::1'],
  ['::1', '127.0.0.1'],
]) {
  test(`a server at a name for ${addresses.join(' and ')} serves and releases both`, { skip }, async (t) => {
    resolveNameTo(t, ...addresses);
    const [server, port] = [greeter(t), await freePort()];
    await listeningAt(server, { host: NAME, port });
    for (const address of addresses) assert.equal(await greeting(t, address, port), 'hello');
    assert.equal(await promisify(server.getConnections.bind(server))(), 2);
    assert.equal(new Set(listeningDescriptors(server)).size, 2);
    server.close();
    assert.deepEqual(listeningDescriptors(server), []);
    for (const address of addresses)
      await assert.rejects(greeting(t, address, port), { code: 'ECONNREFUSED' });
  });
}

test('an address of the other family that this machine lacks is left out', async (t) => {
  resolveNameTo(t, '127.0.0.1', '2001:db8::1');
  const server = greeter(t);
  await listeningAt(server, { host: NAME, port: 0 });
  assert.equal(await greeting(t, '127.0.0.1', (server.address() as AddressInfo).port), 'hello');
});

test('a port that is taken in the other family is an error', { skip }, async (t) => {
  resolveNameTo(t, '127.0.0.1', '::1');
  const [server, port] = [greeter(t), await freePort()];
  await listeningAt(greeter(t), { host: '::1', port });
  await assert.rejects(listeningAt(server, { host: NAME, port }), { code: 'EADDRINUSE' });
  assert.equal(server.listening, false);
});

test('a server that is closed while its name is resolved does not listen', async (t) => {
  resolveNameTo(t, '127.0.0.1');
  const server = greeter(t);
  listenAt(server, { host: NAME, port: 0 }, () => assert.fail('it listens'));
  await once(server.close(), 'close');
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(server.listening, false);
});
