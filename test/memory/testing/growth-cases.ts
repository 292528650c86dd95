/** Clients whose requests are accepted over the quota, or take memory that is not data. For 256 MiB. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { folderOf, installAll } from '../../programs/testing/languages.ts';
import { poll } from '../../testing/poll.ts';
import { RealGateway } from '../../testing/real-gateway.ts';
import { type RawReply, RespConnection } from '../../testing/resp-connection.ts';
import { indexedStore } from './indexed-store.ts';
import { largestDocument } from './largest-document.ts';
import type { LimitedCluster } from './limited-cluster.ts';

const MIB = 1024 * 1024;
const SAFE_BYTES = 36 * MIB;
/** Only a failing run reaches this timeout. */
const WAIT_MS_MAX = 120_000;
const REPLACE = "redis.call('DEL', KEYS[1]) return redis.call('SET', KEYS[1], ARGV[1])";

const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, at) => `${prefix}:${at}`);

function portOf({ replicas }: LimitedCluster, index = 0): number {
  return replicas[index % replicas.length]?.addresses.redisPort ?? assert.fail('the cluster has ended');
}

async function figure(connection: RespConnection, name: string): Promise<number> {
  return Number(new RegExp(`^${name}:(\\d+)`, 'm').exec((await connection.ask('INFO')) ?? '')?.[1]);
}

async function until(cluster: LimitedCluster, what: string, holds: () => Promise<boolean>): Promise<void> {
  const holdsIfAlive = (): Promise<boolean> => {
    cluster.assertAlive();
    return holds();
  };
  await poll(what, holdsIfAlive, WAIT_MS_MAX);
}

/** Waits until the replica has applied the quota. The connection ends with the cluster. */
async function connect(cluster: LimitedCluster, index = 0): Promise<RespConnection> {
  await until(cluster, 'the replica knows the quota', async () => {
    const probe = await RespConnection.open(portOf(cluster, index)).catch(() => undefined);
    return (
      probe !== undefined && (await figure(probe, 'maxmemory').finally(() => probe.close())) === SAFE_BYTES
    );
  });
  return await RespConnection.open(portOf(cluster, index));
}

/** Sends at most `count` requests, of which the last must get `OOM`. */
async function exhaust(
  connection: RespConnection,
  count: number,
  request: (at: number) => string[],
): Promise<void> {
  for (let at = 0; at < count; at += 1) {
    const reply = (await connection.ask(...request(at))) ?? assert.fail('the connection was closed');
    if (reply.startsWith('-OOM')) return;
  }
  assert.fail(`GrowthHasCeiling: ${count} requests were accepted`);
}

async function assertCeiling(connection: RespConnection, bytesMax: number): Promise<void> {
  const bytes = await figure(connection, 'used_memory');
  assert.ok(bytes > bytesMax - 1000 && bytes <= bytesMax, `GrowthHasCeiling: the data takes ${bytes} bytes`);
}

async function scriptsBesideQueue(cluster: LimitedCluster): Promise<void> {
  assert.equal((await installAll(['node'])).get('node'), undefined);
  const connection = await connect(cluster);
  const application = path.join(import.meta.dirname, 'bullmq.mjs');
  const bullmq = (action: string): Promise<unknown> =>
    promisify(execFile)(process.execPath, [application, action, String(portOf(cluster))], {
      cwd: folderOf('node'),
      timeout: WAIT_MS_MAX,
    });
  await bullmq('fill');
  // Smaller and smaller values leave no room below the ceiling.
  for (const length of [100_000, 2_000, 1])
    await exhaust(connection, 3_000, (at) => ['EVAL', REPLACE, '1', `${length}:${at}`, 'x'.repeat(length)]);
  await assertCeiling(connection, (SAFE_BYTES * 17) / 16);
  await bullmq('drain');
  assert.equal(await connection.ask('SET', 'after', 'the jobs'), '+OK\r\n');
}

async function pendingEntries(cluster: LimitedCluster): Promise<void> {
  const connection = await connect(cluster);
  await connection.ask('EVAL', "for i = 1, 5000 do redis.call('XADD', 's', i, 'f', 'v') end", '0');
  for (const group of names('g', 50)) await connection.ask('XGROUP', 'CREATE', 's', group, '0');
  await exhaust(connection, 1_000, (at) => ['SET', `filler:${at}`, 'x'.repeat(100_000)]);
  await exhaust(connection, 50, (at) => ['XREADGROUP', 'GROUP', `g:${at}`, 'c', 'STREAMS', 's', '>']);
  await assertCeiling(connection, (SAFE_BYTES * 35) / 32);
  assert.equal(await connection.ask('XACK', 's', 'g:0', '1'), ':1\r\n');
}

/** Connects 1,000 clients to one replica, and waits until each is blocked or has been refused. */
async function blockedClients(cluster: LimitedCluster, request: (client: number) => string[]): Promise<void> {
  const connection = await connect(cluster);
  const clients: RespConnection[] = [];
  while (clients.length < 1_000) clients.push(await RespConnection.open(portOf(cluster)));
  const replies: RawReply[] = [];
  for (const [at, client] of clients.entries())
    void client.ask(...request(at)).then((reply) => replies.push(reply));
  await until(
    cluster,
    'all clients are blocked or answered',
    async () => (await figure(connection, 'blocked_clients')) + replies.length === clients.length,
  );
  assert.ok(replies.length < clients.length);
  assert.ok(replies.some((reply) => reply?.startsWith('-OOM this command cannot block')));
  assert.equal(await connection.ask('BLPOP', 'jobs', '0.01'), '*-1\r\n', 'an ordinary worker can block');
  for (const client of clients) client.close();
  await until(
    cluster,
    'the memory is free',
    async () => (await figure(connection, 'mem_blocked_clients')) === 0,
  );
}

async function subscriptions(cluster: LimitedCluster): Promise<void> {
  for (const index of cluster.replicas.keys())
    await exhaust(await connect(cluster, index), 1_000, (at) => [
      'SUBSCRIBE',
      `${index}:${at}`.padEnd(100_000, 'x'),
    ]);
  // A script makes the leader write all subscriber counts to the log.
  const publish = "return redis.call('PUBLISH', 'none', '')";
  assert.equal(await (await connect(cluster)).ask('EVAL', publish, '0'), ':0\r\n');
}

async function leakedConnections(cluster: LimitedCluster): Promise<void> {
  const connection = await connect(cluster);
  const leaked: RespConnection[] = [];
  let reply: RawReply = '+PONG\r\n';
  while (reply === '+PONG\r\n') {
    const next = await RespConnection.open(portOf(cluster));
    leaked.push(next);
    reply = await next.ask('PING');
  }
  assert.ok(leaked.length > 3_000 && leaked.length < 5_000, `${leaked.length} connections were accepted`);
  await until(
    cluster,
    'the connections are charged to the account',
    async () => (await figure(connection, 'script_memory_available')) < 32 * MIB,
  );
  assert.equal(await connection.ask('SET', 'still', 'writable'), '+OK\r\n');
  for (const each of leaked) each.close();
  await until(
    cluster,
    'the memory is free again',
    async () => (await figure(connection, 'script_memory_available')) > 64 * MIB,
  );
}

/** A subscriber behind a gateway makes every replica keep the recent messages and notifications. */
async function messageHistories(cluster: LimitedCluster): Promise<void> {
  const connection = await connect(cluster);
  const gateway = await RealGateway.start(cluster.replicas.map(({ addresses }) => addresses.redisPort));
  try {
    assert.equal(await connection.ask('CONFIG', 'SET', 'notify-keyspace-events', 'EA'), '+OK\r\n');
    await (await RespConnection.open(gateway.port)).ask('PSUBSCRIBE', '__keyevent@1__:*');
    await exhaust(connection, 1_000, (at) => ['SET', `filler:${at}`, 'x'.repeat(100_000)]);
    await connection.ask('DEL', ...names('filler', 5));
    for (const length of [1_000, 10, 1_000, 100_000]) {
      const pair = [
        ['PUBLISH', 'news', 'm'.repeat(length)],
        ['SET', 'k'.repeat(Math.min(length, 1_000)), '1'],
      ];
      const requests = Array.from({ length: length > 1_000 ? 5 : 500 }, () => pair).flat();
      for (let round = 0; round < 100; round += 1) {
        const replies = await connection.pipeline(requests);
        assert.deepEqual(new Set(replies), new Set([':0\r\n', '+OK\r\n']));
      }
    }
  } finally {
    await gateway.close();
  }
}

export const GROWTH_CASES: Readonly<Record<string, (cluster: LimitedCluster) => Promise<void>>> = {
  'scripts that delete before they add stop at their ceiling, and BullMQ drains the store':
    scriptsBesideQueue,
  'consumers that never acknowledge stop at their ceiling': pendingEntries,
  '1,000 clients cannot exhaust the memory by blocking on 1,000 lists each': (cluster) =>
    blockedClients(cluster, (client) => ['BLPOP', ...names(`list:${client}`, 1_000), '0']),
  '1,000 clients cannot exhaust the memory by blocking on the same 1,000 lists': (cluster) =>
    blockedClients(cluster, () => ['BLPOP', ...names('list', 1_000), '0']),
  '1,000 clients cannot exhaust the memory by blocking on 1,000 streams each': (cluster) =>
    blockedClients(cluster, (client) => {
      const streams = names(`stream:${client}`, 1_000);
      return ['XREAD', 'BLOCK', '0', 'STREAMS', ...streams, ...streams.map(() => '$')];
    }),
  'leaked connections are refused before they stop writes': leakedConnections,
  'the histories of messages fit beside a full store': messageHistories,
  'the subscriptions of all replicas together fit each of them': subscriptions,
  'a store that is full of indexed documents serves searches, takes snapshots and builds an index': (
    cluster,
  ) => indexedStore(cluster, (replica) => connect(cluster, replica)),
  'a JSON document of 14 MB is changed while twelve clients read it': async (cluster) =>
    largestDocument(
      await connect(cluster, 0),
      await Promise.all(Array.from({ length: 12 }, (_, at) => connect(cluster, at % 3))),
    ),
};
