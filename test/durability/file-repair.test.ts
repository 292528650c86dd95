/** Running replicas find damage in their files, and repair it. */
import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { test } from 'node:test';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { currentSegment, DAMAGES, filesIn, SEGMENT, SNAPSHOT } from '../testing/file-damage.ts';
import { flipBit } from '../testing/flip-bit.ts';
import { execute } from '../testing/keys-of-all-types.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { growLog, MIB } from '../testing/retained-log.ts';

/** The first pass begins after 10 s, and reads a full segment in 4 s. This limit only ends a failed test. */
const PASS_MS_MAX = 120_000;

async function metric(cluster: RealCluster, index: number, name: string): Promise<number> {
  const page = await (await fetch(`http://127.0.0.1:${cluster.address(index).adminPort}/metrics`)).text();
  return Number(new RegExp(`^paxoskv_files_${name} (\\d+)`, 'm').exec(page)?.[1]);
}

async function repaired(cluster: RealCluster, index: number, files: number): Promise<void> {
  await eventually(
    `replica ${index} has repaired ${files} files`,
    () =>
      cluster.lines(index).filter((line) => line.includes('has replaced the damaged file')).length >= files,
    PASS_MS_MAX,
  );
  assert.equal(await metric(cluster, index, 'damaged_total'), files);
  assert.equal(await metric(cluster, index, 'unrepaired'), 0);
}

test('idle replicas repair damaged snapshots and segments, and then restart with all their data', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  await execute(cluster, ['SET old kept']);
  await growLog(cluster, 33);
  await execute(cluster, ['SET new kept']);
  await cluster.assertSameState();
  const first = (index: number, pattern: RegExp): string =>
    filesIn(cluster.directoryOf(index), pattern)[0] ?? '';
  DAMAGES['changed in one bit'](first(0, SNAPSHOT));
  DAMAGES['changed in one bit'](first(1, SEGMENT));
  DAMAGES['zeroed from its last sector on'](first(1, SNAPSHOT));
  DAMAGES.deleted(currentSegment(cluster.directoryOf(2)));
  for (const [index, files] of [1, 2, 1].entries()) await repaired(cluster, index, files);
  assert.ok((await metric(cluster, 2, 'verified_bytes_total')) > 32 * MIB);
  await cluster.kill(...cluster.indexes);
  succeeded(
    await paxosctl(['verify', ...cluster.indexes.flatMap((index) => ['--dir', cluster.directoryOf(index)])]),
  );
  for (const index of cluster.indexes) cluster.restart(index);
  await cluster.allReady();
  for (const index of cluster.indexes)
    assert.deepEqual(await execute(cluster, ['GET old', 'GET new'], index), ['kept', 'kept']);
});

test('a follower catches up although every snapshot of its peers is damaged', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const [behind = -1, other = -1] = cluster.indexes.filter((index) => index !== leader);
  await cluster.kill(behind);
  await execute(cluster, ['SET missed kept'], leader);
  await growLog(cluster, 100, [leader, other]);
  for (const index of [leader, other]) {
    const directory = cluster.directoryOf(index);
    await eventually('the log is trimmed', () => filesIn(directory, /^log-0+1$/).length === 0);
    const snapshot = filesIn(directory, SNAPSHOT).at(-1) ?? '';
    flipBit(snapshot, statSync(snapshot).size - 1_000);
  }
  cluster.restart(behind);
  await cluster.ready(behind);
  assert.deepEqual(await execute(cluster, ['GET missed'], behind), ['kept']);
  await repaired(cluster, leader, 1);
  assert.equal(await metric(cluster, behind, 'damaged_total'), 0);
  assert.doesNotMatch(cluster.story(), /disk failed/);
});

test('a follower catches up although the entry that it needs is damaged in the logs of its peers', async (t) => {
  const cluster = await RealCluster.start(t, 3);
  const leader = await cluster.leader();
  const [behind = -1, other = -1] = cluster.indexes.filter((index) => index !== leader);
  await cluster.kill(behind);
  await execute(cluster, ['SET missed kept'], leader);
  // Later writes must not share a block with the damage, because they would write that block again.
  await growLog(cluster, 1, [leader, other]);
  for (const index of [leader, other]) {
    const segment = currentSegment(cluster.directoryOf(index));
    flipBit(segment, readFileSync(segment).indexOf('missed'));
  }
  cluster.restart(behind);
  await cluster.ready(behind);
  assert.deepEqual(await execute(cluster, ['GET missed'], behind), ['kept']);
  await repaired(cluster, leader, 1);
  assert.doesNotMatch(cluster.story(), /disk failed/);
  await cluster.kill(leader);
  cluster.restart(leader);
  await cluster.ready(leader);
});
