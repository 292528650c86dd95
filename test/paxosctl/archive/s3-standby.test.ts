/** A standby that knows its primary only through an archive in a real S3 server. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { test } from 'node:test';
import { assertStops } from '../../standby/testing/replicator-checks.ts';
import { replyOf, staleValue } from '../../standby/testing/single-requests.ts';
import { paxosctl, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { startS3, withoutS3 } from '../../testing/s3-server.ts';
import { scratchDirectory } from '../../testing/scratch-directory.ts';
import { Site, startStandby } from '../../testing/standby.ts';
import { RunningArchiver } from './testing/running-archiver.ts';

/** The seed first reads only the header of the backup. At this size, it must abandon that download. */
const DATA_MIB = 20;

test('a standby with an archive in S3', { skip: withoutS3 }, async (t) => {
  const { endpoint, bucket, environment } = await startS3(t);
  const wrongKey = { ...environment, AWS_SECRET_ACCESS_KEY: 'wrong' };
  const url = `s3://${bucket}/primary site`;
  const server = `--s3-endpoint=${endpoint}`;
  const source = ['--archive', url, server];
  const primary = new Site(t, await RealCluster.start(t, 1));
  const write = async (key: string, value: string): Promise<void> =>
    assert.equal(await replyOf(primary.cluster, ['SET', key, value]), 'OK');
  for (let key = 0; key < DATA_MIB; key += 1)
    await write(`large:${key}`, randomBytes(2 ** 20).toString('latin1'));
  await write('key', 'kept');
  const archiver = await RunningArchiver.start(t, primary.cluster, ['--to', url, server], environment);
  await archiver.caughtUp();
  await write('key', 'in the log');

  await t.test('is not seeded with a wrong key, bucket or prefix', async () => {
    for (const [archive, keys, message] of [
      [url, wrongKey, /SignatureDoesNotMatch/],
      ['s3://absent/primary', environment, /absent/],
      [`s3://${bucket}/primary`, environment, /--archive/],
    ] as const) {
      const directory = scratchDirectory();
      const { code, error } = await paxosctl(['seed', '--archive', archive, server, '--dir', directory], {
        environment: keys,
      });
      assert.notEqual(code, 0);
      assert.match(error, message);
      assert.deepEqual(readdirSync(directory), []);
    }
  });

  const standby = await startStandby(t, source, 1, {}, { environment });

  await t.test('has the data of the backup, and reports a wrong key of its replicator', async () => {
    standby.paxosctlChoices = { environment: wrongKey };
    standby.startReplicator();
    await assertStops(standby, 'credentials', /SignatureDoesNotMatch/);
    await standby.killReplicator();
  });

  await t.test('follows the archived log', async () => {
    standby.paxosctlChoices = { environment };
    standby.startReplicator();
    await standby.assertSameContentAs(primary);
    assert.equal(await staleValue(standby.cluster, 'key'), 'in the log');
    await standby.until('the problem has ended', ({ problem }) => problem === null);
    await standby.killReplicator();
  });

  await t.test('is promoted with the last archived write', async () => {
    await write('key', 'last');
    await archiver.caughtUp();
    await archiver.stop('SIGKILL');
    await primary.cluster.kill(0);
    succeeded(
      await standby.paxosctl(['promote', '--primary-is-stopped', '--archive-quiet=200ms', ...source]),
    );
    assert.equal(await replyOf(standby.cluster, ['GETSET', 'key', 'promoted']), 'last');
  });
});
