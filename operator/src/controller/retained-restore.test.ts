/** A PaxosCluster that requests a restore is created where an earlier one has left its volumes. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { PERSISTENT_VOLUME_CLAIM, POD } from '../kube/builtin-kinds.ts';
import type { PaxosClusterStatus } from '../resource/status/status.ts';
import { PAXOS_CLUSTER } from './cluster-objects.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';

const NAME = { namespace: 'shop', name: 'demo' };
const source = { s3: { bucket: 'backups', prefix: 'demo', secretName: 'keys' } };
const MONDAY = { source, time: '2026-03-02T00:00:00Z' };

const claimsOf = ({ server }: ControlledCluster) => server.list(PERSISTENT_VOLUME_CLAIM, NAME.namespace);
const statusOf = ({ server }: ControlledCluster): PaxosClusterStatus =>
  (server.get(PAXOS_CLUSTER, NAME) as { status?: PaxosClusterStatus }).status ?? {};

async function running(t: TestContext): Promise<ControlledCluster> {
  const cluster = new ControlledCluster();
  t.after(() => cluster.stop());
  await cluster.start({ replicas: 3 });
  await cluster.settled();
  return cluster;
}

async function recreate(cluster: ControlledCluster, recovery: object): Promise<void> {
  const { apiVersion, kind } = PAXOS_CLUSTER;
  const { spec } = cluster.server.get(PAXOS_CLUSTER, NAME) as { spec?: object };
  await cluster.whileOperatorIsDown(async () => {
    await cluster.deleteWorkload();
    cluster.server.delete(PAXOS_CLUSTER, NAME);
    const resource = { apiVersion, kind, metadata: NAME, spec: { ...spec, bootstrap: { recovery } } };
    cluster.server.create(PAXOS_CLUSTER, resource);
  });
}

/** Returns the message of the condition Stalled, and checks that the volumes are kept and not served. */
async function stalled(cluster: ControlledCluster): Promise<string> {
  const isTrue = (type: string): boolean => cluster.condition(type)?.status === 'True';
  await eventually('the operator has decided', () => isTrue('Stalled') || isTrue('Ready'));
  assert.ok(isTrue('Stalled'), `the old data is served: ${statusOf(cluster).restore?.message}`);
  assert.deepEqual(cluster.server.list(POD, NAME.namespace), []);
  assert.equal(claimsOf(cluster).length, 3);
  return cluster.condition('Stalled')?.message ?? '';
}

test('volumes that were never restored do not start in place of a restore, until it is withdrawn', async (t) => {
  const cluster = await running(t);
  const { clusterId } = statusOf(cluster);
  await recreate(cluster, MONDAY);
  assert.match(await stalled(cluster), /data-demo-0.*different name.*remove spec\.bootstrap/);
  await cluster.patch({ bootstrap: null });
  await cluster.settled();
  assert.equal(statusOf(cluster).clusterId, clusterId);
});

test('a cluster that 0.6.0 has restored keeps running, and can be recreated only with the same request', async (t) => {
  const cluster = await running(t);
  const before = statusOf(cluster);
  const podsOf = () => cluster.server.list(POD, NAME.namespace).map(({ metadata }) => metadata.uid);
  const pods = podsOf();
  await cluster.whileOperatorIsDown(async () => {
    await cluster.patch({ bootstrap: { recovery: MONDAY } });
    const restore = { phase: 'Completed', message: '7 keys' };
    cluster.server.setStatus(PAXOS_CLUSTER, NAME, { ...before, restore });
  });
  await eventually('all claims record the restore', () =>
    claimsOf(cluster).every(({ metadata }) => metadata.annotations?.['paxoskv.dev/restored-from']),
  );
  assert.deepEqual(podsOf(), pods);

  // Other keys do not change what is restored.
  await recreate(cluster, {
    source: { s3: { ...source.s3, secretName: 'new' } },
    time: MONDAY.time,
  });
  await cluster.settled();
  assert.partialDeepStrictEqual(statusOf(cluster), {
    clusterId: before.clusterId,
    restore: { phase: 'Skipped' },
  });

  // A change of a running cluster's request restores nothing, so it must not be recorded.
  const tuesday = { source, time: '2026-03-03T00:00:00Z' };
  await cluster.patch({ bootstrap: { recovery: tuesday } });
  await eventually('the change is seen', () => statusOf(cluster).observedGeneration === 2);
  await recreate(cluster, tuesday);
  assert.match(await stalled(cluster), /restored from s3:\/\/backups\/demo, time 2026-03-02T00:00:00/);
});
