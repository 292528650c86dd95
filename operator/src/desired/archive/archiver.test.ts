import assert from 'node:assert/strict';
import { test } from 'node:test';
import { surplusObjects } from '../desired-objects.ts';
import { networkPolicy } from '../network-policy.ts';
import { statefulSet } from '../stateful-set.ts';
import { FULL_SPEC, inputExample, specOf } from '../testing/input-example.ts';
import { archiverObjects } from './archiver.ts';
import { restorePod, seedPod } from '../restore-pod.ts';
import { shardRestorePod } from '../sharding/shard-restore-pod.ts';
import { promotionPod, replicatorDeployment } from '../standby/replicator.ts';

const destination = { s3: { bucket: 'backups', secretName: 'keys', authoritySecretName: 'house' } };
const SPEC = { ...FULL_SPEC, backup: { destination } };
const INPUT = inputExample(SPEC);

const specOfKind = (wanted: string, input = INPUT) =>
  specOf(archiverObjects(input).find(({ kind }) => kind === wanted));

test('backups and a restore change nothing in the pods of replicas', () => {
  const both = inputExample({ ...SPEC, bootstrap: { recovery: { source: destination } } });
  assert.deepEqual(statefulSet(both), statefulSet(inputExample(FULL_SPEC)));
});

test('the pods of the archiver and of a restore have no label that tells replicas from other pods', () => {
  const ofReplicas = specOf(statefulSet(inputExample({ pod: FULL_SPEC.pod }))).template.metadata.labels;
  for (const { metadata } of [
    specOfKind('Deployment').template,
    restorePod(INPUT, { source: destination }, 1),
  ]) {
    const shared = Object.keys(ofReplicas).filter((key) => metadata.labels[key] === ofReplicas[key]);
    assert.deepEqual(shared, ['app.kubernetes.io/part-of', 'app.kubernetes.io/managed-by']);
  }
});

test('the archiver runs as the user that OpenShift assigns, and does not get the password of clients', () => {
  const podUser = { runAsUser: 1_000_680_000, fsGroup: 1_000_680_000 };
  const { spec } = specOfKind('Deployment', inputExample(SPEC, { podUser })).template;
  assert.partialDeepStrictEqual(spec, { automountServiceAccountToken: false, securityContext: podUser });
  assert.deepEqual(
    spec.volumes.map(({ secret }: { secret: { secretName: string } }) => secret.secretName),
    ['demo-cluster-secret', 'demo-tls', 'demo-archiver', 'keys', 'house'],
  );
});

test('the archiver may reach the admin ports, and only the operator may reach it if there are no monitors', () => {
  const { selector } = specOfKind('Deployment');
  const [ofOperator, ofArchiver] = specOf(networkPolicy(INPUT)).ingress.slice(-2);
  assert.deepEqual(ofArchiver, { from: [{ podSelector: selector }], ports: ofOperator.ports });
  assert.deepEqual(specOfKind('NetworkPolicy').ingress, [
    { from: ofOperator.from, ports: [{ port: 9479, protocol: 'TCP' }] },
  ]);
});

test('the archiver runs only beside a cluster that runs', () => {
  const counts = [{}, { podCount: 0 }, { voterCount: 0 }].map(
    (more) => specOfKind('Deployment', inputExample(SPEC, more)).replicas,
  );
  assert.deepEqual(counts, [1, 0, 0]);
});

test('a monitor selects the archiver, and all its objects go with spec.backup', () => {
  const ofPods = inputExample({ ...SPEC, monitoring: { monitor: 'PodMonitor' } });
  const objects = [...archiverObjects(INPUT), ...archiverObjects(ofPods)];
  const service = objects.find(({ kind }) => kind === 'Service');
  assert.partialDeepStrictEqual(service?.metadata.labels, specOfKind('ServiceMonitor').selector.matchLabels);
  assert.deepEqual(specOfKind('PodMonitor', ofPods).selector, specOfKind('Deployment').selector);
  const surplus = surplusObjects(inputExample(FULL_SPEC)).map(({ kind, name }) => `${kind}/${name}`);
  for (const { kind, metadata } of objects) assert.ok(surplus.includes(`${kind}/${metadata.name}`), kind);
});

test('a restore runs on the nodes that the pod template allows, without its sidecars', () => {
  const shared = { nodeSelector: { pool: 'databases' }, imagePullSecrets: [{ name: 'mirror' }] };
  const podTemplate = { spec: { ...shared, containers: [{ name: 'proxy', image: 'proxy:1' }] } };
  const spec = specOf(restorePod(inputExample({ ...SPEC, podTemplate }), { source: destination }, 1));
  assert.partialDeepStrictEqual(spec, { ...shared, priorityClassName: SPEC.scheduling.priorityClassName });
  assert.equal(spec.containers.length, 1);
});

test('the archiver and a restore get the proxy, and only the archiver asks for encryption', () => {
  const encryption = { type: 'aws:kms', kmsKeyId: 'alias/backups', bucketKey: true } as const;
  const source = { s3: { ...destination.s3, encryption, proxy: { secretName: 'proxy', noProxy: '.svc' } } };
  const kept = { name: 'TZ', value: 'UTC' };
  const pod = { env: [{ name: 'https_proxy', value: 'http://other' }, kept] };
  const input = inputExample({ pod, backup: { destination: source } });
  const [archiver] = specOfKind('Deployment', input).template.spec.containers;
  const [restore] = specOf(restorePod(input, { source }, 1)).containers;
  const valueFrom = { secretKeyRef: { name: 'proxy', key: 'url' } };
  for (const { env } of [archiver, restore]) {
    assert.deepEqual(env, [
      kept,
      { name: 'HTTPS_PROXY', valueFrom },
      { name: 'HTTP_PROXY', valueFrom },
      { name: 'NO_PROXY', value: '.svc' },
    ]);
  }
  assert.deepEqual(
    [archiver, restore].map(({ args }) => args.filter((option: string) => option.startsWith('--s3-sse'))),
    [['--s3-sse=aws:kms', '--s3-sse-kms-key-id=alias/backups', '--s3-sse-bucket-key'], []],
  );
});

test('the archiver mounts the key and the authority of a container in Azure', () => {
  const azure = { account: 'shop', container: 'backups', prefix: 'demo', endpoint: 'https://blob.test' };
  const secrets = { secretName: 'key', authoritySecretName: 'house' };
  const input = inputExample({ backup: { destination: { azure: { ...azure, ...secrets } } } });
  const { metadata, spec } = specOfKind('Deployment', input).template;
  assert.deepEqual(
    spec.containers[0].args.filter((option: string) => option.includes('azure')),
    [
      '--to=azure://backups/demo',
      '--azure-account=shop',
      '--azure-endpoint=https://blob.test',
      '--azure-credentials-dir=/run/paxoskv/azure-keys',
      '--azure-ca-file=/run/paxoskv/azure-authority/ca.crt',
    ],
  );
  assert.equal(metadata.labels['azure.workload.identity/use'], undefined);
});

test('each pod that accesses an archive in Azure gets the workload identity, and no replica does', () => {
  const archive = { azure: { account: 'shop', container: 'backups', serviceAccountName: 'archive' } };
  const input = inputExample({ backup: { destination: archive }, standby: { source: { archive } } });
  const restore = {
    task: 'a',
    isDryRun: false,
    archive,
    options: {},
    clusterId: undefined,
    lineage: undefined,
  };
  for (const { metadata, spec } of [
    specOfKind('Deployment', input).template,
    restorePod(input, { source: archive }, 1),
    shardRestorePod(input, restore, 1),
    seedPod(input, { archive }, 1),
    specOf(replicatorDeployment(input)).template,
    promotionPod(input, { request: 'a', clusterId: 'c1'.repeat(16), term: '1' }, 1),
  ]) {
    assert.equal(metadata.labels['azure.workload.identity/use'], 'true');
    assert.equal(spec.serviceAccountName, 'archive');
  }
  assert.doesNotMatch(JSON.stringify(statefulSet(input)), /azure/);
});

const retentionOf = (backup: object): string[] => {
  const input = inputExample({ image: 'paxoskv/node:0.6.0', backup: { destination, ...backup } });
  const { args } = specOfKind('Deployment', input).template.spec.containers[0];
  return (args as string[]).filter((option) => option.startsWith('--keep'));
};

test('the archiver is told to keep seven days unless the spec says otherwise, whatever its image defaults to', () => {
  assert.deepEqual(retentionOf({}), ['--keep=7', '--keep-days=7']);
  assert.deepEqual(retentionOf({ keep: 2 }), ['--keep=2', '--keep-days=7']);
  assert.deepEqual(retentionOf({ keep: 2, keepDays: 0 }), ['--keep=2', '--keep-days=0']);
});
