/**
 * A backlog of several times the memory passes through replicas in cgroups.
 *
 *     npm test -- test/memory/backlog
 *     PAXOSKV_TEST_BACKLOG_LIMIT_MIB=512 PAXOSKV_TEST_VOLUME_MIB=10240 npm test -- test/memory/backlog
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { rmSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { PROGRAM } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { MemoryCgroup, reasonToSkip } from './testing/cgroup.ts';
import { buildProgram, LimitedCluster } from './testing/limited-cluster.ts';

const MIB = 1024 * 1024;
const LIMIT_MIB = Number(process.env['PAXOSKV_TEST_BACKLOG_LIMIT_MIB'] ?? 256);
const VOLUME_MIB = Number(process.env['PAXOSKV_TEST_VOLUME_MIB'] ?? 1_412);
const QUOTA_BYTES = Math.floor((VOLUME_MIB - 512) / 3) * MIB;
const BATCH = 25;
/** Only a failing run reaches this timeout. */
const WAIT_MS_MAX = 300_000;

const textOf = (number: number, bytes: number): string => `${number}:`.padEnd(bytes, `${number} `);
/** Each job is a long element of a list, as in Sidekiq, and a hash, as in BullMQ. */
const elementOf = (number: number): string => textOf(number, 16_384);
const dataOf = (number: number): string => textOf(number, number % 2 === 0 ? 1_000 : 3_000);
const keyOf = (number: number): string => `job:${Math.imul(number, 0x9e37_79b1) >>> 0}`;
const batchAt = (first: number): number[] => Array.from({ length: BATCH }, (_, index) => first + index);

async function figure(client: Redis, name: string): Promise<number> {
  return Number(new RegExp(`^${name}:(\\d+)`, 'm').exec(await client.info('memory'))?.[1]);
}

const isServing = (client: Redis) =>
  client.llen('jobs').then(
    () => true,
    () => false,
  );

async function enqueue(client: Redis, first: number): Promise<void> {
  const transaction = client.multi().lpush('jobs', ...batchAt(first).map(elementOf));
  for (const number of batchAt(first))
    transaction.hset(keyOf(number), 'name', 'mail', 'data', dataOf(number));
  await transaction.exec();
}

async function dequeue(client: Redis, first: number): Promise<void> {
  const numbers = batchAt(first);
  const [elements, ...data] = await Promise.all([
    client.rpop('jobs', BATCH),
    ...numbers.map((number) => client.hget(keyOf(number), 'data')),
  ]);
  for (const [index, number] of numbers.entries())
    assert(
      elements?.[index] === elementOf(number) && data[index] === dataOf(number),
      `job ${number} is intact`,
    );
  await client.del(...numbers.map(keyOf));
}

/** A backup has every job, and restoring it takes no more memory than a replica has. */
async function restoresWithinLimit(
  t: TestContext,

  { replicas }: LimitedCluster,
  jobs: number,
) {
  const directory = temporaryDirectory(t, 'backlog');
  const group = new MemoryCgroup(`paxoskv-${process.pid}-restore`, LIMIT_MIB * MIB);
  t.after(() => group.remove());
  const paxosctl = (...args: string[]) => {
    const [file = '', ...rest] = group.enclose([process.execPath, PROGRAM, ...args]);
    return promisify(execFile)(file, rest, { cwd: directory, env: { ...process.env, TMPDIR: directory } });
  };
  await paxosctl('backup', 'backup', `--endpoints=127.0.0.1:${replicas[1]?.addresses.adminPort}`);
  const { stdout, stderr } = await paxosctl('restore', 'backup', '--dir=restored', '--address=127.0.0.1');
  assert.match((stdout + stderr).replaceAll(',', ''), new RegExp(`\\b${jobs + 1} keys`));
}

test(
  'a queue fills its volume quota, reaches a replica that was down, and drains',
  { skip: reasonToSkip() },
  async (t) => {
    const program = buildProgram();
    const cluster = new LimitedCluster();
    t.after(() => cluster.end().finally(() => rmSync(program, { recursive: true })));
    await cluster.start(program, LIMIT_MIB * MIB, { volumeBytes: VOLUME_MIB * MIB });
    const clients = cluster.replicas.map(({ addresses }) => {
      const client = new Redis(addresses.redisPort, { maxRetriesPerRequest: null });
      t.after(() => client.disconnect());
      // The test stops replicas, and their clients reconnect.
      return client.on('error', () => undefined);
    });
    const [producer, , worker] = clients as [Redis, Redis, Redis];
    const until = (what: string, holds: () => Promise<boolean>) =>
      poll(what, () => (cluster.assertAlive(), holds()), WAIT_MS_MAX);
    await until('the quota is agreed', async () => (await figure(producer, 'maxmemory')) === QUOTA_BYTES);

    let jobs = 0;
    for (; (await figure(producer, 'used_memory_dataset')) < QUOTA_BYTES / 3; jobs += BATCH)
      await enqueue(producer, jobs);
    await cluster.replicas[2]?.child.kill();
    await poll('the others serve', () => isServing(producer), WAIT_MS_MAX);
    for (; (await figure(producer, 'used_memory_dataset')) <= QUOTA_BYTES; jobs += BATCH)
      await enqueue(producer, jobs);
    await assert.rejects(producer.lpush('jobs', 'more'), /^ReplyError: OOM .* quota of the smallest volume/);

    cluster.restart(2);
    await until('the replica has caught up', () => isServing(worker));
    await cluster.replicas[0]?.child.kill();
    cluster.restart(0);
    await until('the restarted replica serves', () => isServing(producer));
    for (const client of clients) assert((await figure(client, 'data_cold')) > QUOTA_BYTES / 2);

    await restoresWithinLimit(t, cluster, jobs);

    for (let first = 0; first < jobs; first += BATCH) await dequeue(worker, first);
    for (const client of clients) {
      assert.equal(await client.dbsize(), 0);
      await until('the space has returned', async () => (await figure(client, 'data_cold_files')) === 0);
    }
    for (const { child } of cluster.replicas)
      assert.doesNotMatch(child.lines.join('\n'), /memory-low|diverged/);
    const peaks = cluster.replicas.map(({ peakBytes }) => Math.round(peakBytes / MIB));
    t.diagnostic(`${jobs} jobs in ${QUOTA_BYTES / MIB} MiB, with peaks of ${peaks.join(', ')} MiB`);
  },
);
