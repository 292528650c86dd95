/** Typical applications share a cluster whose leader is killed every ten seconds. */
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { ExactlyOnce } from '../examples/exactly-once.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { jobQueue } from './testing/job-queue.ts';
import { smallPrograms } from './testing/small-programs.ts';

/** Raise this for a longer manual run. */
const KILLS = Number(process.env['PAXOSKV_TEST_KILLS'] ?? 2);
const KILL_EVERY_MS = 10_000;
/** The minimum number of actions of each client, before and after each kill. */
const TURNS_MIN = 30;

async function killLeaders(cluster: RealCluster, allGoOn: () => Promise<unknown>): Promise<void> {
  let dueMs = 0;
  for (let kill = 0; kill < KILLS; kill += 1) {
    do await allGoOn();
    while (performance.now() < dueMs);
    const leader = await cluster.leader();
    dueMs = performance.now() + KILL_EVERY_MS;
    await cluster.kill(leader);
    await allGoOn();
    cluster.restart(leader);
    await cluster.allReady();
  }
}

test('a cart, a leaderboard, a rate limiter, presence, a feed and a job queue lose nothing and do nothing twice while leaders are killed', async (t) => {
  const cluster = await RealCluster.start(t);
  const ports = cluster.addresses.map(({ redisPort }) => redisPort);
  const addresses = ports.map((port) => ({ host: '127.0.0.1', port }));
  const connect = (first: number): ExactlyOnce => {
    const redis = new ExactlyOnce([...addresses.slice(first), ...addresses.slice(0, first)]);
    t.after(() => redis.close());
    return redis;
  };
  const workloads = [...smallPrograms({ ports, connect }), jobQueue({ ports, connect })];
  const clients = workloads.flatMap((workload) => workload.clients.map((act) => ({ act, turns: 0 })));
  const over = new AbortController();
  const allGoOn = async (): Promise<void> => {
    const goals = clients.map((client) => ({ client, turns: client.turns + TURNS_MIN }));
    await eventually('all clients go on', () => goals.every(({ client, turns }) => client.turns >= turns));
  };
  const running = clients.map(async (client) => {
    for (; !over.signal.aborted; client.turns += 1) await client.act(client.turns);
  });
  const all = [...running, killLeaders(cluster, allGoOn).finally(() => over.abort())];
  // A client retries its request forever, so the cluster must outlive all clients, even if one of them fails.
  await Promise.allSettled(all);
  await Promise.all(all);
  for (const workload of workloads) await workload.check();
  await cluster.assertSameState();
  t.diagnostic(`${clients.reduce((sum, { turns }) => sum + turns, 0)} actions, ${KILLS} leaders killed`);
});
