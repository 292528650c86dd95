import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ShardOrigin } from '../../resource/spec/shards.ts';
import { restorePod, shardSeedPod } from '../restore-pod.ts';
import { managedCertificateHosts } from '../certificate.ts';
import { desiredObjects, surplusObjects } from '../desired-objects.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { gatewayHosts } from '../gateway/gateway-tls.ts';
import { monitor } from '../monitor.ts';
import { networkPolicy } from '../network-policy.ts';
import { podTemplate } from '../pod-template.ts';
import { inputExample, specOf } from '../testing/input-example.ts';
import { splitReplicatorDeployment } from './split-replicators.ts';
import { shardResource } from './shard-resource.ts';

const split = { source: 1, clusterId: 'c'.repeat(32), number: 2 };
const archive = { volume: { claimName: 'backups' } };
const SPEC = {
  replicas: 1,
  tls: { managed: true },
  gateway: {},
  users: [{ name: 'app', rules: '+@all' }],
  backup: { destination: archive },
  monitoring: { monitor: 'PodMonitor' },
  service: { type: 'NodePort', nodePorts: { redis: 30_000 } },
};

/** The spec of the result has passed the parser. */
function shardOf(more: object = {}, origin: ShardOrigin = { shard: 3, split }): DesiredStateInput {
  const parent = inputExample({ ...SPEC, shards: 4, ...more });
  const metadata = { ...parent.metadata, generation: 1, resourceVersion: '1', annotations: {} };
  const child = shardResource({ ...parent, metadata }, origin);
  return inputExample(child.spec, {
    metadata: { ...child.metadata, uid: 'u-2' },
    gateways: { exist: false, havePolicy: true },
  });
}

const workloadsOf = (spec: object): object[] =>
  desiredObjects(inputExample(spec)).filter(({ kind }) => /Set$|Deployment/.test(kind));

test('spec.shards changes no workload of shard 0, and removing it removes its Service', () => {
  assert.deepEqual(workloadsOf({ ...SPEC, shards: 1 }), workloadsOf(SPEC));
  assert.doesNotMatch(JSON.stringify(desiredObjects(inputExample(SPEC))), /shard/);
  assert.ok(surplusObjects(inputExample(SPEC)).some(({ name }) => name === 'demo-shards'));
});

test('a shard uses the Secrets of its cluster, and has no gateways or node ports', () => {
  const shard = shardOf();
  assert.deepEqual(
    podTemplate(shard).spec.volumes?.flatMap(({ secret }) => secret?.secretName ?? []),
    ['demo-cluster-secret', 'demo-auth', 'demo-tls-server'],
  );
  assert.equal(shard.spec.users?.[0]?.secretName, 'demo-user-app');
  assert.doesNotMatch(JSON.stringify(desiredObjects(shard)), /DaemonSet|nodePort|s3-cluster-secret/);
  const hosts = managedCertificateHosts(inputExample({ shards: 1 }), 'cluster.local');
  assert.ok(hosts.includes('*.demo-s15-peers.shop.svc') && hosts.includes('demo-shards.shop.svc'));
});

test('the seed pod and two replicators read the source, until the split has completed', () => {
  const primary = '--primary=demo-s1-0.demo-s1-peers.shop.svc:9379';
  assert.partialDeepStrictEqual(specOf(shardSeedPod(shardOf(), split, 1)).containers[0].args, [
    primary,
    '--shard=3',
  ]);
  const { replicas, template } = specOf(splitReplicatorDeployment(shardOf()));
  assert.equal(replicas, 2);
  assert.partialDeepStrictEqual(template.spec.containers[0].args, [
    primary,
    '--archiver=http://demo-s3-archiver.shop.svc:9479',
  ]);
  const completed = shardOf({}, { shard: 3 });
  assert.ok(surplusObjects(completed).some(({ name }) => name === 'demo-s3-replicator'));
  assert.deepEqual(podTemplate(completed), podTemplate(shardOf()));
});

test('the policy of a shard admits its siblings, their replicators and the gateways of the cluster', () => {
  const family = { 'paxoskv.dev/shard-of': 'demo' };
  assert.partialDeepStrictEqual(specOf(networkPolicy(shardOf())).ingress.slice(-3, -1), [
    {
      from: [{ podSelector: { matchLabels: { 'paxoskv.dev/gateway-of': 'demo' } } }],
      ports: [{ port: 6379 }],
    },
    {
      from: [{ podSelector: { matchLabels: { ...family, 'app.kubernetes.io/component': 'replica' } } }],
      ports: [9379, 6379, 8379, 5379].map((port) => ({ port })),
    },
  ]);
  assert.deepEqual(specOf(networkPolicy(shardOf())).ingress.at(-1), {
    from: [{ podSelector: { matchLabels: family } }],
    ports: [{ port: 9379, protocol: 'TCP' }],
  });
  for (const pod of [
    podTemplate(shardOf()),
    shardSeedPod(shardOf(), split, 1),
    specOf(splitReplicatorDeployment(shardOf())).template,
  ])
    assert.partialDeepStrictEqual(pod.metadata.labels, family);
});

test('the metrics of a shard name its cluster and its number', () => {
  assert.partialDeepStrictEqual(specOf(monitor(shardOf())).podMetricsEndpoints[0].relabelings, [
    { targetLabel: 'paxoskv_dev_shard_of', replacement: 'demo' },
    { targetLabel: 'paxoskv_dev_shard', replacement: '3' },
  ]);
});

function apart(name: string): object {
  const labelSelector = {
    matchLabels: { 'paxoskv.dev/cluster': name, team: 'demo' },
    matchExpressions: [{ key: 'app.kubernetes.io/instance', operator: 'In', values: [name, 'other'] }],
  };
  const terms = [{ topologyKey: 'kubernetes.io/hostname', labelSelector }];
  return { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
}

test("a scheduling rule about the cluster's replicas applies to those of each shard", () => {
  assert.deepEqual(
    shardOf({ scheduling: { affinity: apart('demo') } }).spec.scheduling.affinity,
    apart('demo-s3'),
  );
});

test('only a restored shard reads the archive, at the time that shard 0 has chosen', () => {
  const bootstrap = { recovery: { source: archive, backup: 'of-shard-0' } };
  assert.equal(shardOf({ bootstrap }).spec.bootstrap, undefined);
  const shard = shardOf({ bootstrap }, { shard: 3, restoreTime: '2026-11-21T16:53:00.123Z' });
  assert.ok(shard.spec.bootstrap);
  assert.deepEqual(
    specOf(restorePod(shard, shard.spec.bootstrap.recovery, 1)).containers[0].args.slice(0, 3),
    ['--from=/archive', '--time=2026-11-21T16:53:00.123Z', '--shard=3'],
  );
});

test('the replicators reach the archiver of a new shard while it writes its first backup', () => {
  const service = desiredObjects(shardOf()).find(
    ({ kind, metadata }) => kind === 'Service' && metadata.name === 'demo-s3-archiver',
  );
  assert.equal(specOf(service).publishNotReadyAddresses, true);
});

test('external clients reach only the Redis port of the gateways, under a name on their certificate', () => {
  const externalService = { host: '192.0.2.1', nodePorts: { redis: 30_001 } };
  const input = inputExample({ shards: 2, gateway: { externalService } });
  const { type, selector, ports } = specOf(
    desiredObjects(input).find(({ metadata }) => metadata.name === 'demo-gateway-external'),
  );
  assert.deepEqual([type, selector['paxoskv.dev/gateway-of'], ports.length], ['LoadBalancer', 'demo', 1]);
  assert.partialDeepStrictEqual(ports, [{ port: 6379, nodePort: 30_001 }]);
  assert.ok(gatewayHosts(input).includes('192.0.2.1'));
  assert.ok(surplusObjects(inputExample(SPEC)).some(({ name }) => name === 'demo-gateway-external'));
});

test('the replicators request no more than their limits, or Kubernetes would refuse them', () => {
  for (const [limits, requests] of [
    [{ memory: '1Gi' }, { cpu: '50m', memory: '256Mi' }],
    [
      { cpu: '40m', memory: '256M' },
      { cpu: '40m', memory: '256M' },
    ],
  ]) {
    const [replicator] = specOf(splitReplicatorDeployment(shardOf({ resources: { limits } }))).template.spec
      .containers;
    assert.deepEqual(replicator.resources, { limits, requests });
  }
});
