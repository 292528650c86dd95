/** Imports, exports and restores of streams with idempotent producers and released entries. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { needs, type Reference, startReference } from '../redis/newer-commands/testing/comparison.ts';
import {
  ask,
  assertEntries,
  assertMessages,
  assertPending,
  assertReleases,
  writeMessages,
  writeReleases,
} from '../testing/newer-streams.ts';
import { paxosctlAt, type Said, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { call, connectTo } from '../testing/redis-contents.ts';
import type { RespConnection } from '../testing/resp-connection.ts';

interface Target {
  readonly cluster: RealCluster;
  readonly ours: RespConnection;
  readonly directory: string;
  readonly ctl: (line: string) => Promise<Said>;
}

async function startTarget(t: TestContext): Promise<Target> {
  const cluster = await RealCluster.start(t, 1);
  const directory = temporaryDirectory(t, 'streams');
  const ctl = async (line: string): Promise<Said> =>
    succeeded(await paxosctlAt(cluster, [0], line.split(' '), { cwd: directory }));
  return { cluster, ours: await connectTo(t, cluster.address(0).redisPort), directory, ctl };
}

/** Copies a new server. `before` writes what its snapshot has, and `after` what it then replicates. */
async function migrate(
  t: TestContext,
  { cluster, ours, ctl }: Target,
  reference: Reference,
  [before, after]: readonly ((redis: RespConnection) => Promise<void>)[],
): Promise<string> {
  const port = await startReference(t, reference, ['--repl-diskless-sync-delay', '0']);
  const redis = await connectTo(t, port);
  await before?.(redis);
  const line = `import --from redis://127.0.0.1:${port}`;
  const started = Promise.withResolvers<() => void>();
  const following = paxosctlAt(cluster, [0], line.split(' '), {
    onStart: (child) => started.resolve(() => void child.kill('SIGINT')),
  });
  const interrupt = await started.promise;
  t.after(interrupt);
  await eventually(
    'the snapshot is copied',
    async () => (await call(ours, 'HEXISTS', 'paxosctl-import:state', 'checkpoint')) === 1,
  );
  await after?.(redis);
  assert.equal(await Promise.race([call(redis, 'WAIT', '1', '0'), following]), 1);
  interrupt();
  const { error } = await following;
  await ctl(`${line} --switch`);
  return error;
}

for (const reference of ['Redis 8', 'Redis 8.6'] as const) {
  test(`a live import from ${reference} keeps the state of streams`, needs(reference), async (t) => {
    const target = await startTarget(t);
    const { ours } = target;
    const checks: (() => Promise<void>)[] = [];
    const write = async (redis: RespConnection, when: string): Promise<void> => {
      const ids = await writeMessages(redis, `messages:${when}`);
      checks.push(() => assertMessages(ours, `messages:${when}`, ids));
      if (reference === 'Redis 8.6') return;
      await writeReleases(redis, `jobs:${when}`);
      checks.push(() => assertReleases(ours, `jobs:${when}`));
    };
    const writeLater = async (redis: RespConnection): Promise<void> => {
      await write(redis, 'later');
      const id = await ask(redis, 'XADD auto IDMPAUTO shop * a 1 b 2');
      await ask(redis, 'XADD auto IDMPAUTO shop * a 1 b 2');
      await ask(redis, `XIDMPRECORD auto other name ${id as string}`);
      await ask(redis, 'XADD emptied IDMP shop name MAXLEN 0 * f v');
      checks.push(async () => {
        assert.equal(await ask(ours, 'XADD auto IDMPAUTO shop * b 2 a 1'), id);
        assert.equal(await ask(ours, 'XADD auto IDMP other name * f v'), id);
        assert.deepEqual([await ask(ours, 'XLEN auto'), await ask(ours, 'XLEN emptied')], [1, 0]);
      });
      // With this default, which it does not replicate, Redis forgets a message that the cluster remembers.
      await ask(redis, 'CONFIG SET stream-idmp-maxsize 1');
      for (const name of ['a', 'b', 'a']) await ask(redis, `XADD brief IDMP shop ${name} * f v`);
      checks.push(async () => assert.equal(await ask(ours, 'XLEN brief'), 3));
    };
    const said = await migrate(t, target, reference, [(redis) => write(redis, 'early'), writeLater]);
    assert.doesNotMatch(said, /warning/);
    for (const check of checks) await check();
  });
}

test('an RDB file and restore-keys keep the state of streams', async (t) => {
  const { ours, ctl } = await startTarget(t);
  const ids = await writeMessages(ours, 'messages');
  await writeReleases(ours, 'jobs');
  await ctl('export dump.rdb --format=rdb');
  await ctl('backup backup');
  for (const line of ['import dump.rdb', 'restore-keys --from backup --yes']) {
    await ask(ours, 'FLUSHALL');
    assert.doesNotMatch((await ctl(line)).error, /left out|XNACK/);
    await assertMessages(ours, 'messages', ids);
    await assertReleases(ours, 'jobs');
  }
});

for (const [reference, target, hasReleases, servers] of [
  ['Redis 8', 'redis', true, /Redis 8.8 or newer/],
  ['Redis 8', 'redis', false, /Redis 8.6 or newer/],
  ['Redis 8.6', 'redis', false, /Redis 8.6 or newer/],
  ['Redis 8.6', 'redis-8.6', true, /needs Redis 8.6\./],
  ['Valkey', 'valkey', true, /or Valkey/],
  ['Valkey 9.0', 'valkey-9.0', true, /or Valkey up to 9.0/],
] as const) {
  const contents = hasReleases ? 'producers and released entries' : 'producers';
  test(`${reference} loads ${contents} that are exported for ${target}`, needs(reference), async (t) => {
    const { ours, ctl, directory } = await startTarget(t);
    const ids = await writeMessages(ours, 'messages');
    if (hasReleases) await writeReleases(ours, 'jobs');
    const { out, error } = await ctl(
      `export ${path.join(directory, 'dump.rdb')} --format=rdb --target=${target}`,
    );
    assert.match(out + error, servers);
    const options = ['--dir', directory, '--dbfilename', 'dump.rdb', '--sanitize-dump-payload', 'yes'];
    const theirs = await connectTo(t, await startReference(t, reference, options));
    await eventually('the file is loaded', async () => typeof (await call(theirs, 'DBSIZE')) === 'number');
    await (reference.startsWith('Valkey') ? assertEntries : assertMessages)(theirs, 'messages', ids);
    if (hasReleases) await (reference === 'Redis 8' ? assertReleases : assertPending)(theirs, 'jobs');
  });
}
