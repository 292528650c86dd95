import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { test } from 'node:test';
import type { TestContext } from 'node:test';
import { readIntoBuffers, readWithSharedBuffer } from './shared-read-buffer.ts';

/** Both ends of a connection, the accepted one first. */
async function openPair(context: TestContext): Promise<[Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  context.after(() => {
    client.destroy();
    accepted.destroy();
  });
  return [accepted, client];
}

test('this Node.js reads accepted sockets into one buffer: if not, look how `onread` sets it in lib/net.js', async (t) => {
  const memory = new Set<ArrayBufferLike>();
  for (let sockets = 0; sockets < 2; sockets += 1) {
    const [accepted, client] = await openPair(t);
    const received = new Promise<string>((resolve) => {
      const isShared = readWithSharedBuffer(accepted, (chunk) => {
        memory.add(chunk.buffer);
        resolve(chunk.latin1Slice());
      });
      assert.ok(isShared, 'Node.js has the fields of `onread`');
    });
    client.write(`request ${sockets}`);
    assert.equal(await received, `request ${sockets}`);
  }
  assert.equal(memory.size, 1);
});

test('a socket with the shared buffer can be paused, goes on where it stopped, and ends', async (t) => {
  const [accepted, client] = await openPair(t);
  const sent = Buffer.alloc(4 * 1024 * 1024, 'a request of a client, ');
  const chunks: Buffer[] = [];
  readWithSharedBuffer(accepted, (chunk) => {
    assert.ok(!accepted.isPaused(), 'a paused socket reads nothing');
    chunks.push(Buffer.from(chunk));
    accepted.pause();
    setImmediate(() => accepted.resume());
  });
  client.end(sent);
  await once(accepted, 'end');
  assert.ok(Buffer.concat(chunks).equals(sent));
  accepted.end('a reply after the end of the requests');
  const [reply] = (await once(client, 'data')) as [Buffer];
  assert.equal(reply.latin1Slice(), 'a reply after the end of the requests');
});

test('a reader gets the bytes in its own buffers, also while the socket is paused now and then', async (t) => {
  const [accepted, client] = await openPair(t);
  const memory = Buffer.alloc(5 * 1024 * 1024);
  let filled = 0;
  const isDirect = readIntoBuffers(accepted, {
    nextBuffer: () => memory.subarray(filled),
    received(bytes) {
      filled += bytes;
      return accepted.push(memory.subarray(filled - bytes, filled));
    },
  });
  assert.ok(isDirect, 'Node.js has the fields of `onread`');
  const chunks: Buffer[] = [];
  accepted.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    accepted.pause();
    setImmediate(() => accepted.resume());
  });
  const sent = Buffer.alloc(4 * 1024 * 1024, 'a frame of a peer, ');
  client.write(sent.subarray(0, 10));
  await once(accepted, 'data');
  client.end(sent.subarray(10));
  await once(accepted, 'end');
  assert.ok(Buffer.concat(chunks).equals(sent));
  assert.ok(memory.subarray(0, filled).equals(sent));
});
