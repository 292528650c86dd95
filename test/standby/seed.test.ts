/** `paxosctl seed` from a running primary and from an archive. */
import assert from 'node:assert/strict';
import { readdirSync, truncateSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { freePort } from '../../node/lib/net/free-port.ts';
import { THOROUGH } from '../../node/lib/testing/thorough.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { jsonOf, paxosctl, succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import { Site, startStandby } from '../testing/standby.ts';
import { DistantLink } from '../testing/standby-link.ts';
import { assertRefusesWrites, replyOf, staleValue, storeMebibytes } from './testing/single-requests.ts';

test('seed copies from a primary', async (t) => {
  // Without a volume quota, all data must fit into the memory.
  const primary = new Site(t, await RealCluster.start(t, 1, { environment: { PAXOSKV_VOLUME_SIZE: '0' } }));
  await storeMebibytes(primary.cluster, 12);
  const link = await DistantLink.open([primary.cluster.address(0).adminPort]);
  t.after(() => link.close());
  const directory = scratchDirectory();
  const seed = ['seed', '--dir', directory, '--primary', link.endpoints];
  const afterSomeData = (act: () => void): void => {
    let received = 0;
    link.onResponse = (bytes) => {
      received += bytes;
      if (received < 2 ** 22) return;
      received = Number.NEGATIVE_INFINITY;
      act();
    };
  };

  await t.test('it refuses data that cannot fit before it writes anything', async () => {
    const { code, error } = await paxosctl([...seed, '--memory-limit=192MiB']);
    assert.equal(code, 4);
    assert.match(
      error,
      /does not fit into memory: it has 12\.\d MiB, .* 192 MiB of memory can hold 8\.0 MiB/,
    );
    assert.deepEqual(readdirSync(directory), []);
  });

  await t.test('it serves its progress, and can be interrupted', async () => {
    afterSomeData(() => link.cut('silent'));
    const port = await freePort();
    const stop = new AbortController();
    const running = paxosctl([...seed, `--status-port=${port}`], {
      onStart: (child) => stop.signal.addEventListener('abort', () => child.kill('SIGINT')),
    });
    await poll('a fifth has been copied', async () => {
      const response = await fetch(`http://127.0.0.1:${port}/v1/status`).catch(() => undefined);
      return response && ((await response.json()) as { percent: number }).percent >= 20;
    }).finally(() => stop.abort());
    assert.match((await running).error, /interrupted/);
    link.cut('reset');
    link.restore();
  });

  await t.test('it replaces an unfinished copy, and repeats a backup that is aborted', async () => {
    afterSomeData(() => {
      link.cut('reset');
      link.restore();
    });
    const said = succeeded(await paxosctl([...seed, '--if-empty', '--output=json']));
    assert.match(said.error, /did not arrive completely.*starting again/);
    assert.partialDeepStrictEqual(jsonOf(said), [
      { keys: 12, primary: (await primary.replication()).cluster },
    ]);
    assert.match(succeeded(await paxosctl(['verify', '--dir', directory])).out, /12 keys/);
  });

  await t.test('it never overwrites a replica', async () => {
    assert.match(succeeded(await paxosctl([...seed, '--if-empty'])).error, /nothing was copied/);
    assert.match((await paxosctl(seed)).error, /is not empty/);
  });

  await t.test('the primary keeps its log until the replicator starts', async (step) => {
    const standby = await startStandby(step, primary.argumentsAs('primary'));
    await assertRefusesWrites(standby.cluster);
    const { error } = await paxosctl(['seed', '--dir', scratchDirectory(), '--primary', standby.endpoints]);
    assert.match(error, new RegExp(`is a standby itself\n.*${primary.endpoints}`));
    // At the large size, this is far more log than a replica keeps for its peers.
    for (let round = 0; round < (THOROUGH ? 20 : 1); round += 1) await storeMebibytes(primary.cluster, 12);
    succeeded(await primary.paxosctl(['snapshot']));
    standby.startReplicator();
    await standby.assertSameContentAs(primary);
  });
});

test('seed uses the newest intact backup of the archive if the primary does not respond', async (t) => {
  const primary = new Site(t, await RealCluster.start(t, 1));
  const archive = scratchDirectory();
  const archiver = await RunningArchiver.start(t, primary.cluster, ['--to', archive]);
  await archiver.caughtUp();
  for (const value of ['old', 'intact', 'damaged']) {
    await replyOf(primary.cluster, ['SET', 'key', value]);
    await archiver.backUp(value);
  }
  const { backups } = await archiver.caughtUp();
  const newest = backups.find(({ requests }) => requests.includes('damaged')) ?? assert.fail();
  const { cluster } = await primary.replication();
  truncateSync(path.join(archive, cluster, 'backups', `${newest.name}.backup`), newest.bytes - 1);

  const standby = await startStandby(t, ['--archive', archive, '--primary', `127.0.0.1:${await freePort()}`]);
  assert.equal(await staleValue(standby.cluster, 'key'), 'intact');
  standby.startReplicator();
  await standby.assertSameContentAs(primary);
});
