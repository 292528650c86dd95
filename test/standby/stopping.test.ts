/**
 * A standby that cannot follow stops, names the cause and keeps its data. `retention.test.ts` covers a gap,
 * and `routes.test.ts` covers a newer version.
 */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { test, type TestContext } from 'node:test';
import { OTHER_SECRET, SECRET, secretsOf } from '../../node/src/auth/testing/secret-files.ts';
import { NO_CREDENTIALS } from '../../node/src/process/options/credential-options.ts';
import { copyOf } from '../testing/directory-copy.ts';
import { RealCluster, SMALL_REPLICAS } from '../testing/real-cluster.ts';
import { type PairChoices, Site, StandbyPair } from '../testing/standby.ts';
import { assertStops, logged } from './testing/replicator-checks.ts';
import { replyOf, staleValue, storeMebibytes } from './testing/single-requests.ts';

async function seededPair(t: TestContext, choices: PairChoices = {}): Promise<StandbyPair> {
  return await StandbyPair.start(t, {
    replicators: false,
    beforeSeed: (primary) => replyOf(primary, ['SET', 'key', 'kept']),
    ...choices,
  });
}

/** Returns the result of `whileStopped`. */
async function restart<T>(
  { cluster }: Site,
  whileStopped?: (directory: string) => T,
): Promise<T | undefined> {
  await cluster.kill(0);
  const result = whileStopped?.(cluster.directoryOf(0));
  cluster.restart(0);
  await cluster.allReady();
  return result;
}

test('a wrong secret stops a standby until the file is corrected', async (t) => {
  const access = { ...NO_CREDENTIALS, clusterSecret: secretsOf(t, [SECRET]).name };
  const { first, second } = await seededPair(t, { primary: { access } });
  assert.equal(await replyOf(first.cluster, ['SET', 'key', 'new']), 'OK');
  const file = secretsOf(t, [OTHER_SECRET]).name;
  second.startReplicator(['--primary', first.endpoints, '--primary-secret-file', file]);
  await assertStops(second, 'credentials', /--primary-secret-file/);

  writeFileSync(file, SECRET);
  await second.caughtUpWith(first);
  assert.equal(await staleValue(second.cluster, 'key'), 'new');
  assert.equal((await second.replication()).problem, null);
});

test('a standby does not follow an unrelated cluster', async (t) => {
  const { second } = await seededPair(t);
  const unrelated = new Site(t, await RealCluster.start(t, 1));
  second.startReplicator(unrelated.argumentsAs('primary'));
  await assertStops(second, 'cluster', /but the standby follows cluster/);
});

test('a standby stops if its primary returns with an older disk', async (t) => {
  const { first, second } = await StandbyPair.start(t, { replicators: false });
  const restore = await restart(first, copyOf);
  second.startReplicator();
  assert.equal(await replyOf(first.cluster, ['SET', 'key', 'kept']), 'OK');
  await second.caughtUpWith(first);
  await restart(first, restore);
  for (let count = 0; count < 20; count += 1)
    assert.equal(await replyOf(first.cluster, ['SET', 'key', 'new']), 'OK');
  await assertStops(second, 'history', /differs from the one that the standby has replayed/);
});

test('a different digest stops a standby, even after a restart', async (t) => {
  const { first, second } = await seededPair(t);
  const { cluster, following } = await second.replication();
  const { primary, slot, digest } = following ?? assert.fail();
  const run = new URLSearchParams({
    cluster,
    primary,
    through: String(slot),
    primarySlot: String(slot),
    completeThroughMs: '0',
    digest: '1'.repeat(digest.length),
  });
  const { adminPort } = second.cluster.address(0);
  const response = await fetch(`http://127.0.0.1:${adminPort}/v1/replication/entries?${run.toString()}`, {
    method: 'POST',
    headers: { 'Content-Type': 'application/octet-stream' },
  });
  assert.equal(response.status, 200, await response.text());
  assert.equal(await replyOf(first.cluster, ['SET', 'key', 'new']), 'OK');
  await restart(second);
  second.startReplicator();
  await logged(second, /the standby does not follow: the data differs/);
  await assertStops(second, 'digest', new RegExp(`slot ${slot}, the rolling digest is ${digest} here`));
});

test('a standby with less memory than its primary stops before it runs out', async (t) => {
  const { first, second } = await seededPair(t, { standby: SMALL_REPLICAS });
  await storeMebibytes(first.cluster, 100);
  assert.equal(await replyOf(first.cluster, ['SET', 'key', 'new']), 'OK');
  second.startReplicator();
  await assertStops(second, 'memory', /the smallest member of the standby can afford only \d+ MiB/);
});
