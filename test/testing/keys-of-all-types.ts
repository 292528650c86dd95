/** A small key of each type, and a large one of each collection. */
import assert from 'node:assert/strict';
import type { RealCluster } from './real-cluster.ts';
import { type ReplyValue, RespConnection, valueOf } from './resp-connection.ts';

export const LARGE_ELEMENTS = 1_200;
const EXPIRY_MS = Date.UTC(2126, 0, 1);

const SMALL = [
  'SET colour blue',
  'RPUSH jobs resize \u00ff a\tb',
  `PEXPIREAT jobs ${EXPIRY_MS}`,
  'SADD online ada grace',
  'ZADD scores 0.1 ada -inf grace',
  'HSET cart apples 3 coupon <b>10%</b>',
  `HPEXPIREAT cart ${EXPIRY_MS} FIELDS 1 coupon`,
  'XADD feed 1-1 user ada did login',
  'XADD feed 2-1 user grace did logout',
  'XADD feed 3-1 user ada',
  'XDEL feed 3-1',
  'XGROUP CREATE feed mailers 0',
  'XREADGROUP GROUP mailers first COUNT 1 STREAMS feed >',
  'XGROUP CREATE empty readers $ MKSTREAM',
];
const LARGE = [
  'RPUSH large:list e#',
  'SADD large:set m#',
  'ZADD large:zset # m#',
  'HSET large:hash f# #',
  'XADD large:stream #-1 f #',
];

/** Sends commands, given as words with spaces between them, to the first replica. None may fail. */
export async function execute(
  cluster: RealCluster,
  lines: readonly string[],
  index = 0,
): Promise<ReplyValue[]> {
  const connection = await RespConnection.open(cluster.address(index).redisPort);
  const raw = await Promise.all(lines.map((line) => connection.ask(...line.split(' '))));
  connection.close();
  const replies = raw.map((reply) => valueOf(reply ?? '-no reply\r\n'));
  assert.ifError(replies.find((reply) => reply instanceof Error));
  return replies;
}

export async function writeAllTypes(cluster: RealCluster): Promise<void> {
  await execute(cluster, SMALL);
  for (const line of LARGE) {
    await execute(
      cluster,
      Array.from({ length: LARGE_ELEMENTS }, (_, index) => line.replaceAll('#', String(index))),
    );
  }
}

/** Everything that Redis clients can learn about these keys, except idle times. */
export async function readAllTypes(cluster: RealCluster): Promise<ReplyValue[]> {
  return await execute(cluster, [
    'DBSIZE',
    'GET colour',
    'HPEXPIRETIME cart FIELDS 2 apples coupon',
    'XPENDING feed mailers',
    ...['jobs', 'large:list'].flatMap((key) => [`LRANGE ${key} 0 -1`, `PEXPIRETIME ${key}`]),
    ...['online', 'large:set'].map((key) => `SMEMBERS ${key}`),
    ...['scores', 'large:zset'].map((key) => `ZRANGE ${key} 0 -1 WITHSCORES`),
    ...['cart', 'large:hash'].map((key) => `HGETALL ${key}`),
    ...['feed', 'empty', 'large:stream'].flatMap((key) => [
      `XRANGE ${key} - +`,
      `XINFO STREAM ${key}`,
      `XINFO GROUPS ${key}`,
    ]),
  ]);
}
