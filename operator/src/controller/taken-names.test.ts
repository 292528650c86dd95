import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { POD } from '../kube/builtin-kinds.ts';
import type { PaxosClusterStatus } from '../resource/status/status.ts';
import { PAXOS_CLUSTER } from './cluster-objects.ts';
import { startOperator } from './testing/controlled-cluster.ts';

test('the status says so when the pod of a user has the name that a restore needs', async (t) => {
  const server = new FakeApiServer({ kinds: [PAXOS_CLUSTER] });
  const metadata = { namespace: 'shop', name: 'demo' };
  const pod = server.create(POD, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...metadata, name: 'demo-restore' },
  });
  const spec = { bootstrap: { recovery: { source: { volume: { claimName: 'archive' } } } } };
  const { apiVersion, kind } = PAXOS_CLUSTER;
  server.create(PAXOS_CLUSTER, { apiVersion, kind, metadata, spec } as never);
  const controller = await startOperator(server);
  t.after(() => controller.stop());
  const stalled = await eventually('the cluster is stalled', () => {
    const { status } = server.get(PAXOS_CLUSTER, metadata) as { status?: PaxosClusterStatus };
    return status?.conditions?.find((each) => each.type === 'Stalled' && each.status === 'True');
  });
  assert.match(stalled.message, /demo-restore.* already exists/);
  assert.deepEqual(server.get(POD, pod.metadata), pod);
});
