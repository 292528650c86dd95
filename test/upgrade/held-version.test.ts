/** While the cluster version is held, an upgrade of all replicas can be rolled back. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { test, type TestContext } from 'node:test';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { podTemplate } from '../../operator/src/desired/pod-template.ts';
import { FULL_SPEC, inputExample } from '../../operator/src/desired/testing/input-example.ts';
import { execute, readAllTypes, writeAllTypes } from '../testing/keys-of-all-types.ts';
import { paxosctl, paxosctlAt, succeeded, succeeds } from '../testing/paxosctl.ts';
import { type Release, releaseNamed, releasesSupporting, sourcesMissing } from '../testing/releases.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { MixedCluster, programsOf, temporaryFolder } from './testing/mixed-cluster.ts';

const RELEASE = releaseNamed('0.3.0');
const skip = sourcesMissing(RELEASE);

for (const release of releasesSupporting(4)) {
  test(
    `${release.name} takes over again with all data after every replica ran this release`,
    { skip: sourcesMissing(release) },
    (t) => rollBack(t, release),
  );
}

async function rollBack(t: TestContext, release: Release): Promise<void> {
  const older = programsOf(t, release);
  const mixed = await MixedCluster.start(t, 3, older.replica, {
    environment: { PAXOSKV_MAX_CLUSTER_VERSION: String(release.version) },
  });
  const { cluster } = mixed;
  for (const index of cluster.indexes) await mixed.restart(index, REPLICA_PROGRAM);
  await cluster.allReady();
  await writeAllTypes(cluster);
  const connection = await RespConnection.open(cluster.address(0).redisPort);
  assert.match(
    (await connection.ask('CONFIG', 'SET', 'dump-format', 'paxoskv')) ?? '',
    release.version < 5 ? /^-CLUSTERDOWN .*remove --max-cluster-version/ : /^\+OK/,
  );
  connection.close();
  // One replica will load a snapshot of this release, and the others will replay its log.
  const id = (await cluster.status(0))?.id;
  await succeeds(() => paxosctlAt(cluster, [0], ['snapshot', `--replica=${id}`]));
  await execute(cluster, [
    "EVAL return(redis.call('SET','payload',redis.call('DUMP','colour'))) 0",
    'ACL SETUSER app on +@read',
  ]);
  const folder = temporaryFolder(t);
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
}

test('one follower holds the version of a new cluster, and a late hold lowers nothing', async (t) => {
  const environment = { PAXOSKV_MAX_CLUSTER_VERSION: '4' };
  const mixed = await MixedCluster.start(t, 2, REPLICA_PROGRAM, { environment });
  const { cluster } = mixed;
  environment.PAXOSKV_MAX_CLUSTER_VERSION = '';
  await mixed.restart(0, REPLICA_PROGRAM);
  await mixed.makeLeader(0);
  await writeAllTypes(cluster);
  await mixed.agreesOn(4);
  await mixed.restart(1, REPLICA_PROGRAM);
  await mixed.agreesOn(VERSION);
  await execute(cluster, ['SET a 1']);

  environment.PAXOSKV_MAX_CLUSTER_VERSION = '4';
  await mixed.restart(0, REPLICA_PROGRAM);
  await mixed.agreesOn(VERSION);
  assert.match(cluster.lines(0).join('\n'), /is 4, but the cluster already uses version/);
});

test('0.3.0 knows every option that the operator passes to a pod', { skip }, async (t) => {
  const older = programsOf(t, RELEASE);
  const engine = { maxClusterVersion: 4, quorumLossTimeoutSeconds: 5, leaseReads: true };
  const network = { domain: 'corp', listenHost: '::' } as const;
  const { spec } = podTemplate(inputExample({ ...FULL_SPEC, sentinel: {}, engine }, { network }));
  const replica = spec.containers.find(({ name }) => name === 'node');
  const prepare = spec.initContainers?.find(({ name }) => name === 'prepare');
  assert.equal(replica?.env?.find(({ name }) => name === 'PAXOSKV_MAX_CLUSTER_VERSION')?.value, '4');
  for (const [container, program, args] of [
    [replica, older.replica, ['--help']],
    [prepare, older.paxosctl, ['prepare', '--help']],
  ] as const) {
    const known = new Set(succeeded(await paxosctl(args, { program })).out.match(/--[a-z-]+/g));
    assert.deepEqual(
      container?.args?.filter((option) => !known.has(option.replace(/=.*/, ''))),
      [],
    );
  }
});
