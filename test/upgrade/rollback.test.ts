/** Until it is finished, an upgrade of all replicas can be rolled back. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { post } from '../released/testing/stored-version-4.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { assertNotRebuilt, markIndex, writeDocuments } from '../testing/indexed-documents.ts';
import { execute, readAllTypes, writeAllTypes } from '../testing/keys-of-all-types.ts';
import { readHashes, writeHash } from '../testing/long-transactions.ts';
import { paxosctl, paxosctlAt, PROGRAM, succeeded, succeeds } from '../testing/paxosctl.ts';
import type { RealCluster } from '../testing/real-cluster.ts';
import { connectTo } from '../testing/redis-contents.ts';
import { PREVIOUS_RELEASE as release, programsOf, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';

const skip = sourcesMissing(release);
/** A replica keeps this much log behind its snapshot. */
const RETAINED_MIB = 64;
const ROUND_MIB = 16;
/** Together, the rounds fill several segments. */
const TRIMMING_ROUNDS_MAX = 12;
/** What a replica says about its files or its peers if something is wrong with them. */
const ALARM = /Z error |damage|corrupt|forg[eo]t|truncat|\bdiffer|\bcopy\b|frame|invalid/i;

test(
  `${release.name} takes over again with all data after every replica ran this release`,
  { skip },
  async (t) => {
    const older = programsOf(release);
    const mixed = await MixedCluster.start(t, 3, older.replica);
    const { cluster } = mixed;
    for (const index of cluster.indexes) await mixed.restart(index, REPLICA_PROGRAM);
    await cluster.allReady();
    await writeAllTypes(cluster);
    const connection = await RespConnection.open(cluster.address(0).redisPort);
    assert.equal(await connection.ask('CONFIG', 'SET', 'dump-format', 'paxoskv'), '+OK\r\n');
    connection.close();
    // One replica will load a snapshot of this release, and the others will replay its log.
    const id = (await cluster.status(0))?.id;
    await succeeds(() => paxosctlAt(cluster, [0], ['snapshot', `--replica=${id}`]));
    await execute(cluster, [
      "EVAL return(redis.call('SET','payload',redis.call('DUMP','colour'))) 0",
      'ACL SETUSER app on +@read',
    ]);
    const folder = temporaryDirectory(t, 'paxoskv-upgrade');
    const backup = path.join(folder, 'backup');
    await succeeds(() => paxosctlAt(cluster, [0], ['backup', backup]));
    const written = await readAllTypes(cluster);
    await mixed.agreesOn(release.version);

    for (const index of cluster.indexes) {
      await mixed.restart(index, older.replica);
      await cluster.allReady();
      await succeeds(() => paxosctlAt(cluster, cluster.indexes, ['verify']));
    }
    assert.deepEqual(await readAllTypes(cluster), written);
    assert.deepEqual(await execute(cluster, ['INCR afterwards']), [1]);
    succeeded(await paxosctl(['restore', backup, `--dir=${folder}/restored`], { program: older.paxosctl }));
  },
);

// A release leaves the files that it does not know as they are, so they are outdated after its turn.
test(
  `${release.name} and this release take turns on the same directories, and neither reports damage`,
  { skip },
  async (t) => {
    const older = programsOf(release);
    const current = { replica: REPLICA_PROGRAM, paxosctl: PROGRAM };
    const mixed = await MixedCluster.start(t, 3, older.replica);
    const { cluster } = mixed;
    const ids = async (): Promise<unknown[]> =>
      await Promise.all(cluster.indexes.map(async (index) => (await cluster.status(index))?.id));
    const firstIds = await ids();
    const writer = await connectTo(t, cluster.address(0).redisPort);
    await writeDocuments(writer);
    await markIndex(writer);
    await writeHash(cluster.address(0).redisPort);
    await execute(cluster, ['FT.CREATE steps PREFIX 1 step: SCHEMA n NUMERIC']);
    await trimLogs(cluster, 0);
    const steps: string[] = [];

    for (const [turn, { programs, trims }] of [
      { programs: current, trims: true },
      { programs: older, trims: true },
      { programs: current, trims: true },
      // After this turn, the replicas still write to the segments that the current release knew last.
      { programs: older, trims: false },
      { programs: current, trims: false },
    ].entries()) {
      const choice = { program: programs.paxosctl };
      succeeded(
        await paxosctl(
          ['verify', ...cluster.indexes.map((index) => `--dir=${cluster.directoryOf(index)}`)],
          choice,
        ),
      );
      for (const index of cluster.indexes) {
        await (index === turn % 3 ? cluster.kill(index) : mixed.stop(index));
        mixed.launch(index, programs.replica);
        await cluster.allReady();
        steps.push(`step:${steps.length}`);
        await execute(cluster, [`HSET ${steps.at(-1)} n ${steps.length}`]);
        await readHashes(cluster.address(index).redisPort, 'write', 300);
        await cluster.assertSameState();
        // The contents are compared while both releases run.
        if (index === 1) await succeeds(() => paxosctlAt(cluster, cluster.indexes, ['verify'], choice));
      }
      if (trims) await trimLogs(cluster, (turn + 1) % 3);
      await mixed.agreesOn(release.version);
      assert.deepEqual(await execute(cluster, ['FT.SEARCH steps * NOCONTENT SORTBY n LIMIT 0 99']), [
        [steps.length, ...steps],
      ]);
      assert.deepEqual(
        cluster
          .story()
          .split('\n')
          .filter((line) => ALARM.test(line)),
        [],
      );
    }

    assert.deepEqual(await ids(), firstIds);
    for (const { redisPort } of cluster.addresses) await assertNotRebuilt(await connectTo(t, redisPort));
  },
);

/**
 * Writes until two replicas have removed every segment that they had before. The third is down meanwhile, and
 * then installs a snapshot from one of them.
 */
async function trimLogs(cluster: RealCluster, absent: number): Promise<void> {
  const installed = (): number =>
    cluster.lines(absent).filter((line) => line.includes('installed a snapshot')).length;
  const installedBefore = installed();
  await cluster.kill(absent);
  const running = cluster.indexes.filter((index) => index !== absent);
  const segments = running.flatMap((index) => segmentsOf(cluster.directoryOf(index)));
  const connection = await RespConnection.open(cluster.address(await cluster.leader()).redisPort);
  for (let round = 0; segments.some((segment) => existsSync(segment)); round += 1) {
    assert.ok(round < TRIMMING_ROUNDS_MAX, 'the old segments are removed');
    for (let count = 0; count < (round === 0 ? RETAINED_MIB : ROUND_MIB); count += 1) {
      const value = String(count).padEnd(1 << 20);
      // An election on a busy machine makes a write fail.
      await eventually(
        'a write succeeds',
        async () => (await connection.ask('SET', 'filler', value)) === '+OK\r\n',
      );
    }
    for (const index of running) await post(cluster, index, '/v1/snapshot');
  }
  connection.close();
  cluster.restart(absent);
  await cluster.allReady();
  await eventually('the third replica has installed a snapshot', () => installed() > installedBefore);
}

function segmentsOf(directory: string): string[] {
  const names = readdirSync(directory).filter((name) => /^log-\d+$/.test(name));
  return names.map((name) => path.join(directory, name));
}

test('one follower holds a new cluster at version 7 but no lower, and a late hold lowers nothing', async (t) => {
  const environment = { PAXOSKV_MAX_CLUSTER_VERSION: '4' };
  const mixed = await MixedCluster.start(t, 2, REPLICA_PROGRAM, { environment });
  const { cluster } = mixed;
  environment.PAXOSKV_MAX_CLUSTER_VERSION = '';
  await mixed.restart(0, REPLICA_PROGRAM);
  await mixed.makeLeader(0);
  await writeAllTypes(cluster);
  await mixed.agreesOn(7);
  assert.match(
    (await paxosctlAt(cluster, [0], ['upgrade', 'finish'])).error,
    /holds the cluster at version 7/,
  );
  await mixed.restart(1, REPLICA_PROGRAM);
  await mixed.finishUpgrade();
  await execute(cluster, ['SET a 1']);

  environment.PAXOSKV_MAX_CLUSTER_VERSION = '7';
  await mixed.restart(0, REPLICA_PROGRAM);
  await mixed.agreesOn(VERSION);
  assert.match(cluster.lines(0).join('\n'), /is 7, but the cluster already uses version/);
});
