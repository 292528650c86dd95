/** These tests fail if a new version of Node.js changes the private handles of sockets. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { fstatSync, writeSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { readIntoBuffers } from './shared-read-buffer.ts';
import { descriptorOf, writeQueueBytes } from './socket-handles.ts';

async function connection(t: TestContext): Promise<{ server: Server; client: Socket; accepted: Socket }> {
  const server = createServer((socket) => t.after(() => socket.destroy()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  t.after(() => client.destroy());
  const [accepted] = (await once(server, 'connection')) as [Socket];
  return { server, client, accepted };
}

test('sockets and servers have a descriptor while they are open', async (t) => {
  const { server, client, accepted } = await connection(t);
  assert.ok(fstatSync(descriptorOf(server) ?? assert.fail()).isSocket());
  writeSync(descriptorOf(accepted) ?? assert.fail(), 'x');
  assert.deepEqual(await once(client, 'data'), [Buffer.from('x')]);
  assert.equal(descriptorOf(accepted.destroy()), undefined);
  assert.equal(descriptorOf(createServer()), undefined);
});

test('the write queue holds the part of a write that the kernel has not accepted', async (t) => {
  const { client, accepted } = await connection(t);
  const bytes = 64 * 1024 * 1024;
  accepted.write(Buffer.alloc(bytes));
  const queued = writeQueueBytes(accepted) ?? assert.fail();
  assert.ok(queued > 0 && queued < bytes, `${queued} bytes are queued`);
  client.resume();
  await once(accepted, 'drain');
  assert.equal(writeQueueBytes(accepted), 0);
});

test('a server on a shared descriptor can stop accepting connections and resume', async (t) => {
  const { server } = await connection(t);
  const program = `
    const { acceptControlOf } = await import(process.argv[1]);
    const server = net.createServer(() => console.log('accepted')).listen({ fd: 3 });
    const control = acceptControlOf(server);
    control.readStart();
    control.readStop();
    await events.once(net.connect(server.address().port, '127.0.0.1'), 'connect');
    // A server that still polled its descriptor would accept the connection in the next turns.
    for (let turn = 0; turn < 3; turn += 1) await new Promise(setImmediate);
    console.log('resuming');
    control.readStart();
    server.on('connection', () => process.exit());
  `;
  // This process is blocked meanwhile, so it does not accept the connection itself.
  const output = execFileSync(
    process.execPath,
    ['--eval', program, import.meta.resolve('./socket-handles.ts')],
    {
      stdio: ['ignore', 'pipe', 'pipe', descriptorOf(server)],
      encoding: 'utf8',
      timeout: 60_000,
    },
  );
  assert.equal(output, 'resuming\naccepted\n');
});

test('an accepted socket reads into the buffer that it is given', async (t) => {
  const { client, accepted } = await connection(t);
  const buffer = Buffer.alloc(1);
  assert.ok(readIntoBuffers(accepted, { nextBuffer: () => buffer, received: () => true }));
  client.end('x');
  await once(accepted.resume(), 'end');
  assert.equal(buffer.toString(), 'x');
});
