/** Cold upgrades: all replicas of a release are killed under load, and started with this release. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { TestContext } from 'node:test';
import { freePortBase } from '../../../node/local/free-ports.ts';
import { addressesOf } from '../../../node/local/options.ts';
import { directoryArguments } from '../../../node/local/paxosctl-arguments.ts';
import { NO_CREDENTIALS } from '../../../node/src/process/options/credential-options.ts';
import { CounterLoad } from '../../sharding/testing/counter-load.ts';
import { replyOf } from '../../standby/testing/single-requests.ts';
import { finishUpgrade } from '../../testing/finish-upgrade.ts';
import { Load } from '../../testing/load.ts';
import { paxosctl, succeeded } from '../../testing/paxosctl.ts';
import { RealCluster } from '../../testing/real-cluster.ts';
import { programsOf, type Release } from '../../testing/releases.ts';
import { Site, startStandby } from '../../testing/standby.ts';

function startCurrent(cluster: RealCluster): void {
  for (const index of cluster.indexes) cluster.restartWith(index, NO_CREDENTIALS);
}

/** The leader's disk is the one to lose, because only a bare quorum may have its last writes. */
export async function upgradeCold(t: TestContext, release: Release, losesDisk: boolean): Promise<void> {
  const cluster = await RealCluster.start(t, 3, { program: programsOf(release).replica });
  const load = new Load(t, cluster, 8);
  await load.progress(500);
  const leader = await cluster.leader();
  await cluster.kill(...cluster.indexes);
  if (losesDisk) rmSync(cluster.directoryOf(leader), { recursive: true });
  const intact = cluster.indexes.filter((index) => !losesDisk || index !== leader);
  for (const index of intact) cluster.restartWith(index, NO_CREDENTIALS);
  await cluster.ready(...intact);
  for (const index of intact) assert.equal((await cluster.status(index))?.version, 7);
  await load.progress(300);
  await load.stop();
  await load.assertNothingLost(intact);
  if (!losesDisk) await cluster.assertSameState();
}

async function startSite(t: TestContext, release: Release): Promise<Site> {
  const older = programsOf(release);
  const site = new Site(t, await RealCluster.start(t, 1, { program: older.replica }));
  site.paxosctlChoices = { program: older.paxosctl };
  return site;
}

/** The standby lacks the last writes, so it also replays entries of the old version and the rise. */
export async function upgradeColdWithStandby(t: TestContext, release: Release): Promise<void> {
  const primary = await startSite(t, release);
  const program = programsOf(release).replica;
  const standby = await startStandby(
    t,
    primary.argumentsAs('primary'),
    1,
    { program },
    primary.paxosctlChoices,
  );
  primary.peerArguments = standby.argumentsAs('primary');
  const sites = [primary, standby];
  for (const site of sites) site.startReplicator();
  const load = new Load(t, primary.cluster, 4);
  await load.progress(300);
  await standby.caughtUpWith(primary);
  await standby.cluster.kill(0);
  await load.progress(300);
  await primary.cluster.kill(0);
  for (const site of sites) {
    await site.killReplicator();
    site.paxosctlChoices = {};
    startCurrent(site.cluster);
    site.startReplicator();
  }
  for (const site of sites) await site.cluster.ready(0);
  await standby.caughtUpWith(primary);
  await load.progress(300);
  await load.stop();
  await load.assertNothingLost();
  await standby.assertSameContentAs(primary);
  await finishUpgrade(primary.cluster);
  await standby.assertSameContentAs(primary);
  succeeded(await primary.paxosctl(['switchover', ...standby.argumentsAs('to')]));
  assert.equal(await replyOf(standby.cluster, ['INCR', 'afterwards']), 1);
}

export async function upgradeColdWithShards(t: TestContext, release: Release): Promise<void> {
  const source = await startSite(t, release);
  const portBase = await freePortBase(1);
  const split = ['shards', 'split', `--to=127.0.0.1:${addressesOf(portBase, 0).adminPort}`];
  succeeded(await source.paxosctl(['shards', 'enable']));
  succeeded(await source.paxosctl([...split, '--no-wait']));
  const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-shard-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  const seed = ['seed', ...source.argumentsAs('primary'), '--shard=1'];
  succeeded(await paxosctl([...seed, ...directoryArguments(directory, portBase, 1)], source.paxosctlChoices));
  const program = programsOf(release).replica;
  const shards = [source.cluster, await RealCluster.start(t, 1, { program, directory, portBase })];
  const load = new CounterLoad(t);
  for (const shard of shards) load.add(shard);
  await load.progress();
  succeeded(await source.paxosctl(split));
  await load.progress();
  await Promise.all(shards.map((shard) => shard.kill(0)));
  for (const shard of shards) startCurrent(shard);
  for (const shard of shards) await shard.ready(0);
  await load.progress();
  await finishUpgrade(source.cluster);
  await load.assertLinearizable();
}
