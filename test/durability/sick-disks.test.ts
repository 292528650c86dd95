/** Three replicas tolerate one whose disk is hung, slow or full, and elect a leader on slow disks. */
import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { parseReplicaStatus } from '../../node/lib/admin-api/replica-status.ts';
import { VERSION } from '../../node/src/paxos/cluster-version.ts';
import { FAULTY_REPLICA } from '../testing/machine-faults.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { asSeenByLeader, HUNG, inject, requestRemoval, writeThrough } from '../testing/sick-disks.ts';

interface Roles {
  readonly cluster: RealCluster;
  readonly leader: number;
  readonly one: number;
  readonly other: number;
}

async function start(t: TestContext): Promise<Roles> {
  const cluster = await RealCluster.start(t, 3, { program: FAULTY_REPLICA });
  // A new cluster raises its version in steps, each of which is a membership change.
  await poll('the cluster has settled', async () => {
    const { version, changeUnderWay } = parseReplicaStatus(await cluster.status(await cluster.leader()));
    return version === VERSION && changeUnderWay === false;
  });
  const leader = await cluster.leader();
  return { cluster, leader, one: (leader + 1) % 3, other: (leader + 2) % 3 };
}

test('a follower with a hung disk is unready and lags, and the healthy follower cannot be removed', async (t) => {
  const { cluster, leader, one, other } = await start(t);
  await inject(cluster, one, HUNG);
  assert.match(await requestRemoval(cluster, other), /quorum-at-risk/);
  await writeThrough(cluster, leader);
  await poll('it is not ready', async () => (await cluster.readiness(one))?.code === 503);
  assert.match((await cluster.status(one))?.unreadyReasons.join() ?? '', /disk has not completed a write/);
  const { caughtUp, lagSlots = 0 } = await asSeenByLeader(cluster, one);
  assert.ok(caughtUp === false && lagSlots > 0, 'SickMinorityIsTolerated: the leader sees the lag');

  await inject(cluster, one, {});
  await cluster.ready(one);
  await poll('it has caught up', async () => (await asSeenByLeader(cluster, one)).caughtUp);
  await cluster.assertSameState();
});

test('an idle leader with a hung disk transfers leadership', async (t) => {
  const { cluster, leader, other } = await start(t);
  await inject(cluster, leader, HUNG);
  await poll('another replica leads', async () => (await cluster.leader()) !== leader);
  await writeThrough(cluster, other);
  await cluster.kill(leader);
});

test('two survivors elect a leader and write, although one of them needs two seconds for a sync', async (t) => {
  const { cluster, leader, one, other } = await start(t);
  await inject(cluster, one, { slowDiskMs: 2_000 });
  await cluster.kill(leader);
  await writeThrough(cluster, other);
  await cluster.kill(one, other);
});

test('a leader is elected although every disk needs a second for a sync', async (t) => {
  const { cluster, leader, other } = await start(t);
  for (const index of cluster.indexes) await inject(cluster, index, { slowDiskMs: 1_000 });
  await cluster.kill(leader);
  cluster.restart(leader);
  await writeThrough(cluster, other);
  await cluster.kill(...cluster.indexes);
});

test('a leader with a full disk transfers leadership, and writes that add data continue', async (t) => {
  const { cluster, leader, other } = await start(t);
  await inject(cluster, leader, { noRoomForSegments: true });
  // This is more than a segment of the log holds.
  for (let mebibytes = 0; mebibytes < 36; mebibytes += 1)
    await writeThrough(cluster, other, 'v'.repeat(2 ** 20));
  await poll('another replica leads', async () => (await cluster.leader()) !== leader);
  await writeThrough(cluster, other);
  await poll(
    'the full replica is not relied on',
    async () => (await asSeenByLeader(cluster, leader)).caughtUp === false,
  );
});
