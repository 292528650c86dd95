import assert from 'node:assert/strict';
import { existsSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { Authority, withoutOpenssl } from '../../../node/lib/tls/testing/certificates.ts';
import { copyOf } from '../../testing/directory-copy.ts';
import { execute } from '../../testing/keys-of-all-types.ts';
import { RealOperator } from '../../testing/operator.ts';
import { paxosctlAt } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { destinationAt, replyAt } from './testing/past-state.ts';
import { RunningArchiver } from './testing/running-archiver.ts';

test(
  'with TLS and secrets, backups follow the schedule and old files go',
  { skip: withoutOpenssl },
  async (t) => {
    const [authority, to] = [new Authority(t), scratchDirectory()];
    const file = (name: string, letter: string): string => {
      writeFileSync(path.join(authority.directory, name), letter.repeat(32));
      return path.join(authority.directory, name);
    };
    const access = {
      password: file('password', 'p'),
      clusterSecret: file('secret', 's'),
      tls: authority.replicaFiles(),
    };
    const archiver = await RunningArchiver.start(t, await RealCluster.start(t, 1, { access }), [
      `--to=${to}`,
      '--schedule',
      '* * * * * *',
      '--keep=2',
      '--keep-days=0',
      `--token-file=${file('token', 't')}`,
      `--cluster-secret-file=${file('copy', 'x')}`,
      `--tls-ca-file=${authority.file}`,
    ]);
    await archiver.until('the wrong secret is named', ({ errors }) =>
      /--cluster-secret-file/.test(errors.log ?? ''),
    );
    file('copy', 's');
    const { cluster, backups } = await archiver.caughtUp();
    const inArchive = (name: string): string => path.join(to, cluster ?? '', name);
    const old = ['killed.part', '20200101T000000.000Z-1.backup'].map((name) => inArchive(`backups/${name}`));
    const others = ['being-written.part', 'notes.txt'].map((name) => inArchive(`backups/${name}`));
    for (const name of [...old, ...others]) writeFileSync(name, '');
    // The backup's name marks it as old, so it may have been deleted already.
    utimesSync(inArchive('backups/killed.part'), 0, 0);
    await eventually(
      'old files are removed',
      () => ![...old, inArchive(`backups/${backups[0]?.name}.backup`)].some(existsSync),
    );
    assert.ok(others.every(existsSync));
    await archiver.until('two are kept', (status) => status.backups.length === 2);
    await eventually('idle time leaves no files', () => readdirSync(inArchive('log')).length <= 3);
    assert.equal((await fetch(`${archiver.url}/v1/backups`, { method: 'POST' })).status, 401);
    await archiver.backUp('now', { Authorization: `Bearer ${'t'.repeat(32)}` });
  },
);

test('by default, requested backups do not displace the history of the last days', async (t) => {
  const [cluster, to] = [await RealCluster.start(t, 1), scratchDirectory()];
  const archiver = await RunningArchiver.start(t, cluster, ['--to', to, '--keep=1']);
  const { windows, cluster: id } = await archiver.caughtUp();
  // Each pruning also removes such a file, which shows that it has run.
  const abandoned = path.join(to, id ?? '', 'backups/killed.part');
  for (const request of ['first', 'second', 'third']) {
    writeFileSync(abandoned, '');
    utimesSync(abandoned, 0, 0);
    await execute(cluster, [`SET release ${request}`]);
    await archiver.backUp(request);
    await eventually('the archive is pruned', () => !existsSync(abandoned));
  }
  const status = await archiver.caughtUp();
  assert.equal(status.backups.length, 4);
  assert.equal(status.windows[0]?.from, windows[0]?.from);
});

test('a long replay causes interim backups, which displace only each other', async (t) => {
  const [cluster, to] = [await RealCluster.start(t, 1), scratchDirectory()];
  const options = ['--to', to, '--keep=1', '--keep-days=0', '--replay-time=100ms'];
  const archiver = await RunningArchiver.start(t, cluster, options);
  const { backups, windows } = await archiver.caughtUp();
  const client = await RespConnection.open(cluster.address(0).redisPort);
  t.after(() => client.close());
  const slots: number[] = [];
  for (let round = 1; round <= 4; round += 1) {
    // The entry is short, but runs 50,000 commands.
    await client.ask('EVAL', "for i = 1, 50000 do redis.call('INCR', 'n') end", '0');
    const status = await archiver.until(
      `backup ${round} follows the script`,
      (each) => (each.backups.at(-1)?.slot ?? 0) > (slots.at(-1) ?? backups[0]?.slot ?? Infinity),
    );
    assert.deepEqual(status.backups.at(-1)?.requests, ['interim']);
    slots.push(status.backups.at(-1)?.slot ?? 0);
  }
  await client.ask('SET', 'cheap', 'write');
  await archiver.caughtUp();
  const status = await archiver.until('older interim backups are gone', (each) => each.backups.length === 3);
  assert.deepEqual(
    status.backups.map(({ slot }) => slot),
    [backups[0]?.slot, ...slots.slice(-2)],
  );
  assert.deepEqual(
    status.windows.map(({ from }) => from),
    [windows[0]?.from],
  );
  assert.equal((await fetch(`${archiver.url}/v1/backups?request=interim`, { method: 'POST' })).status, 400);
});

test('a gap is reported and ended by a new backup, and moments before it stay', async (t) => {
  const [cluster, to] = [await RealCluster.start(t, 1), scratchDirectory()];
  const first = await RunningArchiver.start(t, cluster, ['--to', to, '--log-interval', '10m']);
  await first.until('it has a backup', (status) => status.backups.length === 1);
  await execute(cluster, ['SET key early']);
  const before = await first.backUp('once');
  assert.equal(before.windows.length, 1, 'a backup between two log files is no gap');
  await execute(cluster, ['SET key before']);
  assert.equal(await first.stop('SIGTERM'), 0);

  // Fills the first segment and the 64 MiB that a replica keeps.
  for (let count = 0; count < 26; count += 1)
    await execute(cluster, [`SET filler ${'x'.repeat(4 * 1024 * 1024)}`]);
  const lostMs = Date.now();
  await execute(cluster, ['SET key after']);
  await new RealOperator(cluster).ask(0, 'POST', '/v1/snapshot');
  await eventually(
    'the log is trimmed',
    () => !existsSync(path.join(cluster.directoryOf(0), 'log-000000000001')),
  );

  const second = await RunningArchiver.start(t, cluster, ['--to', to]);
  await second.caughtUp();
  const { windows, backups, nextBackupAt } = await second.backUp('once');
  assert.deepEqual(
    [windows.length, backups.length, nextBackupAt],
    [2, before.backups.length + 1, before.nextBackupAt],
  );
  assert.match(await second.metrics(), /^paxoskv_archive_gaps_total 1$/m);
  assert.match(second.printed, /archive-gap/);
  const keyAt = (timeMs?: number): Promise<unknown> => replyAt(destinationAt(to), { timeMs }, 'GET', 'key');
  assert.deepEqual([await keyAt(Date.parse(windows[0]?.to ?? '')), await keyAt()], ['before', 'after']);
  await assert.rejects(keyAt(lostMs), /is not in the archive: .* from .*, and from /);
});

test('the archiver follows new members, stands still without a quorum, and keeps other histories apart', async (t) => {
  const [portBase, to] = [await freePortBase(2), scratchDirectory()];
  const cluster = await RealCluster.startUnjoined(t, 2, { portBase });
  const archiver = await RunningArchiver.start(t, cluster, ['--to', to]);
  const operator = new RealOperator(cluster);
  await operator.found(0);
  const { cluster: old } = await archiver.caughtUp();
  await cluster.kill(0);
  const restore = copyOf(cluster.directoryOf(0));
  cluster.restart(0);
  await operator.add(1);
  await execute(cluster, ['SET key old']);
  const timeMs = Date.now() + 5;
  await archiver.until('the write is archived', ({ log }) => Date.parse(log?.time ?? '') > timeMs);

  await cluster.kill(1);
  const lostMs = Date.now();
  const { log } = await archiver.until('the quorum is missed', ({ errors }) =>
    /quorum/.test(errors.log ?? ''),
  );
  assert.ok(Date.parse(log?.time ?? '') <= lostMs + 100);
  await eventually('a single backup is refused because it may be old', async () =>
    (await paxosctlAt(cluster, [0], ['backup', '-'])).error.includes('may lack acknowledged writes'),
  );

  await cluster.kill(0);
  restore();
  cluster.restart(0);
  await archiver.until('the old disk is noticed', ({ errors }) =>
    /differs from its archive/.test(errors.log ?? ''),
  );
  await cluster.end();

  const successor = await RealCluster.start(t, 1, { portBase });
  await execute(successor, ['SET key new']);
  const { cluster: id, otherClusters } = await archiver.caughtUp();
  assert.deepEqual(otherClusters, [old]);
  await assert.rejects(replyAt(destinationAt(to), {}, 'GET', 'key'), { hint: /--cluster/ });
  assert.equal(await replyAt(destinationAt(to), { timeMs }, 'GET', 'key'), 'old');
  assert.equal(await replyAt(destinationAt(to), { cluster: id?.slice(0, 8) }, 'GET', 'key'), 'new');

  await successor.end();
  assert.equal(await archiver.stop('SIGTERM'), 1);
  assert.match(archiver.printed, /stopped before the end of the log was archived/);
});
