/**
 * Five small programs share a cluster whose leader is killed every ten seconds. Each has a client at every
 * replica.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { ExactlyOnce } from '../examples/exactly-once.ts';
import {
  addPoints,
  addToCart,
  checkOut,
  feedAfter,
  isAllowed,
  leaderboard,
  onlineUsers,
  post,
  RATE,
  setPresence,
} from '../examples/small-programs.ts';
import { RealCluster } from '../testing/real-cluster.ts';

/** Raise this for a longer manual run. */
const KILLS = Number(process.env['PAXOSKV_TEST_KILLS'] ?? 2);
const KILL_EVERY_MS = 10_000;
/** The minimum number of actions of each client, before and after each kill. */
const TURNS_MIN = 30;
/** Players and users: enough for collections to outgrow their packed form. */
const NAMES = 300;

interface Program {
  /** One action of a client. */
  act(redis: ExactlyOnce, client: number, turn: number): Promise<void>;
  /** Runs when all clients have finished. */
  check?(redis: ExactlyOnce): Promise<void>;
}

function count(sums: Map<string, number>, name: string, amount: number): void {
  sums.set(name, (sums.get(name) ?? 0) + amount);
}

/** What was put into the cart is bought exactly once. */
function cart(): Program {
  const [added, bought] = [new Map<string, number>(), new Map<string, number>()];
  const buy = async (redis: ExactlyOnce): Promise<void> => {
    for (const [item, quantity] of await checkOut(redis)) count(bought, item, quantity);
  };
  return {
    async act(redis, client, turn) {
      await addToCart(redis, `item-${turn % 7}`, client + 1);
      count(added, `item-${turn % 7}`, client + 1);
      if (turn % 5 === 0) await buy(redis);
    },
    async check(redis) {
      await buy(redis);
      assert.deepEqual(bought, added);
    },
  };
}

/** Each score is the sum of its points, and the best comes first. */
function game(): Program {
  const won = new Map<string, number>();
  return {
    async act(redis, client, turn) {
      await addPoints(redis, `player-${turn % NAMES}`, turn + client);
      count(won, `player-${turn % NAMES}`, turn + client);
    },
    async check(redis) {
      const scores = await leaderboard(redis);
      assert.deepEqual(scores, won);
      assert.deepEqual(
        [...scores.values()],
        [...won.values()].toSorted((left, right) => right - left),
      );
    },
  };
}

/**
 * Each request gets the same verdict as from an in-memory limiter. Time is counted in turns, so that no
 * window expires during an election.
 */
function rateLimiter(): Program {
  const allowed = new Map<number, number[]>();
  return {
    async act(redis, client, turn) {
      const nowMs = turn * 23;
      const recent = (allowed.get(client) ?? []).filter((atMs) => atMs > nowMs - RATE.windowMs);
      const hasRoom = recent.length < RATE.requests;
      assert.equal(await isAllowed(redis, `user-${client}`, `request-${turn}`, nowMs), hasRoom);
      allowed.set(client, hasRoom ? [...recent, nowMs] : recent);
    },
  };
}

/** Several devices report the same user, and exactly one of them announces each change. */
function presence(): Program {
  const announced = new Map<string, number>();
  return {
    async act(redis, client, turn) {
      const [user, isOnline] = [`user-${turn % NAMES}`, (turn + 3 * client) % 7 < 4];
      count(announced, user, (await setPresence(redis, user, isOnline)) ? (isOnline ? 1 : -1) : 0);
    },
    async check(redis) {
      const online = await onlineUsers(redis);
      for (const [user, balance] of announced) assert.equal(balance, Number(online.has(user)), user);
    },
  };
}

/** A follower gets each activity once, in the order of its author. */
function feed(): Program {
  const [posted, seen] = [new Map<string, number>(), new Map<string, number>()];
  let lastId = '0';
  const follow = async (redis: ExactlyOnce): Promise<boolean> => {
    const activities = await feedAfter(redis, lastId);
    for (const [id, activity] of activities) {
      const [author = '', turn] = activity.split(' ');
      assert.equal(Number(turn), seen.get(author) ?? 0);
      count(seen, author, 1);
      lastId = id;
    }
    return activities.size > 0;
  };
  return {
    async act(redis, client, turn) {
      await post(redis, `${client} ${turn}`);
      count(posted, String(client), 1);
      if (client === 0) await follow(redis);
    },
    async check(redis) {
      while (await follow(redis));
      assert.deepEqual(seen, posted);
    },
  };
}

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

test('a cart, a leaderboard, a rate limiter, presence and a feed lose nothing and do nothing twice while leaders are killed', async (t) => {
  const cluster = await RealCluster.start(t);
  const addresses = cluster.indexes.map((index) => ({
    host: '127.0.0.1',
    port: cluster.address(index).redisPort,
  }));
  const connect = (first: number): ExactlyOnce => {
    const redis = new ExactlyOnce([...addresses.slice(first), ...addresses.slice(0, first)]);
    t.after(() => redis.close());
    return redis;
  };
  const programs = [cart(), game(), rateLimiter(), presence(), feed()];
  const clients = programs.flatMap((program) =>
    cluster.indexes.map((index) => ({ program, index, turns: 0 })),
  );
  const over = new AbortController();
  const allGoOn = async (): Promise<void> => {
    const goals = clients.map((client) => ({ client, turns: client.turns + TURNS_MIN }));
    await eventually('all clients go on', () => goals.every(({ client, turns }) => client.turns >= turns));
  };
  const running = clients.map(async (client) => {
    const redis = connect(client.index);
    for (; !over.signal.aborted; client.turns += 1)
      await client.program.act(redis, client.index, client.turns);
  });
  const all = [...running, killLeaders(cluster, allGoOn).finally(() => over.abort())];
  // A client retries its request forever, so the cluster must outlive all clients, even if one of them fails.
  await Promise.allSettled(all);
  await Promise.all(all);
  for (const program of programs) await program.check?.(connect(0));
  await cluster.assertSameState();
  t.diagnostic(`${clients.reduce((sum, { turns }) => sum + turns, 0)} actions, ${KILLS} leaders killed`);
});
