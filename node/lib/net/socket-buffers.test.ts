import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { eventually } from '../testing/eventually.ts';
import { ConnectionLimiter } from './connection-limits.ts';
import { SocketBuffers } from './socket-buffers.ts';
import { kernelBytes, kernelQueues, withoutSocketTable as skip } from './testing/kernel-queues.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const STALLED_READERS = 60;
const LONG = Buffer.alloc(8 * MIB, 'long');
/** The kernel accepts this at once if its buffer is not limited, but the client's kernel does not. */
const REPLY = LONG.subarray(0, 400 * KIB);

class Port {
  freeBytes: number;
  readonly resets: string[] = [];
  readonly buffers = new SocketBuffers({
    freeBytes: () => this.freeBytes,
    onReset: (address) => this.resets.push(address),
  });
  readonly #server = createServer();
  readonly #sockets: Socket[] = [];

  static async open(t: TestContext, freeBytes: number, connectionsMax = Infinity): Promise<Port> {
    const port = new Port(t, freeBytes, connectionsMax);
    await once(port.#server.listen(0, '127.0.0.1'), 'listening');
    return port;
  }

  private constructor(t: TestContext, freeBytes: number, connectionsMax: number) {
    this.freeBytes = freeBytes;
    const limit = { callers: 'clients', max: Infinity, refusal: 'full', refused: () => undefined };
    new ConnectionLimiter(connectionsMax, undefined, this.buffers).guard(this.#server, limit);
    const timer = setInterval(() => this.buffers.review(), 10);
    t.after(async () => {
      for (const socket of this.#sockets) socket.destroy();
      this.#server.close();
      await eventually('all descriptors are released', () => this.buffers.closingCount === 0);
      clearInterval(timer);
    });
  }

  get number(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  /** Neither side reads until the test does. */
  async connect(): Promise<{ client: Socket; accepted: Socket }> {
    const client = connect(this.number, '127.0.0.1').pause();
    const [[accepted]] = (await Promise.all([once(this.#server, 'connection'), once(client, 'connect')])) as [
      [Socket],
      unknown,
    ];
    // Either side may be reset.
    for (const socket of [client, accepted]) this.#sockets.push(socket.on('error', () => undefined));
    return { client, accepted };
  }

  async connectMany(count: number): Promise<{ client: Socket; accepted: Socket }[]> {
    const pairs = [];
    while (pairs.length < count) pairs.push(await this.connect());
    return pairs;
  }

  /** Fills so many buffers that they are not negligible. */
  async addStalledReaders(): Promise<void> {
    for (const { accepted } of await this.connectMany(STALLED_READERS)) accepted.write(LONG);
    await eventually('the buffers are counted', () => this.buffers.heldBytes > 0);
  }
}

test(
  'readers that stop hold a part of the free memory, and later get all of their output',
  { skip },
  async (t) => {
    const port = await Port.open(t, 32 * MIB);
    const pairs = await port.connectMany(40);
    for (const { accepted } of pairs) accepted.end(LONG);
    await eventually('the buffers are counted', () => port.buffers.heldBytes > 4 * MIB);
    assert.ok(kernelBytes(port.number) < 16 * MIB, `${kernelBytes(port.number)} bytes`);
    for (const { client } of pairs.slice(0, 3)) assert.ok((await buffer(client)).equals(LONG));
    assert.deepEqual(port.resets, []);
  },
);

test('unread input is bounded, also on connections that were fast before', { skip }, async (t) => {
  const port = await Port.open(t, 32 * MIB);
  const pairs = [];
  while (pairs.length < 40) {
    const pair = await port.connect();
    pair.client.write(LONG.subarray(0, 2 * MIB));
    pair.accepted.resume();
    await eventually('the first input has arrived', () => pair.accepted.bytesRead === 2 * MIB);
    pair.accepted.pause();
    pairs.push(pair);
  }
  for (const { client } of pairs) client.end(LONG);
  await eventually('input waits in all sockets', () =>
    kernelQueues(port.number).every(({ receive }) => receive > 0),
  );
  assert.ok(kernelBytes(port.number) < 16 * MIB, `${kernelBytes(port.number)} bytes`);
  for (const { accepted } of pairs.slice(0, 3)) assert.ok((await buffer(accepted)).equals(LONG));
  assert.deepEqual(port.resets, []);
});

test(
  'when memory runs out, just enough stalled readers are reset, and no idle client',
  { skip },
  async (t) => {
    const port = await Port.open(t, 1024 * MIB);
    const idle = await port.connect();
    const pairs = await port.connectMany(100);
    for (const { accepted } of pairs) accepted.write(LONG);
    assert.ok(kernelBytes(port.number) > 16 * MIB);
    port.freeBytes = 16 * MIB;
    await eventually('the buffers fit', () => kernelBytes(port.number) <= 16 * MIB);
    assert.ok(kernelBytes(port.number) > 8 * MIB);
    assert.equal(port.resets.length, pairs.filter(({ accepted }) => accepted.destroyed).length);
    idle.accepted.end('still here');
    assert.equal(String(await buffer(idle.client)), 'still here');
  },
);

test(
  'a closed socket still delivers its output, and counts as a connection until then',
  { skip },
  async (t) => {
    const port = await Port.open(t, 128 * MIB, STALLED_READERS + 1);
    await port.addStalledReaders();
    const { client, accepted } = await port.connect();
    accepted.end(REPLY.subarray(0, 250 * KIB), () => accepted.destroy());
    await once(accepted, 'close');
    assert.equal(port.buffers.closingCount, 1);
    assert.equal(String(await buffer(connect(port.number, '127.0.0.1'))), 'full');
    assert.ok((await buffer(client)).equals(REPLY.subarray(0, 250 * KIB)));
    await eventually('its descriptor is released', () => port.buffers.closingCount === 0);
  },
);

test('closed sockets whose clients never read cannot fill the memory', { skip }, async (t) => {
  const port = await Port.open(t, 16 * MIB);
  // Otherwise the first few are left to the kernel, because they are negligible.
  await port.addStalledReaders();
  for (let count = 0; count < 200; count++) {
    const { accepted } = await port.connect();
    // Half of them are closed with output that the kernel has not accepted.
    accepted.write(count % 2 === 0 ? REPLY : LONG);
    await once(accepted.destroy(), 'close');
  }
  await eventually('the buffers fit', () => kernelBytes(port.number) <= 16 * MIB, 10_000);
});
