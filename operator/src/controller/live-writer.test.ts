import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { ServerSideApplier } from '../kube/server-side-apply.ts';
import { EventRecorder } from '../kube/event-recorder.ts';
import { Conflict } from '../kube/errors.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { ReplicaClient } from '../replica-client/replica-client.ts';
import { parsePaxosCluster } from '../resource/paxos-cluster.ts';
import { CachedObjects, PAXOS_CLUSTER, ServerObjects } from './cluster-objects.ts';
import { GatewayPods } from './gateway-pods.ts';
import { PodRejections } from './pod-rejections.ts';
import { Infrastructure } from './infrastructure.ts';
import { LiveReader } from './live-reader.ts';
import { LiveWriter } from './live-writer.ts';
import type { ClusterDependencies } from './observation.ts';
import { ObjectWriter } from './object-writer.ts';
import { PodUserResolver } from './pod-user-resolver.ts';
import { RefusedChanges } from './refused-changes.ts';
import { SharedSecrets } from './shared-secrets.ts';
import { NO_REPLICAS } from './testing/no-replicas.ts';
import { DEFAULT_NETWORK } from '../desired/cluster-network.ts';
import { WatchPeriods } from './watch-periods.ts';

const NAME = { namespace: 'shop', name: 'demo' };

/** Without caches: every observation reads from the API server. */
function dependenciesOf(server: FakeApiServer): ClusterDependencies {
  const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
  const applier = new ServerSideApplier(api);
  const source = new ServerObjects(api);
  const cached = Object.assign(new CachedObjects(new Map()), { objects: source.objects.bind(source) });
  return {
    api,
    applier,
    writer: new ObjectWriter({ api, applier, cached }),
    cached,
    server: source,
    replicas: new ReplicaClient(() => true),
    secrets: new SharedSecrets({ api, cached, replicas: NO_REPLICAS }, () => {}),
    network: DEFAULT_NETWORK,
    infrastructure: new Infrastructure(api, Date.now),
    refusingSlices: { isForbidden: false, countServedNodes: () => undefined },
    gatewayPods: new GatewayPods(api, { clockMs: Date.now, onFailure: () => {} }),
    podRejections: new PodRejections(api, { clockMs: Date.now, onFailure: () => {} }),
    refusedChanges: new RefusedChanges(Date.now),
    watchPeriods: new WatchPeriods(),
    podUsers: new PodUserResolver(api),
    events: new EventRecorder({ api, controller: 'paxoskv.dev/operator', observer: () => {} }),
    operator: undefined,
    documentation: 'https://example.com/docs',
    optionalKinds: { served: { certificate: false, serviceMonitor: false, podMonitor: false } },
    clockMs: Date.now,
  };
}

suite('LiveWriter', () => {
  test('writes no status that was decided from an older version', async (t) => {
    const server = new FakeApiServer({ kinds: [PAXOS_CLUSTER] });
    t.after(() => server.close());
    const { apiVersion, kind } = PAXOS_CLUSTER;
    server.create(PAXOS_CLUSTER, { apiVersion, kind, metadata: NAME, spec: {} } as never);
    const parsed = parsePaxosCluster(server.get(PAXOS_CLUSTER, NAME));
    if (parsed.kind === 'faulty') assert.fail('the spec is understood');
    const dependencies = dependenciesOf(server);
    const reader = new LiveReader(dependencies, parsed.cluster, 0);
    const old = await reader.observe();
    server.setStatus(PAXOS_CLUSTER, NAME, { clusterId: 'c'.repeat(32) });
    const newer = await reader.observeUncached();
    assert.ok(old !== undefined && newer !== undefined);
    assert.equal(old.documentation, 'https://example.com/docs');
    await assert.rejects(
      new LiveWriter(dependencies, old).writeStatus(old.status, old.resourceVersion),
      Conflict,
    );
    const { status } = server.get(PAXOS_CLUSTER, NAME) as { status?: { clusterId?: string } };
    assert.equal(status?.clusterId, 'c'.repeat(32));
    await new LiveWriter(dependencies, newer).writeStatus(newer.status, newer.resourceVersion);
  });
});
