/** Five small programs that use sessions. Each has a client at every replica. */
import assert from 'node:assert/strict';
import type { ExactlyOnce } from '../../examples/exactly-once.ts';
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
} from '../../examples/small-programs.ts';
import type { Site, Workload } from './workload.ts';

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

export function smallPrograms(site: Site): Workload[] {
  return [cart(), game(), rateLimiter(), presence(), feed()].map((program) => ({
    clients: site.ports.map((_, client) => {
      const redis = site.connect(client);
      return (turn: number) => program.act(redis, client, turn);
    }),
    check: async () => await program.check?.(site.connect(0)),
  }));
}
