import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { InvalidResp } from '../redis/resp-reader.ts';
import { RespClient } from './resp-client.ts';

async function connected(t: TestContext): Promise<{ client: RespClient<unknown>; peer: Socket }> {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const client = new RespClient<unknown>(connect((server.address() as AddressInfo).port, '127.0.0.1'), {
    nil: null,
    scalar: (_type, text) => text,
    aggregate: (_type, items) => items,
  });
  const [peer] = (await once(server, 'connection')) as [Socket];
  t.after(() => peer.destroy());
  return { client, peer };
}

test('replies are read in order, also when they arrive in pieces or before the connection closes', async (t) => {
  const { client, peer } = await connected(t);
  client.write([['GET', '\xff']]);
  const [request] = (await once(peer, 'data')) as [Buffer];
  assert.equal(request.toString('latin1'), '*2\r\n$3\r\nGET\r\n$1\r\n\xff\r\n');
  peer.write('+a\r\n$2\r\nb');
  assert.deepEqual(await client.read(1), ['a']);
  peer.end('c\r\n$-1\r\n');
  await once(client.socket, 'close');
  assert.equal(client.isOpen, false);
  assert.deepEqual(await client.read(2), ['bc', null]);
  await assert.rejects(client.read(1), /the connection was closed/);
});

test('a waiting read fails with the reason for which the connection ended', async (t) => {
  const silent = await connected(t);
  const waiting = silent.client.read(1);
  silent.client.socket.destroy(new Error('timed out'));
  await assert.rejects(waiting, /timed out/);

  const foreign = await connected(t);
  foreign.peer.write('HTTP/1.1 400 Bad Request\r\n');
  await assert.rejects(foreign.client.read(1), InvalidResp);
  assert.equal(foreign.client.isOpen, false);
});

test('a detached socket delivers its bytes unparsed', async (t) => {
  const { client, peer } = await connected(t);
  const socket = client.detach();
  peer.end('REDIS0011');
  assert.equal(Buffer.concat(await socket.toArray()).toString(), 'REDIS0011');
});
