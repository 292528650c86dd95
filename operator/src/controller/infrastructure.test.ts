import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AskedPermissions, permissionNames } from '../../testing/asked-permissions.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { CLUSTER, idOf } from '../../testing/observed-example.ts';
import { Refused } from '../../testing/refused.ts';
import { NO_STATUS } from '../../testing/world.ts';
import { NODE, PERSISTENT_VOLUME } from '../kube/builtin-kinds.ts';
import { Forbidden } from '../kube/errors.ts';
import { KubeApi } from '../kube/kube-api.ts';
import type { RecordedStatus } from '../plan/observed.ts';
import { Infrastructure } from './infrastructure.ts';
import { REPLACEMENT_PERMISSIONS } from './permissions.ts';

const REPLACING: RecordedStatus = {
  ...NO_STATUS,
  replacement: {
    phase: 'Running',
    cause: 'Requested',
    pod: 'demo-1',
    clusterId: CLUSTER,
    replicaId: idOf(1),
    claimUid: 'claim',
    volume: 'old',
    startedMs: 0,
  },
};

test('Infrastructure retains and releases a volume with exactly its permissions, and reports their lack', async () => {
  const server = new FakeApiServer();
  const asked = new AskedPermissions(server, []);
  let nowMs = 0;
  const failures: string[] = [];
  const infrastructure = new Infrastructure(
    new KubeApi({ transport: asked.transport(), fieldManager: 'test' }),
    () => nowMs,
  );
  const observe = (status = REPLACING): Promise<unknown> =>
    infrastructure.observe(status, undefined, undefined, (message) => void failures.push(message));
  server.create(NODE, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' } });
  const stored = {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: 'old' },
    spec: { persistentVolumeReclaimPolicy: 'Delete' },
  };
  const { name, uid } = server.create(PERSISTENT_VOLUME, stored).metadata;
  assert.equal(await observe(NO_STATUS), undefined);
  assert.equal(asked.names.size, 0, 'a cluster without members causes no requests');

  const retained = { name, uid, policy: 'Retain', originalPolicy: 'Delete' };
  const nodes = [{ name: 'a', zone: undefined, readySinceMs: undefined, eligible: false }];
  for (const volume of [retained, { name, uid, policy: 'Delete', originalPolicy: undefined }]) {
    await infrastructure.setReclaimPolicy(volume);
    assert.deepEqual(await observe(), { forbidden: false, nodes, volume });
  }
  assert.deepEqual(asked.names, new Set(permissionNames(REPLACEMENT_PERMISSIONS)));

  for (const denied of ['GET', 'PATCH']) {
    server.fail(1, new Refused(403, 'Forbidden', 'access is denied'), ({ method }) => method === denied);
    if (denied === 'PATCH') await assert.rejects(infrastructure.setReclaimPolicy(retained), Forbidden);
    assert.deepEqual(await observe(), { forbidden: true });
    nowMs += 60_000;
    assert.partialDeepStrictEqual(await observe(), { forbidden: false });
  }
  server.fail(1, new Refused(500, 'InternalError', 'etcd is slow'), ({ method }) => method === 'GET');
  assert.equal(await observe(), undefined);
  assert.match(failures.join(), /etcd is slow/);
});
