/** A gateway with the smallest memory limit serves bad input, long pipelines and many connections. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { inTime } from '../../node/lib/testing/eventually.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { RespConnection } from '../testing/resp-connection.ts';

const ON_LINUX = { skip: process.platform !== 'linux' && 'this system has no /proc' };

const MIB = 1024 * 1024;
const MEBIBYTE = 'x'.repeat(MIB);

async function startSmall(t: TestContext, cluster: RealCluster): Promise<RealGateway> {
  // The first start fills the compile cache. Stripping types takes memory that an installation never needs.
  await (await RealGateway.start(cluster)).close();
  return await RealGateway.start(cluster, { t, args: ['--memory-limit=128MiB'] });
}

function mebibytesOf({ pid }: RealGateway, field: 'VmHWM' | 'RssFile'): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.ceil(Number(new RegExp(`${field}:\\s*(\\d+)`).exec(status)?.[1]) / 1024);
}

function assertWithinLimit(t: TestContext, gateway: RealGateway, limitMebibytes = 128): void {
  const peakMebibytes = mebibytesOf(gateway, 'VmHWM');
  const text = `peak resident memory: ${peakMebibytes} of ${limitMebibytes} MiB`;
  t.diagnostic(text);
  assert.ok(peakMebibytes <= limitMebibytes, text);
}

/** Writes all input before it reads, and returns the output up to the end of the connection. */
async function exchange(port: number, input: readonly string[]): Promise<string> {
  const socket = connect({ port, host: '127.0.0.1', allowHalfOpen: true });
  const write = promisify<string, void>(socket.write.bind(socket));
  for (const piece of input) await inTime('the input is taken', write(piece));
  return (await inTime('the connection ends', buffer(socket.end()))).latin1Slice();
}

function setRequest(mebibytes: number): string[] {
  return [
    `*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$${mebibytes * MIB}\r\n`,
    ...Array.from({ length: mebibytes }, () => MEBIBYTE),
    '\r\n',
  ];
}

test('malformed and oversized input gets the errors of the replica', ON_LINUX, async (t) => {
  const cluster = await RealCluster.start(t, 1, SMALL_REPLICAS);
  const gateway = await startSmall(t, cluster);
  for (const input of [
    ['PING\r\n*1\r\n$x\r\n'],
    ['*99999999999\r\n'],
    ['*1\r\n$999999999999\r\n'],
    ['SET k "open\r\n'],
    [MEBIBYTE, MEBIBYTE],
    [...setRequest(200), 'PING\r\n'],
  ]) {
    const expected = await exchange(cluster.address(0).redisPort, input);
    assert.match(expected, /^-/m);
    assert.equal(await exchange(gateway.port, input), expected);
  }
  await gateway.reaches(0, 'buffered_bytes');
  assertWithinLimit(t, gateway);
});

test(
  'a long pipeline that is written before it is read runs once, although the leader dies',
  ON_LINUX,
  async (t) => {
    const cluster = await RealCluster.start(t);
    const gateway = await startSmall(t, cluster);
    const leader = await cluster.leader();
    const count = THOROUGH ? 1_000_000 : 100_000;
    const half = '*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n'.repeat(count / 2);
    const output = exchange(gateway.port, [half, 'RPUSH half done\r\n', half]);
    await (await RespConnection.open(gateway.port)).ask('BLPOP', 'half', '0');
    await cluster.kill(leader);
    const expected = Array.from({ length: count }, (_, index) => `:${index + 1}\r\n`).toSpliced(
      count / 2,
      0,
      ':1\r\n',
    );
    assert.ok((await output) === expected.join(''), `the output ends with ${(await output).slice(-200)}`);
    assertWithinLimit(t, gateway);
  },
);

test('values that exceed the buffers, alone or together, pass through', ON_LINUX, async (t) => {
  const gateway = await startSmall(t, await RealCluster.start(t, 1));
  for (const [clients, mebibytes] of [
    [1, 48],
    [THOROUGH ? 20 : 5, 10],
    [THOROUGH ? 200 : 50, 1],
  ] as const) {
    const expected = `+OK\r\n$${mebibytes * MIB}\r\n${MEBIBYTE.repeat(mebibytes)}\r\n`;
    const run = async (): Promise<void> => {
      const output = await exchange(gateway.port, [...setRequest(mebibytes), 'GET k\r\n']);
      assert.ok(output === expected, `${output.length} bytes for ${mebibytes} MiB: ${output.slice(0, 200)}`);
    };
    await Promise.all(Array.from({ length: clients }, run));
    // With full buffers, the kernel may have to drop pages of the Node.js executable. 24 MiB remain for them.
    assertWithinLimit(t, gateway, 104 + mebibytesOf(gateway, 'RssFile'));
  }
});

test('a blocked request does not keep the answered input that arrived with it', ON_LINUX, async (t) => {
  const gateway = await startSmall(t, await RealCluster.start(t, 1));
  const input = `PING${' '.repeat(60_000)}\r\nBLPOP empty-list 0\r\n`;
  for (let count = 0; count < 1_500; count += 1) {
    const socket = connect(gateway.port, '127.0.0.1');
    socket.write(input);
    await once(socket, 'data');
  }
  assertWithinLimit(t, gateway);
});

test(
  '1,000 busy connections fit in 128 MiB, and all survive the death of the leader',
  ON_LINUX,
  async (t) => {
    const cluster = await RealCluster.start(t);
    const gateway = await startSmall(t, cluster);
    const leader = await cluster.leader();
    const clients = await Promise.all(Array.from({ length: 1_000 }, () => RespConnection.open(gateway.port)));
    const count = async (client: RespConnection, index: number): Promise<void> => {
      for (let round = 1; round <= 20; round += 1) {
        assert.equal(await client.ask('INCR', `n${index}`), `:${round}\r\n`);
        if (index === 0 && round === 10) await cluster.kill(leader);
      }
    };
    await inTime('all connections have counted', Promise.all(clients.map(count)));
    assert.equal(await gateway.metric('connections'), 1_000);
    assertWithinLimit(t, gateway);
  },
);
