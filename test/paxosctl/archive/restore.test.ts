import assert from 'node:assert/strict';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { isEmpty } from '../../../node/ctl/archive/catalog.ts';
import { ClusterArchive } from '../../../node/ctl/archive/cluster-archive.ts';
import { logSpanOf } from '../../../node/ctl/archive/format.ts';
import type { RestoreTarget } from '../../../node/ctl/archive/restore-target.ts';
import { CommandFailure } from '../../../node/lib/cli/failure.ts';
import { beginRestore } from '../../../node/ctl/offline/restore-directory.ts';
import { lockDirectory } from '../../../node/src/storage/files/lock.ts';
import { flipBit } from '../../testing/flip-bit.ts';
import { execute } from '../../testing/keys-of-all-types.ts';
import { jsonOf, paxosctl, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { destinationAt, replyAt } from './testing/past-state.ts';
import { RunningArchiver } from './testing/running-archiver.ts';

const DAMAGES: readonly ((file: string) => void)[] = [
  (file) => flipBit(file, 40),
  (file) => truncateSync(file, 50),
  truncateSync,
  rmSync,
];

const countIn = (directory: string, target: RestoreTarget = {}): Promise<unknown> =>
  replyAt(destinationAt(directory), target, 'GET', 'count');

/** Writes a log file without entries. */
async function noteTime(directory: string, cluster: string, last: number, timeMs: number): Promise<void> {
  const archive = new ClusterArchive(destinationAt(directory), cluster, assert.fail);
  await archive.writeLog({ first: last + 1, last, timeMs }, []);
}

test('an archive with a backup, a write, another backup and two more writes', async (t) => {
  const [cluster, from] = [await RealCluster.start(t, 1), scratchDirectory()];
  const archiver = await RunningArchiver.start(t, cluster, ['--to', from]);
  await archiver.caughtUp();
  for (const count of [1, 2, 3]) {
    await execute(cluster, [`SET count ${count}`]);
    await archiver.caughtUp();
    if (count === 1) await archiver.backUp('second');
  }
  const { cluster: id, backups, windows } = await archiver.caughtUp();
  await archiver.stop('SIGTERM');
  const second = backups[1]?.name;
  const logs = readdirSync(path.join(from, `${id}/log`)).toSorted();
  const lastWrite = `log/${logs.findLast((name) => !isEmpty(logSpanOf(name) ?? assert.fail(name)))}`;
  const copyWith = (damage: (file: string) => void, file: string): string => {
    const copy = path.join(from, 'copy');
    rmSync(copy, { recursive: true, force: true });
    cpSync(path.join(from, `${id}`), path.join(copy, `${id}`), { recursive: true });
    damage(path.join(copy, `${id}/${file}`));
    return copy;
  };

  await t.test('lists its backups, and restores one by its name', async () => {
    assert.match(
      succeeded(await paxosctl(['archive', 'list', '--from', from])).out,
      new RegExp(`^cluster ${id} can be restored from .*\n${second} `, 's'),
    );
    assert.equal(await countIn(from, { backup: second }), '1');
  });

  await t.test('refuses times outside of its window, and a newer format', async () => {
    for (const timeMs of [Date.parse(backups[0]?.time ?? '') - 1, Date.now() + 1_000]) {
      await assert.rejects(countIn(from, { timeMs }), { exitCode: 4, message: /can be restored from/ });
    }
    await assert.rejects(
      countIn(copyWith((file) => writeFileSync(file, '{"format":2}'), `backups/${second}.json`)),
      /has format 2/,
    );
  });

  await t.test('uses the older backup in place of a damaged one', async () => {
    for (const damage of DAMAGES) {
      for (const end of ['backup', 'json'])
        assert.equal(await countIn(copyWith(damage, `backups/${second}.${end}`)), '3');
    }
  });

  await t.test('fails at a damaged log file, and names a time that works', async () => {
    for (const damage of DAMAGES) {
      const copy = copyWith(damage, lastWrite);
      const failure = await countIn(copy).catch((error: unknown) => error);
      assert.ok(failure instanceof CommandFailure && failure.exitCode === 1, String(failure));
      assert.equal(await countIn(copy, { timeMs: Date.parse(failure.hint?.split('--time ')[1] ?? '') }), '2');
    }
  });

  await t.test('misses no write behind a file from a time at which the clocks were ahead', async () => {
    const [copy, last] = [copyWith(() => {}, ''), backups[1]?.slot ?? 0];
    await noteTime(copy, `${id}`, last, Date.now() + 3_600_000);
    assert.equal(await countIn(copy, { timeMs: Date.parse(windows[0]?.to ?? '') }), '3');
  });

  await t.test('does not pass for a newer cluster that has no backup', async () => {
    const copy = copyWith(() => {}, '');
    await noteTime(copy, 'f'.repeat(32), 9, Date.now());
    await assert.rejects(countIn(copy), { message: /f has a log but no backup/, hint: /--cluster/ });
    assert.equal(await countIn(copy, { cluster: `${id}` }), '3');
  });

  await t.test('tells a script of damage, and which moment was restored', async () => {
    const copy = copyWith(truncateSync, `backups/${second}.backup`);
    const said = succeeded(
      await paxosctl(['restore', '--from', copy, '--dir', scratchDirectory(), '--output=json']),
    );
    assert.match(said.error, /^{"warning":.*is damaged/);
    assert.ok((jsonOf(said) as [{ time: string }])[0].time >= (windows[0]?.to ?? assert.fail()));
  });

  await t.test('is mended by an archiver that finds its last file damaged', async (own) => {
    const copy = copyWith(truncateSync, lastWrite);
    const next = await RunningArchiver.start(own, cluster, ['--to', copy]);
    const mended = await next.until('a new backup is made', (status) => status.backups.length === 3);
    assert.equal(await countIn(copy, { timeMs: Date.parse(mended.backups[2]?.time ?? '') - 1 }), '3');
  });

  await t.test('is restored over an interrupted restore, but never over a replica', async () => {
    const directory = scratchDirectory();
    const restore = ['restore', '--from', from, '--dir', directory];
    const [log, marker] = [
      path.join(directory, 'log-000000000001'),
      path.join(directory, 'restore.unfinished'),
    ];
    beginRestore(directory);
    writeFileSync(log, 'half');
    assert.match(succeeded(await paxosctl([...restore, '--if-empty'])).error, /: 1 key\b/);
    assert.ok(!existsSync(marker));
    const written = readFileSync(log);
    succeeded(await paxosctl([...restore, '--if-empty']));
    writeFileSync(marker, '');
    lockDirectory(directory).release();
    assert.equal((await paxosctl(restore)).code, 4);
    assert.ok(written.equals(readFileSync(log)));
  });
});
