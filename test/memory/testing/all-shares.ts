/** Fills every share of the memory at once, and then sends the requests that take all that is left. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { poll } from '../../testing/poll.ts';
import { RealGateway } from '../../testing/real-gateway.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import type { LimitedCluster } from './limited-cluster.ts';

/** Only a failing run reaches this timeout. */
const WAIT_MS_MAX = 180_000;
const WORKERS = 9_500;
const SLOW_READERS = 100;
const VALUE_BYTES = 100_000;

/** Small keys cannot make way, whereas long values must go to disk. */
export const FILLINGS = {
  'small keys': "for i = 1, 2000 do redis.call('SET', ARGV[1] .. ':' .. i, 1, 'EX', 86400) end",
  'jobs with long values':
    "for i = 1, 2000 do redis.call('HSET', ARGV[1] .. ':' .. i, 'data', ('x'):rep(300)) end",
} as const;

export const RUNAWAYS = [
  'local t = {} while true do t[#t + 1] = {} end',
  // Strings of this length waste the most of V8's pages.
  "local t = {} while true do t[#t + 1] = (('x'):rep(88000) .. #t):upper() end",
  "local t = {} for i = 1, 1e9 do t['k' .. i] = i end",
  "local t = {} while true do t[#t + 1] = redis.call('LRANGE', 'values', 0, -1) end",
  "for i = 1, 1e9 do redis.call('DEL', 'key:' .. math.floor(i / 2000) .. ':' .. i % 2000) redis.call('SET', 'new:' .. i, i) end",
];

/** With `isDataFull` false, the data stays small, so that requests may take the most. */
export async function fillsAllShares(
  cluster: LimitedCluster,
  filling: string,
  isDataFull = true,
): Promise<void> {
  const [first, ...others] = cluster.replicas.map(({ addresses }) => addresses);
  const port = first?.redisPort ?? assert.fail('the cluster has ended');
  const admin = await poll('the cluster has a quota', () => openIfAgreed(port), WAIT_MS_MAX);
  const ask = async (...words: string[]): Promise<string> => {
    const reply = await admin.ask(...words);
    cluster.assertAlive();
    return reply ?? assert.fail('the connection was closed');
  };
  const exhaust = async (request: (at: number) => string[]): Promise<void> => {
    let at = 0;
    while (!(await ask(...request(at))).startsWith('-OOM')) at += 1;
  };
  const gateway = await RealGateway.start([port, ...others.map(({ redisPort }) => redisPort)]);
  const sockets: Socket[] = [];
  const open = async (request: string): Promise<void> => {
    // A connection that is refused or cut has done its part.
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    sockets.push(socket.pause());
    await once(socket, 'connect');
    socket.write(request);
  };
  try {
    await ask('SET', 'value', 'v'.repeat(VALUE_BYTES));
    for (let at = 0; at < 30; at += 1) await ask('RPUSH', 'values', 'v'.repeat(VALUE_BYTES));

    // The data, up to the ceiling of workers.
    if (isDataFull) {
      await exhaust((at) => ['EVAL', filling, '0', `key:${at}`]);
      await exhaust((at) => ['EVAL', `redis.call('LREM', 'values', 1, '') ${filling}`, '0', `more:${at}`]);
    } else for (let at = 0; at < 100; at += 1) await ask('EVAL', filling, '0', `key:${at}`);

    // The histories of messages and of changes.
    await ask('CONFIG', 'SET', 'notify-keyspace-events', 'EA');
    await (await RespConnection.open(gateway.port)).ask('PSUBSCRIBE', '__keyevent@1__:*');
    const pairs = Array.from({ length: 500 }, (_, at) => [
      ['PUBLISH', 'news', 'm'.repeat(1000)],
      ['EXPIRE', `key:0:${at + 1}`, '90000'],
    ]);
    for (let round = 0; round < 60; round += 1) await admin.pipeline(pairs.flat());

    // Client memory, connections, blocked clients and subscriptions.
    const subscriber = await RespConnection.open(port);
    for (let at = 0; at < SLOW_READERS; at += 1) await open('GET value\r\n'.repeat(100));
    for (let at = 0; at < WORKERS; at += 1) await open(`BRPOP queue:${at} 0\r\n`);
    for (let at = 0; ; at += 1) {
      const reply = await subscriber.ask('SUBSCRIBE', String(at).padEnd(VALUE_BYTES, 'x'));
      if (reply?.startsWith('*') !== true) break;
    }

    // The copies for a snapshot, and the memory of a request.
    for (const script of RUNAWAYS) {
      await ask('BGSAVE');
      assert.match(await ask('EVAL', script, '0'), /^-ERR .*budget of \d+ bytes/, script);
    }
    const removed = await ask(
      'EVAL',
      "for i = 1, 2000 do redis.call('DEL', 'key:1:' .. i) end return 1",
      '0',
    );
    assert.equal(removed, ':1\r\n', 'the store can still be cleaned');
  } finally {
    for (const socket of sockets) socket.destroy();
    await gateway.close();
  }
}

/** In a new cluster, the limits are those of the smallest replica until all members have connected. */
async function openIfAgreed(port: number): Promise<RespConnection | false> {
  const connection = await RespConnection.open(port).catch(() => undefined);
  if (connection === undefined) return false;
  if (/^data_quota_volume:[1-9]/m.test((await connection.ask('INFO', 'memory')) ?? '')) return connection;
  connection.close();
  return false;
}
