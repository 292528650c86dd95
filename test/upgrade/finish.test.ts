/** With no option set, an upgrade can be rolled back for a day, unless its owner finishes it earlier. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { describe, test } from 'node:test';
import { freePortBase } from '../../node/local/free-ports.ts';
import { REPLICA_PROGRAM } from '../../node/local/supervisor.ts';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { Start } from '../local/testing/start.ts';
import { RunningArchiver } from '../paxosctl/archive/testing/running-archiver.ts';
import { post } from '../released/testing/stored-version-4.ts';
import { CounterLoad } from '../sharding/testing/counter-load.ts';
import { GatewayLoad } from '../standby/testing/gateway-load.ts';
import { assertFails } from '../standby/testing/replicator-checks.ts';
import { replyOf } from '../standby/testing/single-requests.ts';
import { finishUpgrade } from '../testing/finish-upgrade.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { addressesFor, paxosctl, paxosctlAt, type Said, succeeded, succeeds } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { RealGateway } from '../testing/real-gateway.ts';
import { programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';
import { ShardedCluster } from '../testing/sharded-cluster.ts';
import { MixedCluster } from './testing/mixed-cluster.ts';
import { upgradeSite } from './testing/upgrade-site.ts';

const RELEASE = releaseNamed('0.6.0');
const NEEDS_VERSION_8 = ['CONFIG', 'SET', 'cross-slot-commands', 'auto'];

const run = (cluster: RealCluster, ...args: string[]): Promise<Said> =>
  paxosctlAt(cluster, cluster.indexes, args);

async function versionsOf(...clusters: RealCluster[]): Promise<unknown[]> {
  const statuses = clusters.flatMap((cluster) => cluster.indexes.map((index) => cluster.status(index)));
  return [...new Set((await Promise.all(statuses)).flatMap((status) => status?.version ?? []))];
}

/** Waits for this refusal, since the leader needs a moment to notice what has changed. */
async function assertBlocked(cluster: RealCluster, obstacle: RegExp, ...args: string[]): Promise<void> {
  let said: Said | undefined;
  await poll(
    () => `${obstacle}: ${said?.out}${said?.error}`,
    async () => {
      said = await run(cluster, 'upgrade', 'finish', '--dry-run', ...args);
      return obstacle.test(said.error);
    },
  );
  assertFails(await run(cluster, 'upgrade', 'finish', ...args), 4, obstacle);
}

describe(`from ${RELEASE.name}`, { skip: sourcesMissing(RELEASE) }, () => {
  test('the replicas go there and back under load, and the older gateway closes no connection', async (t) => {
    const older = programsOf(RELEASE);
    const mixed = await MixedCluster.start(t, 3, older.replica);
    const { cluster } = mixed;
    const archive = temporaryDirectory(t, 'paxoskv-upgrade');
    const gateway = await RealGateway.start(cluster, { t, program: [process.execPath, older.gateway] });
    const load = await GatewayLoad.start(t, gateway.port);
    const restartAll = async (program: string): Promise<void> => {
      for (const index of cluster.indexes) {
        await mixed.restart(index, program);
        await load.works();
      }
    };

    await restartAll(REPLICA_PROGRAM);
    const archiver = await RunningArchiver.start(t, cluster, ['--to', archive]);
    await execute(cluster, ['SET before backup']);
    await post(cluster, 0, '/v1/snapshot');
    await archiver.backUp('upgraded');
    await execute(cluster, ['SET after backup']);
    await archiver.caughtUp();
    await archiver.stop('SIGTERM');
    const { error: notes } = await succeeds(() => run(cluster, 'status'));
    assert.match(notes, /unfinished: .* version 7 instead of 8, so release 0\.6\.0 can still take over/);
    assert.match(notes, /These fixes wait .* cursors/);
    assert.match(String(await replyOf(cluster, NEEDS_VERSION_8)), /paxosctl upgrade finish/);

    await restartAll(older.replica);
    const [directory, portBase] = [temporaryDirectory(t, 'paxoskv-upgrade'), await freePortBase(1)];
    const target = [`--dir=${path.join(directory, 'replica-0')}`, ...addressesFor(portBase, 1)];
    succeeded(await paxosctl(['restore', '--from', archive, ...target], { program: older.paxosctl }));
    const restored = await RealCluster.start(t, 1, { directory, portBase, program: older.replica });
    assert.deepEqual(await execute(restored, ['MGET before after']), [['backup', 'backup']]);

    await restartAll(REPLICA_PROGRAM);
    const pids = cluster.indexes.map((index) => cluster.pid(index));
    await mixed.finishUpgrade();
    await load.works();
    await load.finish();
    assert.deepEqual(
      cluster.indexes.map((index) => cluster.pid(index)),
      pids,
    );
    assert.equal(await replyOf(cluster, NEEDS_VERSION_8), 'OK');
    assert.doesNotMatch((await succeeds(() => run(cluster, 'status'))).error, /unfinished/);
    await succeeds(() => run(cluster, 'verify'));
    assert.doesNotMatch(cluster.story(), /Z error |damage|corrupt|\bdiffer/i);
  });

  test('a member or an archiver that could not follow is named, and nothing changes', async (t) => {
    const older = programsOf(RELEASE);
    const environment = { PAXOSKV_MAX_CLUSTER_VERSION: '' };
    const mixed = await MixedCluster.start(t, 3, older.replica, { environment });
    const { cluster } = mixed;
    const id = (await cluster.status(2))?.id;
    for (const index of [0, 1]) await mixed.restart(index, REPLICA_PROGRAM);
    await mixed.makeLeader(0);
    await assertBlocked(cluster, new RegExp(`replica ${id} does not support cluster version 8`), '--force');

    environment.PAXOSKV_MAX_CLUSTER_VERSION = '7';
    await mixed.restart(2, REPLICA_PROGRAM);
    await assertBlocked(cluster, new RegExp(`replica ${id} holds the cluster at version 7`), '--force');

    // The leader remembers that this member supports the version, but it may be stopped for a rollback.
    environment.PAXOSKV_MAX_CLUSTER_VERSION = '';
    await mixed.restart(2, REPLICA_PROGRAM);
    await mixed.stop(2);
    await assertBlocked(cluster, new RegExp(`replica ${id} is not connected`), '--force');
    const { adminPort } = cluster.address(await cluster.leader());
    const direct = await fetch(`http://127.0.0.1:${adminPort}/v1/version`, {
      method: 'POST',
      body: '{"version":8}',
    });
    assert.equal(direct.status, 409);
    assert.match(await direct.text(), /is not connected/);
    mixed.launch(2, REPLICA_PROGRAM);
    await cluster.allReady();

    const options = ['--to', temporaryDirectory(t, 'paxoskv-upgrade')];
    const archiver = await RunningArchiver.start(t, cluster, options, {}, older.paxosctl);
    await assertBlocked(
      cluster,
      /the archiver at 127\.0\.0\.1 does not support cluster version 8[^]*--force/,
    );
    succeeded(await run(cluster, 'upgrade', 'finish', '--dry-run', '--force'));
    assert.deepEqual(await versionsOf(cluster), [7]);
    await archiver.stop('SIGTERM');
    await RunningArchiver.start(t, cluster, options);
    await mixed.finishUpgrade();
    assert.match(succeeded(await run(cluster, 'upgrade', 'finish')).out, /already uses version 8/);
  });

  test('if the leader is killed while it raises the version, repeating the command finishes', async (t) => {
    const mixed = await MixedCluster.start(t, 3, programsOf(RELEASE).replica);
    const { cluster } = mixed;
    for (const index of cluster.indexes) await mixed.restart(index, REPLICA_PROGRAM);
    await finishUpgrade(cluster, ['--dry-run']);
    const leader = await cluster.leader();
    const followers = cluster.indexes.filter((index) => index !== leader);
    const durable = async (): Promise<number> => (await cluster.status(leader))?.durable ?? 0;
    const before = await durable();
    for (const index of followers) cluster.signal(index, 'SIGSTOP');
    const url = `http://127.0.0.1:${cluster.address(leader).adminPort}/v1/version`;
    const cutOff = assert.rejects(fetch(url, { method: 'POST', body: '{"version":8}' }));
    await poll('the leader has proposed the version', async () => (await durable()) > before);
    await cluster.kill(leader);
    await cutOff;
    for (const index of followers) cluster.signal(index, 'SIGCONT');
    mixed.launch(leader, REPLICA_PROGRAM);
    await mixed.finishUpgrade();
    assert.deepEqual(await execute(cluster, ['INCR afterwards']), [1]);
  });

  test('a cluster of that release at version 6 rises to 7, from which a rolling upgrade starts', async (t) => {
    const environment = { PAXOSKV_MAX_CLUSTER_VERSION: '6' };
    const { replica } = programsOf(RELEASE);
    const mixed = await MixedCluster.start(t, 1, replica, { environment });
    await assertBlocked(mixed.cluster, /holds the cluster at version 6/);
    environment.PAXOSKV_MAX_CLUSTER_VERSION = '';
    await mixed.restart(0, replica);
    assert.match((await finishUpgrade(mixed.cluster)).out, /uses version 7, and needs release 0\.6\.0/);
    assert.deepEqual(await versionsOf(mixed.cluster), [7]);
  });

  test('npm start finishes the upgrade of its directory by itself', async (t) => {
    const [directory, portBase] = [temporaryDirectory(t, 'paxoskv-upgrade'), await freePortBase(3)];
    const cluster = await RealCluster.start(t, 3, {
      directory,
      portBase,
      program: programsOf(RELEASE).replica,
    });
    await cluster.kill(0, 1, 2);
    const start = new Start(t, ['--dir', directory, '--port-base', String(portBase)]);
    await start.line(/^The cluster is ready/);
    await start.line(/^The cluster now uses version 8/);
    assert.equal(await replyOf(cluster, NEEDS_VERSION_8), 'OK');
    assert.equal(await start.interrupt(), 0);
  });

  test('two shards go there and back under load, and are finished together', async (t) => {
    const older = programsOf(RELEASE);
    const sharded = await ShardedCluster.start(t, { program: older.replica });
    const [first, second] = [sharded.shard(0), sharded.shard(1)];
    const load = new CounterLoad(t);
    for (const { cluster } of sharded.shards) load.add(cluster);
    for (const programs of [undefined, older]) {
      for (const site of sharded.shards) {
        await upgradeSite(site, 7, programs);
        await post(site.cluster, 0, '/v1/snapshot');
        await load.progress();
      }
    }
    await upgradeSite(first);
    await assertBlocked(first.cluster, /shard 1: replica \w+ does not support cluster version 8/);
    await upgradeSite(second);
    const split = await sharded.seedSplit(4);
    await upgradeSite(split.target);
    await assertBlocked(second.cluster, /shard \d: a split is in progress/, '--force');
    assert.deepEqual(await versionsOf(first.cluster, second.cluster), [7]);
    await split.startReplicator();
    await split.finish();
    load.add(split.target.cluster);
    await finishUpgrade(second.cluster);
    assert.deepEqual(await versionsOf(first.cluster, second.cluster, split.target.cluster), [8]);
    await load.assertLinearizable();
  });
});

test('a new cluster has version 8 from its first entry, even if its first replica is killed at once', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 3);
  const members = [];
  for (const index of cluster.indexes) {
    const { id } = await poll('the replica responds', async () => (await cluster.status(index)) ?? false);
    members.push(`--member=${id}=127.0.0.1:${cluster.address(index).peerPort}`);
  }
  succeeded(await paxosctlAt(cluster, [0], ['bootstrap', ...members]));
  await cluster.kill(0);
  cluster.restart(0);
  await cluster.allReady();
  assert.deepEqual(await versionsOf(cluster), [8]);
  const withPeers = await RealCluster.start(t, 3);
  assert.deepEqual(await versionsOf(withPeers), [8]);
});

test('the route for the version names a bad request', async (t) => {
  const cluster = await RealCluster.start(t, 1);
  const url = `http://127.0.0.1:${cluster.address(0).adminPort}/v1/version`;
  for (const [body, status, detail] of [
    ['{}', 400, /version.* must be a cluster version/],
    ['{"version":"7"}', 400, /version.* must be a cluster version/],
    ['{"version":200}', 409, /does not support cluster version 200/],
    ['{"version":3}', 200, /"already":true/],
  ] as const) {
    const response = await fetch(url, { method: 'POST', body });
    assert.equal(response.status, status);
    assert.match(await response.text(), detail);
  }
});
