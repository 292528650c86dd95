/**
 * Records what a release offers to programs and what it stores, for the tests beside this file:
 *
 *     node test/released/testing/record.ts 0.6.0
 *
 * It takes the release from git, runs its replicas with the same programs as the tests, and writes
 * `answers.json`, `names.json` and `commands.json` into the folder of the release. Below `data/` it keeps
 * three data directories (of a replica with its whole log, of one whose log was trimmed, and of one that got
 * a snapshot from a peer), a backup and an archive. The folders `sessions`, `standby` and `shards` hold the
 * data of those features. Record a release once: what is recorded never changes.
 * The programs follow the newest release, so extend them with its features before you record it. Afterwards,
 * delete `answers.json` and `names.json` from the folder of the release before it.
 */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { RunningArchiver } from '../../paxosctl/archive/testing/running-archiver.ts';
import { writeSources } from '../../testing/commit-sources.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { paxosctlAt, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { programsIn, releaseNamed } from '../../testing/releases.ts';
import { RespConnection } from '../../testing/resp-connection.ts';
import { answersOf } from './answers.ts';
import { commandListOf } from './command-list.ts';
import { contentOf, definitionsOf } from './content.ts';
import { namesOf } from './names.ts';
import { packDirectory, packFile, unpackDirectory } from './packed-directory.ts';
import { recordedPath, writeRecorded } from './recorded.ts';
import { RecordedSites } from './recorded-sites.ts';
import { fillStore, overfillLog } from './stored-data.ts';
import { recordSessions, useSessions } from './stored-sessions.ts';
import { recordShards, useShards } from './stored-shards.ts';
import { recordStandby, useStandby } from './stored-standby.ts';
import { blockClients, storeTypes } from './stored-types.ts';
import { partsOf, post, snapshotDuringUpload, storeVersion4 } from './stored-version-4.ts';
import { storeVersion6, useIndexes } from './stored-version-6.ts';
import { storeVersion7, useVersion7 } from './stored-version-7.ts';

const { name: releaseName, commit } = releaseNamed(process.argv[2] ?? '');

/** The release as it was, with the current packages. */
function checkout(t: TestContext): string {
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-release-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  writeSources(commit, directory);
  symlinkSync(path.join(import.meta.dirname, '../../../node_modules'), path.join(directory, 'node_modules'));
  return directory;
}

test(`records the names and answers of ${releaseName}`, async (t) => {
  const release = checkout(t);
  const { replica: program, paxosctl, gateway } = programsIn(release);
  writeRecorded(releaseName, 'names.json', namesOf(release));
  writeRecorded(releaseName, 'commands.json', await commandListOf(release));
  writeRecorded(releaseName, 'answers.json', await answersOf(t, { program, paxosctl, gateway }));
});

test(`records the log, backup and archive of ${releaseName}`, async (t) => {
  const { replica, paxosctl } = programsIn(checkout(t));
  await recordAlone(t, replica, paxosctl);
});

test(`records the snapshots of ${releaseName}`, async (t) => {
  const { replica: program } = programsIn(checkout(t));
  const full = await RealCluster.start(t, 3, { program, dataQuota: '1GiB' });
  const left = (await full.leader()) === 0 ? 1 : 0;
  await fillStore(full, await full.leader());
  await storeTypes(full, await full.leader());
  await storeVersion4(full, await full.leader(), 'snapshot');
  await storeVersion6(full, await full.leader(), 'snapshot');
  await storeVersion7(full, await full.leader(), 'snapshot');
  await full.kill(left);
  await overfillLog(full, await full.leader());
  // Replicas postpone their snapshots while clients overwrite the same keys.
  for (const index of full.indexes.filter((each) => each !== left)) {
    await post(full, index, '/v1/snapshot');
    const segment = path.join(full.directoryOf(index), 'log-000000000002');
    await eventually(`${segment} is removed`, () => !existsSync(segment));
  }
  full.restart(left);
  await full.allReady();
  await full.assertSameState();

  // Make each of the two directories the last member of its cluster, so that it can start alone.
  const copy = mkdtempSync(path.join(tmpdir(), 'paxoskv-copy-'));
  const portBase = full.address(0).redisPort;
  await full.kill(0, 1, 2);
  cpSync(full.directory, copy, { recursive: true });
  await full.end();
  for (const [name, last] of [
    ['trimmed', 2],
    ['from-a-peer', left],
  ] as const) {
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-last-'));
    cpSync(copy, directory, { recursive: true });
    const cluster = await RealCluster.start(t, 3, { program, directory, portBase });
    await removeOthers(cluster, last);
    await blockClients(t, cluster, last);
    await snapshotDuringUpload(cluster, last);
    await storeVersion4(cluster, last, 'tail');
    await storeVersion6(cluster, last, 'tail');
    await storeVersion7(cluster, last, 'tail');
    const connection = await RespConnection.open(cluster.address(last).redisPort);
    await connection.ask('SET', 'written last', name);
    connection.close();
    await describe(cluster, last, name);
    await keep(cluster, last, name);
  }
  rmSync(copy, { recursive: true, force: true });
});

for (const kept of ['log-alone', 'trimmed', 'from-a-peer']) {
  test(`records the searches of ${releaseName}: ${kept}`, async (t) => {
    const { replica: program } = programsIn(checkout(t));
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-searched-'));
    unpackDirectory(recordedPath(releaseName, `data/${kept}`), path.join(directory, 'replica-0'));
    const cluster = await RealCluster.start(t, 1, { program, directory });
    writeRecorded(releaseName, `data/${kept}.searches.json`, await useIndexes(cluster, partsOf(kept)));
    writeRecorded(releaseName, `data/${kept}.version-7.json`, await useVersion7(cluster, partsOf(kept)));
  });
}

for (const [feature, record, use] of [
  ['sessions', recordSessions, useSessions],
  ['standby', recordStandby, useStandby],
  ['shards', recordShards, useShards],
] as const) {
  test(`records the ${feature} of ${releaseName}`, async (t) => {
    const programs = programsIn(checkout(t));
    rmSync(recordedPath(releaseName, feature), { recursive: true, force: true });
    await t.test('writes the data', (step) =>
      record(step, new RecordedSites(step, releaseName, feature, programs)),
    );
    await t.test('uses it with the release itself', async (step) => {
      const sites = new RecordedSites(step, releaseName, feature, programs);
      await use(step, sites);
      sites.write('answers.json', sites.answers);
    });
  });
}

/** The directory, the backup and the archive have the same data. In the archive, all of it is in the log. */
async function recordAlone(t: TestContext, program: string, paxosctl: string): Promise<void> {
  const alone = await RealCluster.start(t, 1, { program });
  const archive = recordedPath(releaseName, 'data/archive');
  rmSync(archive, { recursive: true, force: true });
  mkdirSync(archive, { recursive: true });
  const archiver = await RunningArchiver.start(
    t,
    alone,
    ['--to', archive, '--log-interval', '2s'],
    {},
    paxosctl,
  );
  await archiver.backUp('first');
  await fillStore(alone, 0);
  await storeTypes(alone, 0);
  await storeVersion4(alone, 0, 'tail');
  await storeVersion6(alone, 0, 'tail');
  await storeVersion7(alone, 0, 'tail');
  await blockClients(t, alone, 0);
  await describe(alone, 0, 'log-alone');
  const backup = path.join(alone.directory, 'backup');
  succeeded(await paxosctlAt(alone, [0], ['backup', backup], { program: paxosctl }));
  packFile(backup, recordedPath(releaseName, 'data/backup.zst'));
  await archiver.caughtUp();
  await archiver.stop('SIGTERM');
  await keep(alone, 0, 'log-alone');
}

/** Records what the replica itself says about its data. */
async function describe(cluster: RealCluster, index: number, name: string): Promise<void> {
  writeRecorded(releaseName, path.join('data', `${name}.json`), await contentOf(cluster, index));
  writeRecorded(
    releaseName,
    path.join('data', `${name}.definitions.json`),
    await definitionsOf(cluster, index),
  );
}

async function keep(cluster: RealCluster, index: number, name: string): Promise<void> {
  await cluster.kill(index);
  packDirectory(cluster.directoryOf(index), recordedPath(releaseName, `data/${name}`));
  await cluster.end();
}

/** Removes all members but one, which then leads. */
async function removeOthers(cluster: RealCluster, last: number): Promise<void> {
  const kept = (await cluster.status(last))?.id ?? '';
  for (const index of cluster.indexes.filter((each) => each !== last)) {
    const id = (await cluster.status(index))?.id ?? '';
    await eventually(`${id} is removed`, async () => {
      await paxosctlAt(cluster, [last], ['transfer', kept]);
      const { code } = await paxosctlAt(cluster, [last], ['member', 'remove', id]);
      return code === 0 ? true : undefined;
    });
    await cluster.ended(index);
  }
}
