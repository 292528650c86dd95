import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { AskedPermissions, permissionNames } from '../../testing/asked-permissions.ts';
import { eventually } from '../../../node/lib/testing/eventually.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { World } from '../../testing/world.ts';
import { WorldInApiServer } from '../../testing/world-in-api-server.ts';
import {
  DAEMON_SET,
  DEPLOYMENT,
  NETWORK_POLICY,
  PERSISTENT_VOLUME_CLAIM,
  POD,
  REPLICA_SET,
  SECRET,
  STATEFUL_SET,
  NAMESPACE as NAMESPACE_KIND,
} from '../kube/builtin-kinds.ts';
import { EventRecorder } from '../kube/event-recorder.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { LeaderElection } from '../kube/leader-election.ts';
import type { PaxosClusterStatus } from '../resource/status/status.ts';
import { CERTIFICATE, OWNED_KINDS, PAXOS_CLUSTER, POD_MONITOR, SERVICE_MONITOR } from './cluster-objects.ts';
import { PaxosClusterController } from './paxos-cluster-controller.ts';
import {
  CLUSTER_PERMISSIONS,
  LEASE_PERMISSIONS,
  REFUSAL_PERMISSIONS,
  REPLACEMENT_PERMISSIONS,
} from './permissions.ts';

const NAMESPACE = 'shop';
const DEMO = { namespace: NAMESPACE, name: 'demo' };
const SEALED = { namespace: NAMESPACE, name: 'sealed' };
const FOREIGN = [NAMESPACE_KIND, PAXOS_CLUSTER, CERTIFICATE, SERVICE_MONITOR, POD_MONITOR];

suite('the permissions of the operator', () => {
  const server = new FakeApiServer({ kinds: FOREIGN });
  const asked = new AskedPermissions(server, FOREIGN);
  const api = new KubeApi({ transport: asked.transport(), fieldManager: 'paxoskv-operator' });

  const make = (name: typeof DEMO, spec: object): void => {
    const { apiVersion, kind } = PAXOS_CLUSTER;
    server.create(PAXOS_CLUSTER, { apiVersion, kind, metadata: name, spec } as never);
  };

  test('are complete, and none is unused', async (t) => {
    const world = new World({ replicas: 3, paused: false, image: 'good:1', retainsWhenScaled: false });
    const machine = new WorldInApiServer(world, server, NAMESPACE);
    await machine.start();
    t.after(() => machine.stop());
    const reporter = 'paxoskv.dev/operator';
    const options = {
      api,
      mayAct: () => true,
      namespaces: [NAMESPACE],
      operator: undefined,
      documentation: 'docs',
      observer: () => {},
      reporter,
    };
    const controller = new PaxosClusterController(options);
    await controller.start();
    t.after(() => controller.stop());
    const status = (): PaxosClusterStatus =>
      (server.find(PAXOS_CLUSTER, DEMO) as { status?: PaxosClusterStatus } | undefined)?.status ?? {};
    const settled = async (ready: string): Promise<void> => {
      await eventually(
        ready,
        () => status().ready === ready && status().conditions?.find(isMembersUpdated)?.status === 'True',
      );
    };

    // Bootstrap, scale and update a cluster, then lose one volume and expand the others.
    make(DEMO, { replicas: 3, image: 'good:1', gateway: {}, monitoring: { monitor: 'ServiceMonitor' } });
    await settled('3/3');
    // A gateway's pod is not created.
    const gateway = { namespace: NAMESPACE, name: 'demo-gateway' };
    await eventually('a DaemonSet', () => server.find(DAEMON_SET, gateway));
    server.setStatus(DAEMON_SET, gateway, { desiredNumberScheduled: 1 });
    await eventually('a list of events', () => asked.names.has('events.k8s.io/v1 events list'));
    server.delete(PERSISTENT_VOLUME_CLAIM, { namespace: NAMESPACE, name: 'data-demo-1' });
    server.delete(POD, { namespace: NAMESPACE, name: 'demo-1' });
    world.spec = { ...world.spec, replicas: 5, image: 'good:2' };
    server.patch(PAXOS_CLUSTER, DEMO, {
      spec: { replicas: 5, image: 'good:2', storage: { size: '20Gi' } },
    });
    await settled('5/5');

    // The memory limit rises. This server cannot resize pods, but one of them already has the new limit.
    const resources = { limits: { memory: '2Gi' }, requests: { memory: '2Gi' } };
    const resized = { namespace: NAMESPACE, name: 'demo-4' };
    server.patch(POD, resized, { spec: { containers: [{ name: 'node', image: 'good:2', resources }] } });
    world.spec = { ...world.spec, image: 'good:2.1' };
    server.patch(PAXOS_CLUSTER, DEMO, { spec: { image: 'good:2.1', resources } });
    await eventually('the restarts', () =>
      [...world.pods.values()].every(({ image }) => image === 'good:2.1'),
    );
    await settled('5/5');

    // The operator adopts its objects again after it lost them.
    const owned = OWNED_KINDS.flatMap((kind) =>
      server.list(kind, NAMESPACE).map(({ metadata }) => [kind, metadata] as const),
    ).filter(([, { ownerReferences = [] }]) => ownerReferences.length > 0);
    for (const [kind, name] of owned) server.patch(kind, name, { metadata: { ownerReferences: null } });
    await eventually('an owner', () =>
      owned.every(([kind, name]) => server.get(kind, name).metadata.ownerReferences?.length === 1),
    );

    // An image that cannot be pulled. The next spec corrects it.
    server.patch(PAXOS_CLUSTER, DEMO, { spec: { image: 'bad:3' } });
    await eventually('a broken pod', () =>
      [...world.pods.values()].some(({ image, running }) => image === 'bad:3' && !running),
    );

    // Objects that one spec needs and the next does not. Without the Secrets, everything except pods is
    // created.
    make(SEALED, {
      gateway: { enabled: false },
      tls: { certManager: { issuerRef: { name: 'house' } } },
      monitoring: { monitor: 'PodMonitor' },
      backup: { destination: { volume: { claimName: 'new' } } },
      bootstrap: { recovery: { source: { volume: { claimName: 'old' } } } },
    });
    await eventually('a restore', () => server.find(POD, { namespace: NAMESPACE, name: 'sealed-restore' }));
    // The ReplicaSet of an archiver with a volume lacks the label that keeps it out of backups.
    const archiver = { namespace: NAMESPACE, name: 'sealed-archiver' };
    const labels = { 'paxoskv.dev/archive-of': 'sealed', 'app.kubernetes.io/component': 'archiver' };
    await eventually('an archiver', () => server.find(DEPLOYMENT, archiver));
    server.create(REPLICA_SET, {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { ...archiver, labels },
    });
    server.setStatus(DEPLOYMENT, archiver, { replicas: 1 });
    await eventually(
      'the label',
      () => server.get(REPLICA_SET, archiver).metadata.labels?.['velero.io/exclude-from-backup'],
    );
    // The claim of the restore gets no volume, and its class is corrected. Creation times have whole seconds.
    const claim = { namespace: NAMESPACE, name: 'data-sealed-0' };
    server.setStatus(PERSISTENT_VOLUME_CLAIM, claim, { phase: 'Pending' });
    const { uid, creationTimestamp = '' } = server.get(PERSISTENT_VOLUME_CLAIM, claim).metadata;
    await eventually('the next second', () => Date.now() >= Date.parse(creationTimestamp) + 1_000);
    server.patch(PAXOS_CLUSTER, SEALED, { spec: { storage: { storageClassName: 'fast' } } });
    await eventually('another claim', () => {
      // The operator replaces only a StatefulSet that its controller has observed.
      const observedGeneration = server.find(STATEFUL_SET, SEALED)?.metadata.generation;
      if (observedGeneration !== undefined) server.setStatus(STATEFUL_SET, SEALED, { observedGeneration });
      return ![undefined, uid].includes(server.find(PERSISTENT_VOLUME_CLAIM, claim)?.metadata.uid);
    });
    await eventually('a certificate', () => server.list(CERTIFICATE, NAMESPACE).length === 1);
    server.patch(PAXOS_CLUSTER, SEALED, {
      spec: {
        tls: { certManager: null, secretName: 'bought' },
        backup: null,
        monitoring: { monitor: 'None' },
      },
    });
    world.spec = { ...world.spec, image: 'good:3' };
    server.patch(PAXOS_CLUSTER, DEMO, {
      spec: {
        image: 'good:3',
        gateway: { enabled: false },
        auth: { secretName: 'given' },
        monitoring: { monitor: 'None' },
        networkPolicy: { enabled: false },
        podDisruptionBudget: { enabled: false },
      },
    });
    server.create(SECRET, {
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { namespace: NAMESPACE, name: 'given' },
      data: { password: Buffer.from('open sesame').toString('base64') },
    } as never);
    await eventually('nothing of it left', () =>
      [DAEMON_SET, DEPLOYMENT, CERTIFICATE, SERVICE_MONITOR, POD_MONITOR].every(
        (kind) => server.list(kind, NAMESPACE).length === 0,
      ),
    );
    await eventually(
      'one password',
      () => server.find(SECRET, { namespace: NAMESPACE, name: 'demo-auth' }) === undefined,
    );
    await eventually('one policy', () => server.list(NETWORK_POLICY, NAMESPACE).length === 1);

    // A missing shard is created again, and adopted after it has lost its owner.
    const wide = { namespace: NAMESPACE, name: 'wide' };
    const shard = { namespace: NAMESPACE, name: 'wide-s1' };
    make(wide, { shards: 2 });
    const members = [
      { shard: 0, name: wide.name, slots: '0-8191', ready: true },
      { shard: 1, name: shard.name, slots: '8192-16383', ready: true },
    ];
    server.setStatus(PAXOS_CLUSTER, wide, {
      shards: { desired: 2, count: 2, ready: 2, text: '2/2', members, countedAt: creationTimestamp },
    });
    await eventually('a shard', () => server.find(PAXOS_CLUSTER, shard));
    server.patch(PAXOS_CLUSTER, shard, { metadata: { ownerReferences: null } });
    await eventually(
      'an owner of the shard',
      () => server.get(PAXOS_CLUSTER, shard).metadata.ownerReferences,
    );

    // A repeated event updates the existing Event object.
    const events = new EventRecorder({ api, controller: reporter, observer: () => {} });
    t.after(() => events.stop());
    const regarding = server.get(PAXOS_CLUSTER, DEMO);
    await eventually('an Event with a count', () => {
      events.record({ regarding, type: 'Normal', reason: 'Told', action: 'Told', note: 'again and again' });
      return asked.names.has('events.k8s.io/v1 events patch');
    });
    // `infrastructure.test.ts` and `refusing-slice-controller.test.ts` check these.
    for (const name of permissionNames([...REPLACEMENT_PERMISSIONS, ...REFUSAL_PERMISSIONS]))
      asked.names.delete(name);
    assert.deepEqual([...asked.names].toSorted(), permissionNames(CLUSTER_PERMISSIONS).toSorted());
  });

  test('cover taking, renewing and releasing the Lease', async () => {
    asked.names.clear();
    const election = new LeaderElection({
      api,
      lease: { namespace: NAMESPACE, name: 'paxoskv-operator' },
      identity: 'the test',
      onLost: (reason) => assert.fail(reason),
      observer: () => {},
    });
    election.start();
    await election.acquired();
    await election.stop();
    assert.deepEqual([...asked.names].toSorted(), permissionNames(LEASE_PERMISSIONS).toSorted());
  });
});

function isMembersUpdated({ type }: { readonly type: string }): boolean {
  return type === 'MembersUpdated';
}
