/**
 * Typical uses of Redis's data types. Each command is sent in a session, so that a retry after a lost reply
 * is not executed twice.
 */
import type { ExactlyOnce } from './exactly-once.ts';

const CART_SECONDS = 86_400;

export async function addToCart(redis: ExactlyOnce, item: string, quantity: number): Promise<void> {
  await redis.transaction(
    ['HINCRBY', 'cart', item, String(quantity)],
    ['EXPIRE', 'cart', String(CART_SECONDS)],
  );
}

/** Empties the cart, and returns the quantity of each item that was in it. */
export async function checkOut(redis: ExactlyOnce): Promise<Map<string, number>> {
  const [items] = (await redis.transaction(['HGETALL', 'cart'], ['DEL', 'cart'])) as [string[]];
  return numbersByName(items);
}

export async function addPoints(redis: ExactlyOnce, player: string, points: number): Promise<void> {
  await redis.do('ZINCRBY', 'leaderboard', String(points), player);
}

/** The scores of the players, highest first. */
export async function leaderboard(redis: ExactlyOnce): Promise<Map<string, number>> {
  return numbersByName((await redis.do('ZRANGE', 'leaderboard', '0', '-1', 'REV', 'WITHSCORES')) as string[]);
}

export const RATE = { requests: 5, windowMs: 200 } as const;

/** A sliding window. A request that is refused does not count. */
export async function isAllowed(
  redis: ExactlyOnce,
  user: string,
  request: string,
  nowMs: number,
): Promise<boolean> {
  const key = `requests:${user}`;
  const [, , count] = (await redis.transaction(
    ['ZREMRANGEBYSCORE', key, '-inf', String(nowMs - RATE.windowMs)],
    ['ZADD', key, String(nowMs), request],
    ['ZCARD', key],
  )) as [number, number, number];
  if (count > RATE.requests) await redis.do('ZREM', key, request);
  return count <= RATE.requests;
}

/** Returns whether the presence has changed, in which case the user's friends should be notified. */
export async function setPresence(redis: ExactlyOnce, user: string, isOnline: boolean): Promise<boolean> {
  return (await redis.do(isOnline ? 'SADD' : 'SREM', 'online', user)) === 1;
}

export async function onlineUsers(redis: ExactlyOnce): Promise<Set<string>> {
  return new Set((await redis.do('SMEMBERS', 'online')) as string[]);
}

export async function post(redis: ExactlyOnce, activity: string): Promise<void> {
  await redis.do('XADD', 'feed', 'MAXLEN', '~', '1000000', '*', 'activity', activity);
}

/** The activities that follow the given id, keyed by their ids. */
export async function feedAfter(redis: ExactlyOnce, id: string): Promise<Map<string, string>> {
  const entries = (await redis.do('XRANGE', 'feed', `(${id}`, '+', 'COUNT', '100')) as [
    string,
    [string, string],
  ][];
  return new Map(entries.map(([entry, [, activity]]) => [entry, activity]));
}

function numbersByName(reply: readonly string[]): Map<string, number> {
  return new Map(reply.flatMap((name, at) => (at % 2 === 0 ? [[name, Number(reply[at + 1])] as const] : [])));
}
