/** Splits whose source writes as fast as it can. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { keySlot } from '../../node/lib/redis/key-slot.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { RespConnection, valueOf } from '../testing/resp-connection.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';

const WRITERS = 8;
const PIPELINE = 200;
const VALUE_BYTES = 1_000;

/** Repeats `write` on several connections to shard 0, until the returned function is called. */
function saturate(
  t: TestContext,
  cluster: ShardedCluster,
  write: (connection: RespConnection, writer: number, round: number) => Promise<void>,
): () => Promise<unknown> {
  const stop = new AbortController();
  t.after(() => stop.abort());
  const writers = Promise.all(
    Array.from({ length: WRITERS }, async (_, writer) => {
      const connection = await connect(t, cluster, 0);
      for (let round = 0; !stop.signal.aborted; round += 1) await write(connection, writer, round);
    }),
  );
  return async () => {
    stop.abort();
    await writers;
  };
}

async function connect(t: TestContext, cluster: ShardedCluster, shard: number): Promise<RespConnection> {
  const leader = await cluster.shard(shard).cluster.leader();
  const connection = await RespConnection.open(cluster.address(shard, leader).clusterPort);
  t.after(() => connection.close());
  return connection;
}

function keysOf(batch: number): string[] {
  return Array.from({ length: PIPELINE }, (_, index) => `{${batch}}:${index}`);
}

test('a split completes while its source is saturated and at 90% of its quota', async (t) => {
  const limits = THOROUGH ? { replicas: 3, memoryLimit: '512MiB' } : { dataQuota: '12MiB' };
  const cluster = await ShardedCluster.start(t, { shards: 1, spawnsSeed: true, ...limits });
  const acknowledged = new Map<string, number>();
  const write = async (connection: RespConnection, batch: number, version: number): Promise<void> => {
    const keys = keysOf(batch);
    const value = String(version).padEnd(VALUE_BYTES);
    for (const [index, reply] of (
      await connection.pipeline(keys.map((key) => ['SET', key, value]))
    ).entries()) {
      if (reply === '+OK\r\n') acknowledged.set(keys[index] ?? '', version);
      else assert.match(String(reply), /^-(?:MOVED|CLUSTERDOWN) /);
    }
  };
  const isFilled = async (): Promise<boolean> => {
    const usage = (await cluster.shard(0).cluster.status(0))?.usage;
    return (
      usage !== undefined && usage.dataBytes >= 0.9 * (usage.configuredQuotaBytes || usage.safeQuotaBytes)
    );
  };
  const filler = await connect(t, cluster, 0);
  let batches = 0;
  for (; !(await isFilled()); batches += 1) await write(filler, batches, 0);

  const share = Math.floor(batches / WRITERS);
  const stop = saturate(t, cluster, (connection, writer, round) =>
    write(connection, writer * share + (round % share), round + 1),
  );
  const split = await cluster.seedSplit(2);
  await split.startReplicator();
  await split.finish();
  await stop();

  t.diagnostic(`${acknowledged.size} keys\n${split.target.replicatorLines.join('\n')}`);
  const readers = [await connect(t, cluster, 0), await connect(t, cluster, 1)];
  for (let batch = 0; batch < batches; batch += 1) {
    const keys = keysOf(batch);
    const reply = await readers[cluster.shardOf(keySlot(String(batch)))]?.ask('MGET', ...keys);
    const values = valueOf(reply ?? '') as readonly (string | null)[];
    assert.deepEqual(
      values.map((value) => (value === null ? undefined : Number(value))),
      keys.map((key) => acknowledged.get(key)),
    );
  }
});

test('a source slows down for a target that has a third of its speed', async (t) => {
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const split = await cluster.seedSplit(2);
  const key = split.keyInside();
  const script = "for i = 1, 200 do redis.call('GET', KEYS[1]) end return redis.call('INCR', KEYS[1])";
  let count = 0;
  const stop = saturate(t, cluster, async (connection) => {
    for (const reply of await connection.pipeline(
      Array.from({ length: 10 }, () => ['EVAL', script, '1', key]),
    )) {
      if (reply?.startsWith(':') === true) count += 1;
      else assert.match(String(reply), /^-(?:MOVED|CLUSTERDOWN) /);
    }
  });
  let ticks = 0;
  const brake = setInterval(() => {
    ticks += 1;
    split.target.cluster.signal(0, ticks % 3 === 0 ? 'SIGCONT' : 'SIGSTOP');
  }, 10);
  try {
    await split.startReplicator();
    await split.finish();
  } finally {
    clearInterval(brake);
    split.target.cluster.signal(0, 'SIGCONT');
    await stop();
  }
  t.diagnostic(`${count} scripts\n${split.target.replicatorLines.join('\n')}`);
  assert.equal(await (await connect(t, cluster, 1)).ask('INCR', key), `:${count + 1}\r\n`);
});
