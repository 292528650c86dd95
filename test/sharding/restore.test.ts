/** Restores a sharded cluster from its archive and from backups, at each step of a split. */
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { EXIT } from '../../node/lib/cli/exit-code.ts';
import { parseRestoredShards } from '../../node/lib/sharding/restored-shards.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import type { Site } from '../testing/standby.ts';
import { askShard, assertOneOwner, join, rebuilt } from './testing/rebuilt-shards.ts';

/** The first key stays on shard 0, and the second one moves. */
const [STAYING, MOVING] = ['{b}staying', '{a}moving'];

interface Moment {
  readonly step: string;
  /** Undefined for the latest time. */
  readonly time: string | undefined;
  readonly shards: number;
  readonly values: Readonly<Record<string, string>>;
}

/** Archives a split that is reclaimed and one that succeeds, with a write after each step. */
async function archiveSplits(
  t: TestContext,
  cluster: ShardedCluster,
  archive: string,
  backup: string,
): Promise<Moment[]> {
  const source = cluster.shard(0);
  const archiverOf = async (site: Site): Promise<RunningArchiver> => {
    const archiver = await RunningArchiver.start(t, site.cluster, ['--to', archive]);
    await archiver.caughtUp();
    return archiver;
  };
  const first = await archiverOf(source);
  const moments: Moment[] = [];
  const values: Record<string, string> = {};
  const after = async (step: string, owner: Site | undefined): Promise<void> => {
    for (const [key, site] of [
      [STAYING, source],
      [MOVING, owner],
    ] as const) {
      if (site === undefined) continue;
      values[key] = `after-${step}`;
      assert.equal(await askShard(t, site, 'SET', key, `after-${step}`), 'OK');
    }
    const time = (await first.caughtUp()).log?.time;
    moments.push({ step, time, shards: cluster.shards.length, values: { ...values } });
    await first.caughtUp();
  };
  await after('enable', source);
  const failed = await cluster.beginSplit();
  const obsolete = await archiverOf(failed.target);
  await failed.runThrough('give');
  await obsolete.stop('SIGTERM');
  await failed.cancel();
  await after('reclaim', source);
  const split = await cluster.beginSplit();
  const second = await archiverOf(split.target);
  await after('split', source);
  await split.runThrough('give');
  await after('give', undefined);
  succeeded(await source.paxosctl(['backup', backup]));
  await split.runThrough('take');
  await after('take', split.target);
  await split.runThrough('drop');
  await after('drop', split.target);
  assert.equal(await second.stop('SIGTERM'), 0);
  // The archive of shard 1 does not reach this write, so the latest common time excludes it.
  await first.caughtUp();
  assert.equal(await askShard(t, source, 'SET', STAYING, 'late'), 'OK');
  assert.equal(await first.stop('SIGTERM'), 0);
  return moments.map((moment) => (moment.step === 'drop' ? { ...moment, time: undefined } : moment));
}

async function restoreAll(t: TestContext, archive: string, time: string | undefined): Promise<Site[]> {
  const restore = ['restore', '--from', archive];
  const { site, said } = await rebuilt(
    t,
    ...restore,
    '--shard=0',
    ...(time === undefined ? [] : ['--time', time]),
  );
  const whole = parseRestoredShards(said.error) ?? assert.fail(said.error);
  const sites = [site];
  while (sites.length < whole.count)
    sites.push((await rebuilt(t, ...restore, `--shard=${sites.length}`, '--time', whole.time)).site);
  return sites;
}

test('a restore to any step of a split gives each hash slot one owner', async (t) => {
  const [archive, files] = [scratchDirectory(), scratchDirectory()];
  const backup = path.join(files, 'backup');
  const cluster = await ShardedCluster.start(t, { shards: 1 });
  const moments = await archiveSplits(t, cluster, archive, backup);
  const momentOf = (step: string): Moment => moments.find((each) => each.step === step) as Moment;
  const original = await cluster.shard(0).replication();

  for (const { step, time, shards, values } of moments) {
    await t.test(`the archive restores the state after ${step}`, async (context) => {
      const sites = await restoreAll(context, archive, time);
      assert.equal(sites.length, shards);
      succeeded(await join(sites));
      await assertOneOwner(context, sites, values);
      assert.notEqual((await sites[0]?.replication())?.lineage, original.lineage);
    });
  }

  await t.test('backups from between give and take return the range to its source', async (context) => {
    const { site: source } = await rebuilt(context, 'restore', `${backup}.shard-0`, '--shard=0');
    const { site: target } = await rebuilt(context, 'restore', `${backup}.shard-1`, '--shard=1');
    assert.match(succeeded(await join([source, target])).out, /^1 .* unused /m);
    await assertOneOwner(context, [source], momentOf('give').values);
  });

  await t.test('an RDB file has each key once, with the value of its owner', async () => {
    const sources = { give: [backup], take: [archive, '--time', momentOf('take').time ?? ''] };
    for (const [step, from] of Object.entries(sources)) {
      const file = path.join(files, `${step}.rdb`);
      succeeded(await paxosctl(['export', file, '--format=rdb', '--from', ...from]));
      const pairs = [...readFileSync(file, 'latin1').matchAll(/(\{.\}[a-z]+).(after-[a-z]+)/gs)];
      assert.equal(pairs.length, 2);
      assert.deepEqual(
        Object.fromEntries(pairs.map(([, key, value]) => [key, value])),
        momentOf(step).values,
      );
    }
  });

  await t.test('a lost shard is restored alone, and joins the running one', async (context) => {
    await cluster.shard(1).cluster.kill(0);
    const { site } = await rebuilt(context, 'restore', '--from', archive, '--shard=1', '--alone');
    const sites = [cluster.shard(0), site];
    succeeded(await join(sites));
    await assertOneOwner(context, sites, { [STAYING]: 'late', [MOVING]: 'after-drop' });
    assert.equal(succeeded(await cluster.shard(0).paxosctl(['get', MOVING])).out.trim(), 'after-drop');
  });

  await t.test('a restore that would lack a shard is refused', async () => {
    const restore = ['restore', '--from', archive, '--dir', path.join(files, 'unused')];
    assert.match((await paxosctl(restore)).error, /only shard 0 of a sharded cluster/);
    rmSync(path.join(archive, 'shard-1'), { recursive: true });
    assert.match(
      (await paxosctl([...restore, '--shard=0'])).error,
      /shard 1 existed at .* cannot restore it/,
    );
    const listed = await paxosctl(['archive', 'list', '--from', archive]);
    assert.equal(listed.code, EXIT.no);
    assert.match(listed.error, /shard 1 has no backup/);
  });
});
