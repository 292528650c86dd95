/**
 * Large replies and slow readers on a real replica. `REPLY_MIB=1024 npm run test:cluster -- large-replies`
 * sends replies of 1 GiB.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { crc32 } from 'node:zlib';
import { request } from '../../node/src/servers/resp/testing/raw-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const MIB = 2 ** 20;
const REPLY_MIB = Number(process.env['REPLY_MIB'] ?? 128);
const ELEMENT_BYTES = 32 * 1024;
const COUNT = (REPLY_MIB * MIB) / ELEMENT_BYTES;
/** What a streamed reply may add to the replica's memory, mostly as garbage. */
const GROWTH_BYTES_MAX = 64 * MIB;
const ON_LINUX = { skip: process.platform !== 'linux' && 'this system has no /proc' };

const element = (index: number): string => String(index).padStart(8, '0').padEnd(ELEMENT_BYTES, 'x');
const bulk = (text: string): string => `$${text.length}\r\n${text}\r\n`;
const indexes = (count = COUNT): number[] => Array.from({ length: count }, (_, index) => index);

interface Replica {
  readonly cluster: RealCluster;
  readonly client: RespConnection;
  open(): Socket;
}

async function start(t: TestContext, memoryMiB: number): Promise<Replica> {
  const cluster = await RealCluster.start(t, 1, { memoryLimit: `${memoryMiB}MiB` });
  const { redisPort } = cluster.address(0);
  const client = await RespConnection.open(redisPort);
  t.after(() => client.close());
  const open = (): Socket => {
    const socket = connect(redisPort, '127.0.0.1').on('error', () => undefined);
    t.after(() => socket.destroy());
    return socket;
  };
  return { cluster, client, open };
}

/** Returns by how much the resident memory of the replica has grown at its peak during `work`. */
async function peakGrowth({ cluster }: Replica, work: () => Promise<void>): Promise<number> {
  const directory = `/proc/${cluster.pid(0)}`;
  const peak = (): number =>
    1024 * Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`${directory}/status`, 'utf8'))?.[1]);
  writeFileSync(`${directory}/clear_refs`, '5');
  const before = peak();
  await work();
  return peak() - before;
}

async function digestOf(chunks: AsyncIterable<Uint8Array> | Iterable<string>): Promise<string> {
  let checksum = 0;
  let bytes = 0;
  for await (const chunk of chunks) {
    checksum = crc32(chunk, checksum);
    bytes += chunk.length;
  }
  return `${bytes} bytes, checksum ${checksum}`;
}

function* listOf(header: string, text: (index: number) => string): Generator<string> {
  yield header;
  for (const index of indexes()) yield text(index);
}

const entry = (index: number): string =>
  `*2\r\n${bulk(`${index + 1}-0`)}*2\r\n${bulk('f')}${bulk(element(index))}`;
const member = (index: number): string => bulk(element(index));

type Read = readonly [words: string[], header: string, text: typeof member];

/** The Lua arguments of the command that stores element `e` with index `i`, and the reads of all elements. */
const READS: readonly (readonly [string, ...Read[]])[] = [
  ["'RPUSH', 'k', e", [['LRANGE', 'k', '0', '-1'], `*${COUNT}\r\n`, member]],
  ["'SET', 'k' .. i, e", [['MGET', ...indexes().map((index) => `k${index}`)], `*${COUNT}\r\n`, member]],
  [
    "'XADD', 'k', (i + 1) .. '-0', 'f', e",
    [['XRANGE', 'k', '-', '+'], `*${COUNT}\r\n`, entry],
    [['XREAD', 'STREAMS', 'k', '0'], `*1\r\n*2\r\n${bulk('k')}*${COUNT}\r\n`, entry],
  ],
  ["'SET', e, ''", [['KEYS', '*'], `*${COUNT}\r\n`, member]],
  ["'ZADD', 'k', i, e", [['ZRANGE', 'k', '0', '-1'], `*${COUNT}\r\n`, member]],
  ["'HSET', 'k', i, '00000000' .. padding", [['HVALS', 'k'], `*${COUNT}\r\n`, () => member(0)]],
];

/** A script makes the elements, because sending them through the log would take most of the test's time. */
async function fill({ client }: Replica, store: string, count = COUNT): Promise<void> {
  const source = `
    local padding = string.rep('x', ${ELEMENT_BYTES - 8})
    for i = tonumber(ARGV[1]), ARGV[1] + 127 do
      local e = string.format('%08d', i) .. padding
      redis.call(${store})
    end`;
  assert.equal(await client.ask('FLUSHALL'), '+OK\r\n');
  for (let from = 0; from < count; from += 128)
    assert.equal(await client.ask('EVAL', source, '0', String(from)), '$-1\r\n');
}

async function assertStreamed(
  t: TestContext,
  replica: Replica,
  name: string,
  receive: () => Promise<AsyncIterable<Uint8Array>> | Socket,
  expected: Iterable<string>,
): Promise<void> {
  let digest = '';
  const growth = await peakGrowth(replica, async () => {
    digest = await digestOf(await receive());
  });
  t.diagnostic(`${name}: ${digest}; the replica grew by ${Math.round(growth / MIB)} MiB`);
  assert.equal(digest, await digestOf(expected), name);
  assert.ok(growth < GROWTH_BYTES_MAX, `${name} took ${growth} bytes`);
}

test('a reply as large as all data takes little memory', ON_LINUX, async (t) => {
  const replica = await start(t, Math.max(1024, 4 * REPLY_MIB));
  for (const [store, ...reads] of READS) {
    await fill(replica, store);
    for (const [words, header, text] of reads) {
      const receive = (): Socket => replica.open().end(request(...words));
      await assertStreamed(t, replica, words[0] as string, receive, listOf(header, text));
    }
  }
});

test('so does a long string, over Redis and HTTP', ON_LINUX, async (t) => {
  const replica = await start(t, 3 * 1024);
  const count = Math.min(COUNT, (256 * MIB) / ELEMENT_BYTES);
  await fill(replica, "'APPEND', 'k', e", count);
  const value = (): string[] => indexes(count).map(element);
  const get = (): Socket => replica.open().end(request('GET', 'k'));
  await assertStreamed(t, replica, 'GET', get, [`$${count * ELEMENT_BYTES}\r\n`, ...value(), '\r\n']);
  for (const query of ['', '?consistency=stale']) {
    const url = `http://127.0.0.1:${replica.cluster.address(0).httpPort}/v1/kv/k${query}`;
    const fetchBody = async () => (await fetch(url)).body as AsyncIterable<Uint8Array>;
    await assertStreamed(t, replica, `HTTP GET${query}`, fetchBody, value());
  }
});

const SCRIPT = "return string.rep('x', tonumber(ARGV[1]))";
const script = (bytes: number): string => request('EVAL', SCRIPT, '0', String(bytes));

test(
  'a small replica answers a pipeline of scripts with large replies, and outlasts clients that read nothing',
  ON_LINUX,
  async (t) => {
    const replica = await start(t, 256);
    const { client, cluster } = replica;
    const cuts = (): number =>
      cluster.lines(0).filter((line) => /has not read \d+ bytes of replies/.test(line)).length;
    await fill(replica, "'RPUSH', 'list', e", 512);
    const growth = await peakGrowth(replica, async () => {
      // The small replies come first, so that the replica has all the large requests in its log at once.
      const pipeline = replica.open().end(script(1).repeat(50) + script(4 * MIB).repeat(50));
      const expected = [bulk('x').repeat(50), ...Array<string>(50).fill(bulk('x'.repeat(4 * MIB)))];
      assert.equal(await digestOf(pipeline), await digestOf(expected));

      const list = await digestOf(['*128\r\n', ...indexes(128).map(member)]);
      const streams = indexes(64).map(() => replica.open());
      for (const socket of streams) socket.end(request('LRANGE', 'list', '0', '127'));
      await once(streams[0] as Socket, 'readable');
      assert.equal(await client.ask('LLEN', 'list'), ':512\r\n');
      assert.deepEqual(new Set(await Promise.all(streams.map(digestOf))), new Set([list]));

      const stopped = indexes(12).map(() => replica.open());
      for (const socket of stopped) socket.write(script(8 * MIB).repeat(3));
      await eventually('a client that reads nothing is disconnected', () => cuts() > 0);
      assert.equal(await client.ask('EVAL', SCRIPT, '0', '2'), bulk('xx'));
      assert.ok(cuts() < 8, 'the script has not waited for one such client after the other');
      // Otherwise the replica waits for them when it shuts down.
      for (const socket of stopped) socket.destroy();
    });
    t.diagnostic(`the replica grew by ${Math.round(growth / MIB)} MiB`);
    assert.ok(growth < 160 * MIB, `${growth} bytes`);
  },
);
