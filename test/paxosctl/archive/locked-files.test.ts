/** An archive in a bucket that refuses to delete or replace files. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEmpty } from '../../../node/ctl/archive/catalog.ts';
import { ClusterArchive } from '../../../node/ctl/archive/cluster-archive.ts';
import { LockedFile } from '../../../node/ctl/archive/destination.ts';
import { execute } from '../../testing/keys-of-all-types.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { LockingBucket } from './testing/locking-bucket.ts';
import { destinationAt, replyAt } from './testing/past-state.ts';
import { RunningArchiver } from './testing/running-archiver.ts';

test('an archiver with a locked bucket', async (t) => {
  const bucket = new LockingBucket();
  const environment = await bucket.listen(t);
  const destination = destinationAt(bucket.url, environment);
  const cluster = await RealCluster.start(t, 1);
  const archiver = await RunningArchiver.start(
    t,
    cluster,
    ['--to', bucket.url, '--keep=1', '--keep-days=0'],
    environment,
  );
  const first = await archiver.caughtUp();
  const archive = new ClusterArchive(destination, first.cluster ?? '', assert.fail);
  const assertNoFailure = async (): Promise<void> =>
    assert.doesNotMatch(
      await archiver.metrics(),
      /^paxoskv_archive_failures_total.* [^0]/m,
      archiver.printed,
    );

  await t.test('reports the files that wait, and keeps everything restorable', async () => {
    await archiver.until('empty log files are locked', ({ lockedFiles = 0 }) => lockedFiles > 2);
    await execute(cluster, ['SET key first']);
    await archiver.backUp('second');
    const { backups } = await archiver.caughtUp();
    assert.equal(backups.length, 2);
    assert.equal(await replyAt(destination, {}, 'GET', 'key'), 'first');
    assert.match(await archiver.metrics(), /^paxoskv_archive_locked_files [1-9]/m);
    assert.equal(archiver.printed.match(/deleted later: DELETE .*RetentionPolicyNotMet/g)?.length, 1);
    await assertNoFailure();
  });

  await t.test('accepts its own files when it sends them twice', async () => {
    bucket.losesResponses = true;
    await execute(cluster, ['SET key second']);
    await archiver.backUp('third');
    await archiver.caughtUp();
    bucket.losesResponses = false;
    assert.equal(await replyAt(destination, {}, 'GET', 'key'), 'second');
    await assertNoFailure();
  });

  await t.test('prunes everything else while one backup is on hold', async () => {
    const held = first.backups[0]?.name ?? '';
    bucket.refusalFor = (key) => (key.includes(`/backups/${held}`) ? 'ObjectUnderActiveHold' : undefined);
    await archiver.backUp('fourth');
    const { backups, windows } = await archiver.until(
      'one backup waits',
      ({ lockedFiles }) => lockedFiles === 1,
    );
    assert.deepEqual([backups.length, backups[0]?.name, windows.length], [2, held, 2]);
    await assertNoFailure();
  });

  await t.test('deletes the rest when the locks have ended', async () => {
    bucket.refusalFor = () => undefined;
    await archiver.backUp('fifth');
    await archiver.until(
      'nothing waits',
      ({ lockedFiles, backups }) => lockedFiles === 0 && backups.length === 1,
    );
    assert.equal([...bucket.objects.keys()].filter((key) => key.includes('/backups/')).length, 2);
    assert.equal(await replyAt(destination, {}, 'GET', 'key'), 'second');
  });

  await t.test('fails without the permission to delete, and catches up afterwards', async () => {
    bucket.refusalFor = () => 'AccessDenied';
    const status = await archiver.until('it fails', ({ errors }) =>
      /AccessDenied/.test(errors.retention ?? ''),
    );
    assert.equal(status.lockedFiles, 0);
    const [left] = (await archive.listLog(0)).filter(isEmpty);
    bucket.refusalFor = () => undefined;
    await archiver.until('it recovers', ({ errors }) => errors.retention === null);
    assert.ok((await archive.listLog(0)).every(({ timeMs }) => timeMs !== left?.timeMs));
  });
});

test('a locked file does not count as written if it is damaged', async (t) => {
  const bucket = new LockingBucket();
  const archive = new ClusterArchive(
    destinationAt(bucket.url, await bucket.listen(t)),
    'c1'.repeat(16),
    () => {},
  );
  const span = { first: 2, last: 1, timeMs: 0 };
  await archive.writeLog(span, []);
  await archive.writeLog(span, []);
  for (const key of bucket.objects.keys()) bucket.objects.set(key, Buffer.from('damaged'));
  await assert.rejects(archive.writeLog(span, []), LockedFile);
});
