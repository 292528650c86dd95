/** Alerts about a wiped disk, the learner that replaces it, an outdated release, and a lagging follower. */
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { test } from 'node:test';
import { UNWRITTEN_BYTES_MAX } from '../../node/src/replica/limits.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { paxosctlAt } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { consoleTells } from '../testing/console-tells.ts';
import { prometheusMissing } from './testing/real-prometheus.ts';
import { faultsNoticed, setFaults } from '../testing/machine-faults.ts';
import type { RealCluster } from '../testing/real-cluster.ts';
import { RespConnection } from '../testing/resp-connection.ts';
import { SteadyLoad } from '../testing/steady-load.ts';
import { watchedCluster } from './testing/watched-cluster.ts';

const skip = prometheusMissing();
const NEVER_MS = 10 ** 9;
const MIB = 2 ** 20;

/**
 * A follower whose disk hangs keeps up in memory, and lags only if the leader happens to be faster. It falls
 * behind at any write rate once more than `UNWRITTEN_BYTES_MAX` wait for its disk.
 */
async function fillWriteBuffer(cluster: RealCluster, leader: number, follower: number): Promise<void> {
  const client = await RespConnection.open(cluster.address(leader).redisPort);
  const metrics = `http://127.0.0.1:${cluster.address(follower).adminPort}/metrics`;
  for (let bytes = 0; bytes < UNWRITTEN_BYTES_MAX; bytes += MIB)
    await client.ask('SET', 'large', 'v'.repeat(MIB));
  await eventually('the follower drops messages because of its disk', async () => {
    await client.ask('SET', 'large', 'v'.repeat(MIB));
    return /^paxoskv_dropped_for_disk_total [1-9]/m.test(await (await fetch(metrics)).text());
  });
  client.close();
}

/**
 * With only two live voters, a stall of either causes a refusal or an unknown outcome. The runbook's commands
 * are idempotent, so they are repeated.
 */
async function changeMembers(cluster: RealCluster, at: readonly number[], args: string[]): Promise<void> {
  let error = '';
  await poll(
    () => `member ${args.join(' ')} succeeds: ${error}`,
    async () => {
      const said = await paxosctlAt(cluster, at, ['member', ...args]);
      error = said.error;
      return said.code === 0;
    },
  );
}

test('a lost volume, and the learner that takes its place', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t);
  const firstLeader = await cluster.leader();
  const lost = cluster.indexes.find((index) => index !== firstLeader) as number;
  // The test lasts long enough for a busy machine to cause an election among these.
  const survivors = cluster.indexes.filter((index) => index !== lost);
  const idOfLost = () => poll('the replica reports its id', async () => (await cluster.status(lost))?.id);
  const before = await idOfLost();
  await cluster.kill(lost);
  rmSync(cluster.directoryOf(lost), { recursive: true });
  cluster.restart(lost);
  const [volume] = await prometheus.fires('PaxosKVVolumeLost', 'PaxosKVReplicaNotReady', 'PaxosKVMemberDown');
  assert.equal(volume?.labels['pod'], `demo-${lost}`);
  await consoleTells(t, cluster, await cluster.leader(), 'disk-lost');
  await consoleTells(t, cluster, lost, 'stranger');

  // As in the runbook: add the new id, and remove the old one.
  const fresh = await idOfLost();
  const member = (...args: string[]) => changeMembers(cluster, survivors, args);
  await member('add', fresh, `127.0.0.1:${cluster.address(lost).peerPort}`);
  await member('remove', before);
  await prometheus.resolves('PaxosKVVolumeLost', 'PaxosKVReplicaNotReady', 'PaxosKVMemberDown');

  await prometheus.fires('PaxosKVCatchUpTooLong');
  await consoleTells(t, cluster, await cluster.leader(), 'learner-level');
  await member('promote', fresh);
  await prometheus.resolves('PaxosKVCatchUpTooLong');
});

test('a follower that lags, and one that runs another release', { skip }, async (t) => {
  const { cluster, prometheus } = await watchedCluster(t);
  const leader = await cluster.leader();
  const follower = cluster.indexes.find((index) => index !== leader) as number;
  await cluster.kill(follower);
  setFaults(cluster, follower, { release: '9.9.9' });
  cluster.restart(follower);
  await cluster.allReady();

  setFaults(cluster, follower, { release: '9.9.9', slowDiskMs: NEVER_MS });
  await faultsNoticed(cluster, follower);
  await fillWriteBuffer(cluster, leader, follower);
  const load = new SteadyLoad(cluster, leader, 4);
  const [lagging] = await prometheus.fires('PaxosKVReplicaLagging');
  assert.equal(lagging?.labels['address'], `127.0.0.1:${cluster.address(follower).peerPort}`);
  await consoleTells(t, cluster, leader, 'releases-differ');
  setFaults(cluster, follower, { release: '9.9.9' });
  await load.stop();
  await prometheus.resolves('PaxosKVReplicaLagging');

  await prometheus.fires('PaxosKVVersionsDiffer');
  await cluster.kill(follower);
  setFaults(cluster, follower);
  cluster.restart(follower);
  await prometheus.resolves('PaxosKVVersionsDiffer');
});
