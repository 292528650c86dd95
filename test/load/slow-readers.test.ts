/**
 * Clients that read slowly or late, on a replica whose memory their replies exceed. The cases here need
 * the kernel's flow control, or the path from a socket to the replica's queues. The rules themselves are
 * tested in `node/src/flow/memory/slow-readers.test.ts`.
 *
 * `PIPELINE_REQUESTS=1000000 npm run test:cluster -- slow-readers` sends longer pipelines.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const KIB = 1024;
const MIB = KIB * KIB;
const PIPELINE_REQUESTS = Number(process.env['PIPELINE_REQUESTS'] ?? 50_000);
const ON_LINUX = { skip: process.platform !== 'linux' && 'this system has no /proc' };

const SCRIPT = "return string.rep('x', tonumber(ARGV[1]))";
const script = (bytes: number): string => request('EVAL', SCRIPT, '0', String(bytes));
const bulkBytes = (bytes: number): number => `$${bytes}\r\n\r\n`.length + bytes;

/** Counts the bytes that it receives. While it is slow, it reads about 600 KiB per second. */
class Reader {
  readonly socket: Socket;
  bytes = 0;
  isSlow = false;

  constructor(t: TestContext, port: number) {
    const callback = (bytes: number): boolean => {
      this.bytes += bytes;
      if (this.isSlow) setTimeout(() => this.socket.resume(), bytes / 600);
      return !this.isSlow;
    };
    this.socket = connect({ port, host: '127.0.0.1', onread: { buffer: Buffer.alloc(64 * KIB), callback } });
    this.socket.on('error', () => undefined);
    t.after(() => this.socket.destroy());
  }

  async receive(bytes: number): Promise<void> {
    await eventually(`${bytes} bytes arrive`, () => this.bytes >= bytes || this.socket.destroyed, 120_000);
    assert.ok(!this.socket.destroyed, `it was disconnected after ${this.bytes} bytes`);
  }
}

async function start(t: TestContext, memoryLimit: string) {
  const cluster = await RealCluster.start(t, 1, { memoryLimit });
  const { redisPort } = cluster.address(0);
  const client = await RespConnection.open(redisPort);
  t.after(() => client.close());
  const disconnects = (): string[] => cluster.lines(0).filter((line) => /closed the connection/.test(line));
  return { cluster, client, disconnects, open: () => new Reader(t, redisPort) };
}

function processorMs(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  return 10 * (Number(fields[11]) + Number(fields[12]));
}

test(
  'slow readers of long replies take turns, and other clients are served meanwhile',
  ON_LINUX,
  async (t) => {
    const { client, open, disconnects } = await start(t, '256MiB');
    const replyBytes = bulkBytes(8 * MIB);
    const readers = Array.from({ length: 6 }, open);
    for (const reader of readers) {
      reader.socket.write(script(8 * MIB));
      await reader.receive(replyBytes);
    }
    for (const reader of readers) {
      reader.isSlow = true;
      reader.socket.write(script(8 * MIB));
    }
    await eventually('a reader has read for a while', async () => {
      assert.equal(await client.ask('SET', 'k', 'v'), '+OK\r\n');
      assert.equal(await client.ask('GET', 'k'), '$1\r\nv\r\n');
      assert.equal(await client.ask('EVAL', SCRIPT, '0', '1'), '$1\r\nx\r\n');
      return readers.some(({ bytes }) => bytes > replyBytes + MIB);
    });
    assert.ok(
      readers.every(({ bytes }) => bytes < 2 * replyBytes),
      'the other client has not waited for the end of a reply',
    );
    for (const reader of readers) reader.isSlow = false;
    assert.deepEqual(disconnects(), []);
    await Promise.all(readers.map((reader) => reader.receive(2 * replyBytes)));
  },
);

test(
  'the replica is idle while it waits for a slow reader of unexpectedly long replies',
  ON_LINUX,
  async (t) => {
    const { cluster, open, disconnects } = await start(t, '256MiB');
    const reader = open();
    reader.isSlow = true;
    // The short replies come first, so that the replica has all other requests in its log at once.
    reader.socket.write(script(1).repeat(50) + script(8 * MIB).repeat(6));
    await reader.receive(MIB / 2);
    const [startMs, usedMs] = [performance.now(), processorMs(cluster.pid(0))];
    await reader.receive(1.5 * MIB);
    const load = (processorMs(cluster.pid(0)) - usedMs) / (performance.now() - startMs);
    reader.isSlow = false;
    assert.deepEqual(disconnects(), []);
    await reader.receive(50 * bulkBytes(1) + 6 * bulkBytes(8 * MIB));
    assert.ok(load < 0.5, `the replica has used ${load} processors`);
  },
);

test('a client that does not read delays no reads of others, and may go on later', async (t) => {
  const { client, open, disconnects } = await start(t, '256MiB');
  await client.ask('HSET', 'hash', 'long', 'v'.repeat(MIB), 'short', 'v');
  const reader = open();
  reader.socket.write(request('HGET', 'hash', 'short').repeat(50));
  await reader.receive(50 * bulkBytes(1));
  reader.socket.pause().write(request('HGET', 'hash', 'long').repeat(100));
  await eventually('the replies fill the memory', async () =>
    /omem=\d{8}/.test((await client.ask('CLIENT', 'LIST')) ?? ''),
  );
  for (let count = 0; count < 20; count += 1) assert.equal(await client.ask('HLEN', 'hash'), ':2\r\n');
  assert.deepEqual(disconnects(), []);
  reader.socket.resume();
  await reader.receive(50 * bulkBytes(1) + 100 * bulkBytes(MIB));
});

test('pipelines of ordinary sizes may be written completely before their replies are read', async (t) => {
  const { client, open } = await start(t, '512MiB');
  await client.ask('SET', 'long', 'v'.repeat(MIB));
  const keys = Array.from({ length: PIPELINE_REQUESTS }, (_, index) => `user:${index % 100_000}:profile`);
  const value = 'v'.repeat(100);
  const pipelines = [
    [keys.map((key) => request('SET', key, value)).join(''), keys.length * '+OK\r\n'.length],
    [keys.map((key) => request('GET', key)).join(''), keys.length * bulkBytes(value.length)],
    [request('GET', 'long').repeat(200), 200 * bulkBytes(MIB)],
  ] as const;
  for (const [text, bytes] of pipelines) {
    const reader = open();
    await once(reader.socket, 'connect');
    await new Promise((resolve) => reader.socket.pause().write(text, resolve));
    reader.socket.resume();
    await reader.receive(bytes);
    assert.equal(reader.bytes, bytes);
  }
});
