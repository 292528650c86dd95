/** Tests the operator's replica client against real replicas, to check that both sides agree on the API. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ReplicaClient,
  type ReplicaEndpoint,
  ReplicaFailure,
} from '../../operator/src/replica-client/replica-client.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { RealCluster } from '../testing/real-cluster.ts';
import { PREVIOUS_RELEASE, programsOf, releaseNamed, sourcesMissing } from '../testing/releases.ts';

const CLUSTER_ID = 'c2'.repeat(16);
const SOON = [
  'not-leader',
  'not-caught-up',
  'older-release',
  'change-under-way',
  'not-done',
  'quorum-at-risk',
];

function endpointOf(cluster: RealCluster, index: number): ReplicaEndpoint {
  const { host, adminPort: port } = cluster.address(index);
  return { address: host, port, host, secret: undefined, authority: undefined };
}

/** Retries while the replica responds "not yet", as the operator does with each reconcile. */
async function untilDone(ask: () => Promise<void>): Promise<void> {
  await eventually('it is done', async () => {
    try {
      await ask();
      return true;
    } catch (error) {
      assert.ok(error instanceof ReplicaFailure && SOON.includes(error.code), String(error));
      return undefined;
    }
  });
}

test('ReplicaClient bootstraps a cluster, changes its members and transfers leadership', async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 4);
  const client = new ReplicaClient(() => true);
  t.after(() => client.close());
  const at = (index: number): ReplicaEndpoint => endpointOf(cluster, index);
  const reports = await Promise.all(
    cluster.indexes.map((index) => eventually(`replica ${index} answers`, () => client.status(at(index)))),
  );
  const member = (index: number) => ({ id: reports[index]?.id ?? '', ...cluster.address(index) });
  assert.ok(
    reports.every(
      ({ role, cluster: known, members }) =>
        role === 'stranger' && known === undefined && members.length === 0,
    ),
  );

  const founders = [0, 1, 2].map(member);
  await client.bootstrap(at(0), CLUSTER_ID, member(0).id, founders, 8);
  await client.bootstrap(at(0), CLUSTER_ID, member(0).id, founders, 8);
  await assert.rejects(client.bootstrap(at(0), 'd2'.repeat(16), member(0).id, founders, 8), {
    name: 'ReplicaFailure',
    code: 'other-cluster',
  });

  const led = await eventually('a leader whom a quorum follows', async () => {
    const report = await client.status(at(0));
    const isLed = report?.leader !== undefined && report.members.every(({ connected }) => connected);
    return isLed ? report : undefined;
  });
  assert.deepEqual(
    led.members.map(({ id, voter }) => [id, voter]),
    founders.map(({ id }) => [id, true]),
  );
  assert.ok(founders.some(({ id }) => id === led.leader));

  await untilDone(async () => client.addLearner(at(await cluster.leader()), member(3)));
  await untilDone(async () => client.promote(at(await cluster.leader()), member(3).id));
  await untilDone(async () => client.transfer(at(await cluster.leader()), member(3).id));
  const leader = 3;
  await eventually(
    'replica 0 knows the new leader',
    async () => (await client.status(at(0)))?.leader === member(leader).id,
  );
  await assert.rejects(client.promote(at(0), member(1).id), { code: 'not-leader' });
  await untilDone(() => client.remove(at(leader), member(0).id));
  await client.remove(at(leader), member(0).id);
  const left = await client.status(at(leader));
  assert.equal(left?.role, 'leader');
  assert.deepEqual(left.removed, [member(0).id]);
  // The removal was reported as complete, which only the leader can know.
  assert.equal(left.changeUnderWay, false);
  assert.equal((await client.status(at(2)))?.changeUnderWay, undefined);
  assert.deepEqual(
    left.members.map(({ lagSlots }) => typeof lagSlots),
    ['number', 'number', 'number'],
  );

  await client.takeSnapshot(at(2));

  await cluster.kill(1);
  assert.equal(await client.status(at(1)), undefined);
  await assert.rejects(client.promote(at(1), member(2).id), { code: 'no-answer' });
});

const EARLIER = releaseNamed('0.5.0');
const skip = sourcesMissing(EARLIER, PREVIOUS_RELEASE);

test('ReplicaClient names the release of a replica that is too old', { skip }, async (t) => {
  const cluster = await RealCluster.startUnjoined(t, 1, { program: programsOf(EARLIER).replica });
  const client = new ReplicaClient(() => true);
  t.after(() => client.close());
  await assert.rejects(
    eventually('it answers', () => client.status(endpointOf(cluster, 0))),
    { release: '0.5.0' },
  );
});

test(
  'ReplicaClient reads the previous release below version 7, and finishes its upgrade',
  { skip },
  async (t) => {
    const cluster = await RealCluster.startUnjoined(t, 1, { program: programsOf(PREVIOUS_RELEASE).replica });
    const client = new ReplicaClient(() => true);
    t.after(() => client.close());
    const endpoint = endpointOf(cluster, 0);
    const { id } = await eventually('it answers', () => client.status(endpoint));
    await client.bootstrap(endpoint, CLUSTER_ID, id, [{ id, ...cluster.address(0) }], 6);
    await eventually('it is ready', async () => (await client.status(endpoint))?.ready);
    assert.partialDeepStrictEqual(await client.status(endpoint), { clusterVersion: 6, supports: 7 });
    await untilDone(() => client.raiseVersion(endpoint, 7));
    await eventually('it has risen', async () => (await client.status(endpoint))?.clusterVersion === 7);
  },
);
