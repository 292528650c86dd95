import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test } from 'node:test';
import { DirectWriter } from './direct-writer.ts';

async function connectedSockets(): Promise<{ client: Socket; accepted: Socket }> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  return { client, accepted: accepted as Socket };
}

test('bytes arrive whole and in order when the kernel takes only a part of them', async () => {
  const { client, accepted } = await connectedSockets();
  const writer = new DirectWriter(accepted);
  let sent = '';
  for (let index = 0; accepted.writableLength < 100_000; index += 1) {
    const text = `${index}\xff`.repeat(3_001);
    writer.write(text);
    sent += text;
  }
  assert.ok(accepted.bytesWritten < sent.length, 'the first bytes went past the stream');
  accepted.end();
  assert.ok((await buffer(client)).equals(Buffer.from(sent, 'latin1')));
});

test('a write to a client that is gone closes the socket with the error', async () => {
  const { client, accepted } = await connectedSockets();
  client.resetAndDestroy();
  new DirectWriter(accepted).write('+OK\r\n');
  const [error] = (await once(accepted, 'error')) as [Error];
  assert.match(error.message, /ECONNRESET|EPIPE/);
});

test('nothing for a closed socket reaches one that has its descriptor now', async () => {
  const closed = await connectedSockets();
  const writer = new DirectWriter(closed.accepted);
  closed.accepted.destroy();
  closed.client.destroy();
  const { client, accepted } = await connectedSockets();
  writer.write('for another client');
  accepted.end();
  assert.equal((await buffer(client)).length, 0);
});
