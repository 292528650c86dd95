/**
 * `paxosctl` copies a backlog of several times the memory in every way that it can. Each command and each
 * replica runs in a cgroup of its own. README.md has the command for the full size.
 */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { Redis } from 'ioredis';
import { allReady, clusterStatus } from '../../node/local/cluster-watch.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { poll } from '../testing/poll.ts';
import { reasonToSkip } from './testing/cgroup.ts';
import { buildProgram, LimitedCluster } from './testing/limited-cluster.ts';
import { LimitedPaxosctl, WAIT_MS_MAX } from './testing/limited-paxosctl.ts';

const MIB = 1024 * 1024;
const LIMIT_BYTES = Number(process.env['PAXOSKV_TEST_BACKLOG_LIMIT_MIB'] ?? 256) * MIB;
const VOLUME_BYTES = Number(process.env['PAXOSKV_TEST_VOLUME_MIB'] ?? 4_096) * MIB;
/** A list as in Sidekiq, and hashes as in BullMQ that are too long to be packed. */
const ELEMENTS = Number(process.env['PAXOSKV_TEST_SIDEKIQ_MIB'] ?? 256) * 64;
const HASHES = Number(process.env['PAXOSKV_TEST_BULLMQ_JOBS'] ?? 20_000);
const BYTES = { element: 16_384, hash: 3_000 } as const;
const BATCH = 50;

type Kind = keyof typeof BYTES;

/** Every format stores this text as it is. */
const valueOf = (kind: Kind, number: number): string =>
  `${`<${kind} ${number} `.padEnd(BYTES[kind] - 1, 'x')}>`;

/** Asserts that an export has each hash once, and all elements in their order. */
async function assertComplete(texts: AsyncIterable<string>): Promise<void> {
  const hashes = new Set<number>();
  let elements = 0;
  let rest = '';
  for await (const text of texts) {
    rest += text;
    let end = 0;
    for (const { 0: value, 1: kind, 2: digits, index } of rest.matchAll(/<(element|hash) (\d+) x+>/g)) {
      const number = Number(digits);
      assert(value === valueOf(kind as Kind, number), `${kind} ${number} is intact`);
      if (kind === 'element') assert.equal(number, elements++);
      else assert.equal(hashes.size + 1, hashes.add(number).size, `hash ${number} is exported once`);
      end = index + value.length;
    }
    rest = rest.slice(Math.max(end, rest.length - BYTES.element));
  }
  assert.deepEqual({ elements, hashes: hashes.size }, { elements: ELEMENTS, hashes: HASHES });
}

async function write(client: Redis, kind: Kind, start: number, end: number): Promise<void> {
  for (let first = start; first < end; first += BATCH) {
    const numbers = Array.from({ length: Math.min(BATCH, end - first) }, (_, index) => first + index);
    if (kind === 'element') await client.rpush('jobs', ...numbers.map((number) => valueOf(kind, number)));
    else
      await Promise.all(numbers.map((number) => client.hset(`job:${number}`, 'data', valueOf(kind, number))));
  }
}

type Seed = NonNullable<NonNullable<Parameters<LimitedCluster['start']>[2]>['seed']>;

/** Starts a cluster of one replica, which `end` deletes early. */
async function startSite(t: TestContext, program: string, seed?: Seed) {
  const cluster = new LimitedCluster();
  t.after(() => cluster.end());
  await cluster.start(program, LIMIT_BYTES, {
    volumeBytes: VOLUME_BYTES,
    replicas: 1,
    ...(seed && { seed }),
  });
  const [replica] = cluster.replicas;
  assert(replica !== undefined);
  const status = async () => {
    cluster.assertAlive();
    return (await clusterStatus([replica.addresses]))[0];
  };
  await poll(
    'the replica has loaded its data',
    async () => ((await status())?.applied ?? 0) > 0,
    WAIT_MS_MAX,
  );
  const url = `127.0.0.1:${replica.addresses.adminPort}`;
  const end = async (): Promise<void> => {
    cluster.assertAlive();
    assert.deepEqual(
      replica.child.lines.filter((line) => /memory-low|diverged/.test(line)),
      [],
    );
    t.diagnostic(`the replica at ${url} had a peak of ${Math.round(replica.peakBytes / MIB)} MiB`);
    await cluster.end();
  };
  return { replica, status, url, at: `--endpoints=${url}`, end };
}

test('paxosctl copies a backlog within the memory limit', { skip: reasonToSkip() }, async (t) => {
  const program = buildProgram();
  const directory = temporaryDirectory(t, 'backlog');
  const paxosctl = new LimitedPaxosctl(directory, LIMIT_BYTES);
  const primary = await startSite(t, program);
  t.after(() => paxosctl.end().finally(() => rmSync(program, { recursive: true })));
  const assertExports = (...args: string[]) => paxosctl.read(['export', ...args], assertComplete);
  await poll('the volume quota is agreed', async () => {
    const status = await primary.status();
    return allReady([status]) && (status?.usage.volumeQuotaBytes ?? 0) > 0;
  });
  const client = new Redis(primary.replica.addresses.redisPort);
  t.after(() => client.disconnect());
  await write(client, 'element', 0, ELEMENTS);
  await write(client, 'hash', 0, HASHES);

  for (const format of ['json', 'resp', 'rdb'])
    await t.test(`export as ${format}`, () => assertExports(primary.at, `--format=${format}`));

  await t.test('a backup is restored as a new cluster', async () => {
    await paxosctl.run('backup', 'backup', primary.at);
    const restored = await startSite(t, program, (directories) =>
      paxosctl.run('restore', 'backup', ...directories),
    );
    await assertExports(restored.at, '--format=rdb');
    await restored.end();
  });

  await t.test('export of a backup, and restore-keys from it', async () => {
    await assertExports('--format=rdb', '--from=backup');
    await client.flushall();
    await paxosctl.run('restore-keys', '--from=backup', '--yes', primary.at);
    rmSync(path.join(directory, 'backup'));
    await assertExports(primary.at, '--format=rdb');
  });

  await t.test('export of an archive, and restore-keys that merges the list at its left end', async () => {
    const archiver = paxosctl.start('archive', '--to=archive', '--log-interval=1s', primary.at);
    await archiver.logged(/backup-verified/);
    await assertExports('--format=rdb', '--from=archive');
    await client.flushall();
    await client.rpush('jobs', 'a new job');
    const flush = await poll(
      'the flush is logged',
      async () =>
        primary.replica.child.lines
          .findLast((line) => line.includes('database-flushed'))
          ?.match(/(?<=at position )\d+:\d+/)?.[0],
    );
    const merge = ['--existing=merge', '--list-end=left', '--yes'];
    await paxosctl.run('restore-keys', '--from=archive', `--before-flush=${flush}`, ...merge, primary.at);
    await archiver.stop();
    rmSync(path.join(directory, 'archive'), { recursive: true });
    assert.equal(await client.rpop('jobs'), 'a new job');
    await assertExports(primary.at, '--format=rdb');
  });

  const followed = ELEMENTS / 4;
  await client.ltrim('jobs', 0, -followed - 1);
  const from = `--primary=${primary.url}`;
  const standby = await startSite(t, program, (directories) => paxosctl.run('seed', from, ...directories));
  await t.test('a standby is seeded, follows and is promoted', async () => {
    const replicator = paxosctl.start('follow', from, standby.at);
    await write(client, 'element', ELEMENTS - followed, ELEMENTS);
    await client.set('last', 'write');
    const keys = await client.dbsize();
    await poll('the standby has caught up', async () => (await standby.status())?.keys === keys, WAIT_MS_MAX);
    await replicator.stop();
    client.disconnect();
    await primary.end();
    await paxosctl.run('promote', '--primary-is-stopped', standby.at);
    await assertExports(standby.at, '--format=rdb');
  });

  await t.test('a shard splits', async () => {
    await paxosctl.run('shards', 'enable', standby.at);
    const target = await startSite(t, program, async (directories, [addresses]) => {
      await paxosctl.run(
        'shards',
        'split',
        `--to=127.0.0.1:${addresses?.adminPort}`,
        '--no-wait',
        standby.at,
      );
      await paxosctl.run('seed', '--shard=1', `--primary=${standby.url}`, ...directories);
    });
    await paxosctl.run('shards', 'split', `--to=${target.url}`, standby.at);
    await assertExports(standby.at, '--format=rdb');
    await target.end();
    await standby.end();
  });
});
