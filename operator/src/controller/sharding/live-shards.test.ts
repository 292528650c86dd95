import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../../node/lib/testing/eventually.ts';
import { retainedLabels } from '../../desired/labels.ts';
import { claimSpec } from '../../desired/stateful-set.ts';
import { PERSISTENT_VOLUME_CLAIM, POD, SECRET, SERVICE, STATEFUL_SET } from '../../kube/builtin-kinds.ts';
import { PAXOS_CLUSTER } from '../cluster-objects.ts';
import { ControlledCluster } from '../testing/controlled-cluster.ts';

const named = (name: string): { namespace: string; name: string } => ({ namespace: 'shop', name });

test('the controller labels shard 0 in place, and keeps the resource of a known shard up to date', async (t) => {
  const cluster = new ControlledCluster();
  const { server } = cluster;
  t.after(() => cluster.stop());
  await cluster.start({ replicas: 1 });
  await cluster.settled();
  const pod = () => server.get(POD, named('demo-0')).metadata;
  const { uid } = pod();
  await cluster.patch({ shards: 1 });
  await eventually('the pod has the label', () => pod().labels?.['paxoskv.dev/shard'] === '0');
  await eventually('the Service exists', () => server.find(SERVICE, named('demo-shards')));
  await cluster.patch({ shards: null });
  await eventually('the label is gone', () => pod().labels?.['paxoskv.dev/shard'] === undefined);
  assert.equal(pod().uid, uid);

  await cluster.whileOperatorIsDown(async () => {
    await cluster.patch({ shards: 2 });
    const members = [
      { shard: 0, name: 'demo', slots: '0-8191', ready: true },
      { shard: 1, name: 'demo-s1', slots: '8192-16383', ready: true },
    ];
    const shards = {
      desired: 2,
      count: 2,
      ready: 2,
      text: '2/2',
      members,
      countedAt: '2026-11-21T16:53:00Z',
    };
    server.setStatus(PAXOS_CLUSTER, named('demo'), { shards });
  });
  await eventually('the shard has a workload', () => server.find(STATEFUL_SET, named('demo-s1')));
  await eventually('Ready names the shard', () => cluster.condition('Ready')?.message.startsWith('demo-s1,'));
  assert.equal(server.find(SECRET, named('demo-s1-cluster-secret')), undefined);

  const ownersOf = (claim: string): string =>
    (server.get(PERSISTENT_VOLUME_CLAIM, named(claim)).metadata.ownerReferences ?? [])
      .map((owner) => `${owner.kind}/${owner.name}`)
      .join();
  await t.test('its claims are deleted with the whole cluster, and not with the shard', async () => {
    const { apiVersion, kind } = PERSISTENT_VOLUME_CLAIM;
    const [needed, surplus] = ['data-demo-s1-0', 'data-demo-s1-1'];
    for (const name of [needed, surplus]) {
      const claim = {
        apiVersion,
        kind,
        metadata: { ...named(name), labels: retainedLabels('demo-s1') },
        spec: claimSpec({ size: '10Gi' }),
      };
      server.create(PERSISTENT_VOLUME_CLAIM, claim);
    }
    for (const [whenDeleted, owners] of [
      ['Delete', 'PaxosCluster/demo'],
      ['Retain', ''],
    ]) {
      await cluster.patch({ storage: { retentionPolicy: { whenDeleted } } });
      await eventually(`the claim has the owners for ${whenDeleted}`, () => ownersOf(needed) === owners);
      assert.equal(ownersOf(surplus), '');
      assert.partialDeepStrictEqual(server.get(STATEFUL_SET, named('demo-s1')), {
        spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Retain' } },
      });
    }
  });

  const isPaused = (): unknown =>
    (server.get(PAXOS_CLUSTER, named('demo-s1')) as { spec?: { paused: boolean } }).spec?.paused;
  for (const paused of [true, false]) {
    await cluster.patch({ paused });
    await eventually(`paused becomes ${paused} in the shard`, () => isPaused() === paused);
  }
});
