/** A namespace is restored as Velero does it: every object that is not excluded comes back with a new UID. */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { temporaryDirectory } from '../../node/src/storage/testing/temporary-directory.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { type LooseObject, PAXOS_CLUSTER } from '../../operator/src/controller/cluster-objects.ts';
import {
  ControlledCluster,
  startOperator,
} from '../../operator/src/controller/testing/controlled-cluster.ts';
import {
  CONFIG_MAP,
  PERSISTENT_VOLUME_CLAIM,
  POD,
  SECRET,
  STATEFUL_SET,
} from '../../operator/src/kube/builtin-kinds.ts';
import { FakeApiServer } from '../../operator/testing/fake-api-server.ts';
import { paxosctl, succeeded } from '../testing/paxosctl.ts';

function restore(from: FakeApiServer): FakeApiServer {
  const server = new FakeApiServer({ kinds: [PAXOS_CLUSTER] });
  for (const kind of [PERSISTENT_VOLUME_CLAIM, SECRET, CONFIG_MAP, POD, PAXOS_CLUSTER, STATEFUL_SET]) {
    for (const { status: _, metadata, ...object } of from.list(kind, 'shop') as LooseObject[]) {
      const { name, labels = {}, annotations = {} } = metadata;
      if (labels['velero.io/exclude-from-backup'] === 'true') continue;
      server.create(kind, { ...object, metadata: { namespace: 'shop', name, labels, annotations } });
    }
  }
  return server;
}

function ordersIn(server: FakeApiServer): string | undefined {
  const found: LooseObject | undefined = server.find(CONFIG_MAP, { namespace: 'shop', name: 'demo-orders' });
  return (found?.['data'] as Record<string, string> | undefined)?.['orders.json'];
}

for (const paused of [false, true]) {
  test(`a restored pod of a ${paused ? 'paused' : 'running'} cluster is quarantined although it precedes the operator`, async (t) => {
    const volume = temporaryDirectory(t, 'restore');
    const [directory, file] = [path.join(volume, 'replica'), path.join(volume, 'orders.json')];
    mkdirSync(directory);
    const isQuarantinedBy = async (orders: string): Promise<boolean> => {
      writeFileSync(file, orders);
      succeeded(
        await paxosctl([
          'prepare',
          `--dir=${directory}`,
          `--orders=${file}`,
          '--pod=demo-0',
          '--address={pod}',
        ]),
      );
      return existsSync(path.join(directory, 'copied'));
    };
    const cluster = new ControlledCluster();
    t.after(() => cluster.stop());
    await cluster.start({ replicas: 3 });
    await cluster.settled();
    await cluster.patch({ paused });
    assert.equal(await isQuarantinedBy(ordersIn(cluster.server) ?? ''), false);

    const restored = restore(cluster.server);
    // The kubelet starts a pod as soon as its ConfigMap exists.
    const early = ordersIn(restored);
    const operator = await startOperator(restored);
    t.after(async () => {
      await operator.stop();
      restored.close();
    });
    const orders = early ?? (await eventually('the operator writes orders', () => ordersIn(restored)));
    assert.equal(await isQuarantinedBy(orders), true, 'CopyIsQuarantined');
  });
}

test('a claim that is deleted while the cluster is paused disappears from the orders', async (t) => {
  const cluster = new ControlledCluster();
  t.after(() => cluster.stop());
  await cluster.start({ replicas: 3 });
  await cluster.settled();
  await cluster.patch({ paused: true });
  await eventually('the cluster is paused', () => cluster.condition('Paused')?.status === 'True');
  const [claim] = cluster.server.list(PERSISTENT_VOLUME_CLAIM, 'shop');
  assert.ok(claim);
  const { name, uid } = claim.metadata;
  assert.ok(ordersIn(cluster.server)?.includes(`"${uid}"`));
  cluster.server.delete(PERSISTENT_VOLUME_CLAIM, { namespace: 'shop', name });
  await eventually('the old UID is gone', () => ordersIn(cluster.server)?.includes(`"${uid}"`) === false);
});
