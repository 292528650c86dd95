/** Values and transactions that are far larger than a log entry, on real replicas. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { type ChainableCommander, Redis } from 'ioredis';
import { Client } from '../../node/client/client.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';

const MIB = 2 ** 20;
/** The largest sizes take minutes and several gigabytes: PAXOSKV_TEST_LARGEST=1. */
const IS_LARGEST = process.env['PAXOSKV_TEST_LARGEST'] === '1';
const VALUE_BYTES = (IS_LARGEST ? 256 : 100) * MIB;
const COMMANDS = IS_LARGEST ? 1_000_000 : 100_000;
/** Half a million values of 537 bytes make 256 MiB. */
const TRANSACTION_VALUE = 'v'.repeat(IS_LARGEST ? 537 : 1);

/** A client that never repeats a request. */
function connect(t: TestContext, cluster: RealCluster, index: number): Redis {
  const { host, redisPort: port } = cluster.address(index);
  const redis = new Redis({ host, port, retryStrategy: () => null, autoResendUnfulfilledCommands: false });
  t.after(() => redis.disconnect());
  return redis;
}

/** An error of ioredis holds the arguments of its command, which a failed assertion would try to print. */
async function repliesOf(commands: ChainableCommander): Promise<unknown[]> {
  return ((await commands.exec()) ?? []).map(([error, reply]) => error?.message ?? reply);
}

async function followerOf(cluster: RealCluster): Promise<number> {
  return ((await cluster.leader()) + 1) % 3;
}

async function appliedBy(cluster: RealCluster, index: number): Promise<number> {
  return (await cluster.status(index))?.applied ?? 0;
}

test('a large value passes through a follower beside other writes, and survives a restart', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const follower = await followerOf(cluster);
  const [redis, other] = [connect(t, cluster, follower), connect(t, cluster, follower)];
  const [value, field] = [randomBytes(VALUE_BYTES), randomBytes(12 * MIB)];
  const before = await appliedBy(cluster, follower);
  const replies = repliesOf(
    redis.pipeline().set('archive', value).strlen('archive').hset('files', 'one', field),
  );
  await eventually('the upload has begun', async () => (await appliedBy(cluster, follower)) > before + 3);
  assert.deepEqual(await repliesOf(other.multi().incr('beside').exists('archive')), [1, 0]);
  assert.deepEqual(await replies, ['OK', VALUE_BYTES, 1]);
  await cluster.assertSameState();
  await cluster.kill(...cluster.indexes);
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  const restarted = connect(t, cluster, (follower + 1) % 3);
  assert.ok((await restarted.getBuffer('archive'))?.equals(value));
  assert.ok((await restarted.hgetBuffer('files', 'one'))?.equals(field));
});

test('a long transaction runs whole, and not at all if a watched key has changed', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const follower = await followerOf(cluster);
  const [redis, other] = [connect(t, cluster, follower), connect(t, cluster, follower)];
  await redis.watch('guard');
  await other.set('guard', '1');
  assert.equal(
    await redis
      .multi()
      .set('large', randomBytes(3 * MIB))
      .exec(),
    null,
  );
  const transaction = redis.multi().del('guard');
  for (let index = 0; index < COMMANDS / 2; index += 1)
    transaction.set(`k${index}`, TRANSACTION_VALUE).expire(`k${index}`, 600);
  const replies = await repliesOf(transaction);
  assert.equal(replies.length, COMMANDS + 1);
  assert.equal(
    replies.find((reply, index) => reply !== (index % 2 === 1 ? 'OK' : 1)),
    undefined,
  );
  assert.equal(await redis.dbsize(), COMMANDS / 2);
  await cluster.assertSameState();
});

test('blocked clients receive large elements', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const writer = connect(t, cluster, 0);
  const value = randomBytes(IS_LARGEST ? 100 * MIB : 17 * MIB);
  const commands = [
    ['BLMOVE', 'from', 'to', 'LEFT', 'RIGHT', '0'],
    ['BLPOP', 'to', '0'],
    ['XREAD', 'BLOCK', '0', 'STREAMS', 'stream', '0'],
  ] as const;
  const replies = commands.map(([name, ...args]) => connect(t, cluster, 0).callBuffer(name, ...args));
  await eventually('all are blocked', async () => /blocked_clients:3/.test(await writer.info('clients')));
  await writer.rpush('from', value);
  await writer.xadd('stream', '*', 'field', value);
  for (const reply of await Promise.all(replies)) assert.ok(value.equals([reply].flat(5).at(-1) as Buffer));
});

test('when the leader is killed during an upload, the write is done once or reported as not done', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const follower = (leader + 1) % 3;
  const redis = connect(t, cluster, follower);
  const value = randomBytes(48 * MIB);
  const before = await appliedBy(cluster, follower);
  const reply = redis.append('k', value).catch((error: Error) => error.message);
  await eventually('the upload has begun', async () => (await appliedBy(cluster, follower)) > before + 3);
  await cluster.kill(leader);
  // Only an election that takes seconds, as on a busy machine, makes the request fail.
  if ((await reply) !== value.length) {
    assert.match(String(await reply), /^CLUSTERDOWN /);
    await eventually('a retry succeeds', () => redis.append('k', value).catch(() => undefined));
  }
  cluster.restart(leader);
  await cluster.allReady();
  await cluster.assertSameState();
  assert.ok((await connect(t, cluster, leader).getBuffer('k'))?.equals(value));
});

test('the client library and paxosctl carry a large value, also through an export', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const client = new Client({ endpoints: [`http://127.0.0.1:${cluster.address(0).httpPort}`] });
  t.after(() => client.close());
  // As text in JSON, each of these bytes would take six characters.
  const value = Buffer.alloc(IS_LARGEST ? VALUE_BYTES : 34 * MIB, 1);
  await client.put('k', value);
  const redis = connect(t, cluster, 0);
  await redis.hset('h', 'f', value);
  // The test's own timeout applies instead of that for one command.
  const untimed = { onStart: () => undefined };
  for (const format of ['json', 'resp']) {
    const file = path.join(temporaryDirectory(t, 'large-export'), format);
    succeeded(await paxosctlAt(cluster, [0], ['export', '--format', format, file], untimed));
    await redis.flushall();
    succeeded(await paxosctlAt(cluster, [0], ['import', file], untimed));
    assert.ok(value.equals((await client.get('k'))?.valueBytes ?? Buffer.alloc(0)));
    assert.ok((await redis.hgetBuffer('h', 'f'))?.equals(value));
  }
});
