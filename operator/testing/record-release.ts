/**
 * Records the objects that an earlier release of the operator creates for a cluster in
 * `earlier-objects.json`. The file includes field ownership, and the requests with which that release
 * reapplies the objects after a restart. Tests use it to simulate an upgrade to the current operator and a
 * rollback.
 *
 *   node operator/testing/record-release.ts 0.6.0
 *
 * The operator of that release runs against the fake API server of the same release. The cluster was scaled
 * down from five replicas, so it has two retained volumes.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { versionOfRelease } from '../../node/lib/upgrade/releases.ts';
import { writeSources } from '../../test/testing/commit-sources.ts';
import { releaseNamed } from '../../test/testing/releases.ts';
import type { PaxosClusterStatus } from '../src/resource/status/status.ts';
import { EARLIER_OBJECTS, type EarlierObjects } from './earlier-objects.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import type { SeenRequest } from './requests.ts';

const ROOT = path.join(import.meta.dirname, '..', '..');
const NAMESPACE = 'shop';
const NAME = { namespace: NAMESPACE, name: 'demo' };

const release = releaseNamed(process.argv[2] ?? '');
const tree = mkdtempSync(path.join(tmpdir(), 'paxoskv-release-'));
try {
  writeSources(release.commit, tree, ['package.json', 'operator', 'node']);
  symlinkSync(path.join(ROOT, 'node_modules'), path.join(tree, 'node_modules'));
  const recorded = { release: release.name, ...(await record()) };
  writeFileSync(EARLIER_OBJECTS, `${JSON.stringify(recorded, undefined, 2)}\n`);
} finally {
  rmSync(tree, { recursive: true, force: true });
}

function isApply({ contentType }: SeenRequest): boolean {
  return contentType.includes('apply');
}

/** A module of that release; what is used of it here has kept its types. */
async function earlier<T>(file: string): Promise<T> {
  return (await import(path.join(tree, 'operator', file))) as T;
}

async function record(): Promise<Omit<EarlierObjects, 'release'>> {
  const { FakeApiServer } = await earlier<typeof import('./fake-api-server.ts')>(
    'testing/fake-api-server.ts',
  );
  const { World } = await earlier<typeof import('./world.ts')>('testing/world.ts');
  const { WorldInApiServer } = await earlier<typeof import('./world-in-api-server.ts')>(
    'testing/world-in-api-server.ts',
  );
  const { PaxosClusterController } = await earlier<
    typeof import('../src/controller/paxos-cluster-controller.ts')
  >('src/controller/paxos-cluster-controller.ts');
  const { KubeApi } = await earlier<typeof import('../src/kube/kube-api.ts')>('src/kube/kube-api.ts');
  const { OWNED_KINDS, PAXOS_CLUSTER } = await earlier<typeof import('../src/controller/cluster-objects.ts')>(
    'src/controller/cluster-objects.ts',
  );

  const server = new FakeApiServer({ kinds: [PAXOS_CLUSTER] });
  const world = new World({ replicas: 5, paused: false, image: 'good:1', retainsWhenScaled: true });
  const machine = new WorldInApiServer(world, server, NAMESPACE);
  machine.clusterVersion = versionOfRelease(release.name) ?? assert.fail('the release is known');
  await machine.start();
  const start = async (): Promise<InstanceType<typeof PaxosClusterController>> => {
    const controller = new PaxosClusterController({
      api: new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' }),
      mayAct: () => true,
      namespaces: [],
      operator: undefined,
      documentation: 'docs',
      observer: () => {},
      reporter: 'paxoskv.dev/operator',
    });
    await controller.start();
    return controller;
  };
  const settled = async (ready: string): Promise<void> => {
    await eventually(ready, () => {
      const live = server.get(PAXOS_CLUSTER, NAME) as { status?: PaxosClusterStatus };
      const progressing = live.status?.conditions?.find(({ type }) => type === 'Progressing');
      return live.status?.ready === ready && progressing?.status === 'False';
    });
  };

  const { apiVersion, kind } = PAXOS_CLUSTER;
  const spec = {
    replicas: 5,
    image: 'good:1',
    // A real API server would store its default.
    resources: { requests: { cpu: '100m', memory: '256Mi' } },
    storage: { retentionPolicy: { whenScaled: 'Retain' } },
    // Nothing here runs a DaemonSet.
    gateway: { enabled: false },
  };
  server.create(PAXOS_CLUSTER, { apiVersion, kind, metadata: NAME, spec } as never);
  let controller = await start();
  await settled('5/5');
  server.patch(PAXOS_CLUSTER, NAME, { spec: { replicas: 3 } });
  world.spec = { ...world.spec, replicas: 3 };
  await settled('3/3');
  await controller.stop();

  server.forgetRequests();
  controller = await start();
  await eventually('it has applied everything again', () =>
    server.writes.some(({ path: asked }) => asked.endsWith('/statefulsets/demo')),
  );
  await settled('3/3');
  await controller.stop();
  await machine.stop();
  server.close();
  return {
    objects: [PAXOS_CLUSTER, ...OWNED_KINDS]
      .flatMap((each) => server.list(each, NAMESPACE))
      // Clear the status, because nothing responds at the recorded pod addresses any more.
      .map((object) => (object.kind === 'Pod' ? { ...object, status: {} } : object)),
    applied: server.writes
      .filter((request) => isApply(request) && !request.path.endsWith('/status'))
      .map(({ body }) => body as EarlierObjects['applied'][number]),
  };
}
