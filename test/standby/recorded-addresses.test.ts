/** Commands that are given one address of the other cluster also use those that the standby has recorded. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { freePort } from '../../node/lib/net/free-port.ts';
import { succeeded } from '../testing/paxosctl.ts';
import { poll } from '../testing/poll.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { Site, startStandby } from '../testing/standby.ts';
import { assertFails } from './testing/replicator-checks.ts';
import { replyOf, staleValue } from './testing/single-requests.ts';

test('the one named replica of the primary is down, and the others serve', async (t) => {
  const primary = new Site(t, await RealCluster.start(t, 3));
  const { cluster } = primary;
  const named = ['--primary', `127.0.0.1:${cluster.address(0).adminPort}`];
  await cluster.kill(2);
  const standby = await startStandby(t, named);
  cluster.restart(2);
  await cluster.allReady();
  await cluster.kill(0);
  const promote = ['promote', '--primary-is-stopped'];

  await t.test('the seed has also recorded the member that was down', async () => {
    assert.equal((await standby.replication()).peerEndpoints.length, 3);
  });

  await t.test('promote refuses, even if --primary is mistyped', async () => {
    for (const args of [named, ['--primary', `127.0.0.1:${await freePort()}`]])
      assertFails(await standby.paxosctl([...promote, ...args]), 4, /the primary is still running/);
  });

  await t.test('a replicator that starts now follows', async () => {
    const port = cluster.address(1).redisPort;
    await poll('the primary serves', async () => (await replyOf(port, ['SET', 'key', 'new'])) === 'OK');
    standby.startReplicator();
    await standby.caughtUpWith(primary);
    assert.equal(await staleValue(standby.cluster, 'key'), 'new');
  });

  await t.test('promote asks only --primary with --ignore-recorded', async () => {
    succeeded(await standby.paxosctl([...promote, ...named, '--ignore-recorded']));
  });
});
