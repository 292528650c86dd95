import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { DEPLOYMENT, POD } from '../kube/builtin-kinds.ts';
import type { LooseObject } from './cluster-objects.ts';
import { ControlledCluster } from './testing/controlled-cluster.ts';
import { awaitsVelero } from './velero-restores.ts';

const WAIT = { name: 'restore-wait' };
const statusWith = (state: object): object => ({ initContainerStatuses: [{ ...WAIT, state }] });
const awaits = (status: object, initContainers = [WAIT]): boolean =>
  awaitsVelero({ metadata: {}, spec: { initContainers }, status } as unknown as LooseObject);

test('a pod awaits Velero until restore-wait has succeeded, or never will', () => {
  assert.ok(awaits({}));
  assert.ok(awaits(statusWith({ running: {} })));
  assert.ok(awaits(statusWith({ terminated: { exitCode: 137 } })));
  assert.ok(!awaits(statusWith({ terminated: { exitCode: 0 } })));
  assert.ok(!awaits({ phase: 'Failed' }));
  assert.ok(!awaits({}, [{ name: 'prepare' }]));
});

test("the archiver's Deployment is neither changed nor deleted while Velero fills the archive", async (t) => {
  const cluster = new ControlledCluster();
  t.after(() => cluster.stop());
  const { server } = cluster;
  const archiver = { namespace: 'shop', name: 'demo-archiver' };
  await cluster.start({ replicas: 1, backup: { destination: { volume: { claimName: 'backups' } } } });
  const deployment = await eventually('the archiver exists', () => server.find(DEPLOYMENT, archiver));
  const { template } = (deployment as LooseObject)['spec'] as {
    template: { metadata: object; spec: object };
  };
  const restored = { namespace: 'shop', name: 'demo-archiver-restored' };
  const metadata = { ...template.metadata, ...restored };
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata, spec: { ...template.spec, initContainers: [WAIT] } };
  await cluster.whileOperatorIsDown(() => void server.create(POD, pod));
  const { generation } = server.get(DEPLOYMENT, archiver).metadata;

  for (const change of [{ backup: { schedule: '0 3 * * *' } }, { backup: null }]) {
    await cluster.patch(change);
    await eventually(
      'the change is seen',
      () => cluster.condition('Ready')?.observedGeneration === cluster.generation(),
    );
    assert.equal(server.get(DEPLOYMENT, archiver).metadata.generation, generation);
  }
  server.setStatus(POD, restored, statusWith({ terminated: { exitCode: 0 } }));
  await eventually('the archiver is deleted', () => server.find(DEPLOYMENT, archiver) === undefined);
});
