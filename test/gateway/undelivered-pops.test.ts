/** A popped job reaches its worker or returns to its list, directly and through a gateway. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { FOLLOW_LEADER, RealGateway } from '../testing/real-gateway.ts';
import { askOnce } from '../testing/resp-connection.ts';

const JOBS = Array.from({ length: 10 }, (_, index) => `job${index}`);
/** How long the workers wait for a reply. It exceeds the time for which a half-closed client is answered. */
const WORKER_TIMEOUT_MS = 1_000;

/** Long enough for a request, or the end of a connection, to reach the leader. */
const PURGE_DELAY_MS = 200;

const LIST = { fill: 'RPUSH KEY a b c', read: 'LRANGE KEY 0 -1', isPurged: false };
const SORTED_SET = { fill: 'ZADD KEY 1 a 2 b 3 c', read: 'ZRANGE KEY 0 -1', isPurged: false };
/** Each worker sends its pops as one pipeline. */
const OTHER_POPS = [
  { ...LIST, pops: 'LPOP KEY, LPOP KEY, RPOP KEY' },
  { ...LIST, pops: 'LMPOP 1 KEY RIGHT COUNT 2' },
  { ...LIST, pops: 'LPOP KEY 3', isPurged: true },
  { ...SORTED_SET, pops: 'ZPOPMIN KEY, ZPOPMAX KEY 2' },
  { ...SORTED_SET, pops: 'BZPOPMIN KEY 0' },
  { ...SORTED_SET, pops: 'BZMPOP 0 1 KEY MAX COUNT 2' },
  { fill: 'SADD KEY a b c', read: 'SORT KEY ALPHA', isPurged: false, pops: 'SPOP KEY, SPOP KEY 2' },
];

const wordsOf = (line: string, key: string): string[] => line.replace('KEY', key).split(' ');

/** Its first write opens a session behind a gateway. */
async function openWorker(port: number): Promise<Socket> {
  const socket = connect(port, '127.0.0.1');
  socket.write('INCR connections\r\n');
  await once(socket, 'data');
  return socket;
}

/** Fills a list, and connects a worker for each job. */
async function workersOf(port: number, list: string): Promise<Socket[]> {
  assert.equal(await askOnce(port, 'RPUSH', list, ...JOBS), `:${JOBS.length}\r\n`);
  return Promise.all(JOBS.map(() => openWorker(port)));
}

/** The workers pop, and close their connections at their timeout. None of them may get a job. */
async function giveUp(
  workers: readonly Socket[],
  list: string,
  timeoutMs = WORKER_TIMEOUT_MS,
): Promise<void> {
  let received = '';
  for (const socket of workers) {
    socket.on('data', (chunk: Buffer) => (received += chunk.toString()));
    socket.write(`BRPOP ${list} 2\r\n`);
  }
  await pause(timeoutMs);
  for (const socket of workers) socket.destroy();
  assert.equal(received, '');
}

/** Waits until the cluster has decided on every pop, and then checks that each job is in its list once. */
async function assertAllReturned(
  cluster: RealCluster,
  port: number,
  lists: readonly string[],
): Promise<void> {
  await cluster.allReady();
  await eventually('the cluster serves', async () =>
    (await askOnce(port, 'INCR', 'connections')).startsWith(':'),
  );
  for (const list of lists) {
    await eventually('no pop is undecided', async () =>
      /mem_blocked_clients:0\r/.test(await askOnce(port, 'INFO', 'memory')),
    );
    await eventually(
      `${list} is full again`,
      async () => (await askOnce(port, 'LLEN', list)) === `:${JOBS.length}\r\n`,
    );
    const listed = (await askOnce(port, 'LRANGE', list, '0', '-1')).match(/job\d/g);
    assert.deepEqual(listed?.toSorted(), JOBS, list);
  }
}

test('jobs whose workers have given up return to their lists', async (t) => {
  const cluster = await RealCluster.start(t);
  const gateway = await RealGateway.start(cluster, { t, args: [...FOLLOW_LEADER, '--quorum-timeout=3s'] });
  const routes = async (name: string) => {
    const leader = await cluster.leader();
    const port = cluster.address(leader).redisPort;
    const lists = [`${name}-direct`, `${name}-gateway`] as const;
    const workers = [await workersOf(port, lists[0]), await workersOf(gateway.port, lists[1])] as const;
    return { leader, port, lists, workers };
  };

  for (const [name, timeoutMs] of [
    ['after a loss of the quorum', WORKER_TIMEOUT_MS],
    ['after an outage beyond the quorum timeout', 5_000],
  ] as const) {
    await t.test(name, async () => {
      const { leader, port, lists, workers } = await routes(`outage${timeoutMs}`);
      const followers = cluster.indexes.filter((index) => index !== leader);
      for (const index of followers) cluster.signal(index, 'SIGSTOP');
      await Promise.all([giveUp(workers[0], lists[0], timeoutMs), giveUp(workers[1], lists[1], timeoutMs)]);
      for (const index of followers) cluster.signal(index, 'SIGCONT');
      await assertAllReturned(cluster, port, lists);
    });
  }

  await t.test('whatever pops they have sent, unless their key has been replaced', async () => {
    const leader = await cluster.leader();
    const port = cluster.address(leader).redisPort;
    const cases = [port, gateway.port].flatMap((route) =>
      OTHER_POPS.map((kind, index) => ({ ...kind, route, key: `other-${route}-${index}` })),
    );
    const workers: Socket[] = [];
    for (const { route, key, fill } of cases) {
      await askOnce(port, ...wordsOf(fill, key));
      workers.push(await openWorker(route));
    }
    const followers = cluster.indexes.filter((index) => index !== leader);
    for (const index of followers) cluster.signal(index, 'SIGSTOP');
    for (const [index, { key, pops }] of cases.entries())
      workers[index]?.write(`${pops.replaceAll('KEY', key).replaceAll(', ', '\r\n')}\r\n`);
    await pause(PURGE_DELAY_MS);
    // These follow the pops in the log, and may time out before they are chosen.
    const purges = cases.flatMap(({ key, isPurged }) => (isPurged ? [askOnce(port, 'DEL', key)] : []));
    await pause(WORKER_TIMEOUT_MS - PURGE_DELAY_MS);
    for (const socket of workers) socket.destroy();
    await pause(PURGE_DELAY_MS);
    for (const index of followers) cluster.signal(index, 'SIGCONT');
    const isDeleted = (await Promise.all(purges)).every((reply) => reply.startsWith(':'));
    await assertAllReturned(cluster, port, []);
    for (const { key, read, isPurged } of cases) {
      if (isPurged && !isDeleted) continue;
      const expected = isPurged ? '' : 'a,b,c';
      await eventually(`${key} holds "${expected}"`, async () => {
        const isDecided = /mem_blocked_clients:0\r/.test(await askOnce(port, 'INFO', 'memory'));
        const elements = (await askOnce(port, ...wordsOf(read, key))).match(/^[a-c]$/gm) ?? [];
        return isDecided && elements.join() === expected;
      });
    }
  });

  await t.test('after a pause of their replica and of their gateway', async () => {
    const { leader, port, lists, workers } = await routes('paused');
    cluster.signal(leader, 'SIGSTOP');
    process.kill(gateway.pid, 'SIGSTOP');
    await Promise.all([giveUp(workers[0], lists[0]), giveUp(workers[1], lists[1])]).finally(() => {
      cluster.signal(leader, 'SIGCONT');
      process.kill(gateway.pid, 'SIGCONT');
    });
    await assertAllReturned(cluster, port, lists);
  });

  await t.test('but a client that only half-closes gets its jobs', async () => {
    for (const port of [cluster.address(await cluster.leader()).redisPort, gateway.port]) {
      const list = `half-closed${port}`;
      await askOnce(port, 'RPUSH', list, ...JOBS);
      const received: string[] = [];
      // A machine that stalls for half a second makes a reply late. Its job must then be in the list again.
      await eventually('all jobs have arrived', async () => {
        const replies = await text(connect(port, '127.0.0.1').end(`BLPOP ${list} 1\r\n`.repeat(2)));
        received.push(...(replies.match(/job\d/g) ?? []));
        return received.length >= JOBS.length;
      });
      assert.deepEqual(received.toSorted(), JOBS);
    }
  });
  await cluster.assertSameState();
});

test('large jobs reach patient workers, and return from those that give up', async (t) => {
  const cluster = await RealCluster.start(t, 3, SMALL_REPLICAS);
  const port = cluster.address(await cluster.leader()).redisPort;
  const count = 12;
  const fill = "for job = 1, ARGV[1] do redis.call('RPUSH', KEYS[1], string.rep('x', 2^20 - 9) .. job) end";
  for (const pop of ['LPOP large', 'BLPOP large 0']) {
    await askOnce(port, 'EVAL', fill, '1', 'large', String(count));
    const workers = await Promise.all(Array.from({ length: count }, () => openWorker(port)));
    const leader = await cluster.leader();
    const paused = cluster.indexes.filter((index) => index !== leader);
    for (const index of paused) cluster.signal(index, 'SIGSTOP');
    for (const socket of workers) socket.write(`${pop}\r\n`);
    await pause(WORKER_TIMEOUT_MS);
    for (const socket of workers) socket.destroy();
    for (const index of paused) cluster.signal(index, 'SIGCONT');
    await assertAllReturned(cluster, port, []);
    await eventually(
      'all jobs have returned',
      async () => (await askOnce(port, 'LLEN', 'large')) === `:${count}\r\n`,
    );
    const jobs = await Promise.all(workers.map(() => askOnce(port, 'BLPOP', 'large', '0')));
    assert.equal(new Set(jobs.map((job) => /x(\d+)\r\n$/.exec(job.slice(-9))?.[1])).size, count);
  }
  assert.deepEqual(
    cluster.indexes.flatMap((index) => cluster.lines(index)).filter((line) => / popped from /.test(line)),
    [],
  );
});
