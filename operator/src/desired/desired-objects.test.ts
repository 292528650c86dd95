import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ACCEPTED_SPECS } from '../resource/testing/accepted-specs.ts';
import { desiredObjects, surplusObjects } from './desired-objects.ts';
import { FULL_SPEC, inputExample } from './testing/input-example.ts';

const reference = ({ kind, metadata }: { kind: string; metadata: { name: string } }): string =>
  `${kind} ${metadata.name}`;

test('desiredObjects() lists what pods need before the pods', () => {
  assert.deepEqual(desiredObjects(inputExample()).map(reference), [
    'ServiceAccount demo',
    'Secret demo-cluster-secret',
    'Secret demo-auth',
    'ConfigMap demo-orders',
    'NetworkPolicy demo',
    'Service demo-peers',
    'Service demo',
    'Service demo-leader',
    'PodDisruptionBudget demo',
    'StatefulSet demo',
  ]);
  assert.deepEqual(desiredObjects(inputExample(FULL_SPEC)).map(reference).slice(3), [
    'Certificate demo-tls',
    'ConfigMap demo-orders',
    'NetworkPolicy demo',
    'Service demo-peers',
    'Service demo',
    'Service demo-leader',
    'PodDisruptionBudget demo',
    'StatefulSet demo',
    'ServiceMonitor demo',
  ]);
});

test('every object is labelled and owned by its cluster, but Secrets only if the volumes are deleted with it', () => {
  for (const { spec } of ACCEPTED_SPECS) {
    const input = inputExample(spec);
    for (const { kind, metadata } of desiredObjects(input)) {
      assert.equal(metadata.namespace, 'shop', kind);
      assert.equal(metadata.labels['paxoskv.dev/cluster'], 'demo', kind);
      // No object gets stuck in Terminating when the operator is gone.
      assert.ok(!('finalizers' in metadata), kind);
      assert.equal(metadata.labels['app.kubernetes.io/managed-by'], 'paxoskv-operator', kind);
      const guardsData = kind === 'Secret' && metadata.name !== 'demo-archiver';
      if (guardsData && input.spec.storage.retentionPolicy.whenDeleted === 'Retain') {
        assert.ok(!('ownerReferences' in metadata));
        continue;
      }
      assert.deepEqual(metadata.ownerReferences, [
        {
          apiVersion: 'paxoskv.dev/v1alpha1',
          kind: 'PaxosCluster',
          name: 'demo',
          uid: 'u-1',
          controller: true,
          blockOwnerDeletion: false,
        },
      ]);
    }
  }
});

test('the same input gives the same objects, which survive JSON', () => {
  for (const { spec } of ACCEPTED_SPECS) {
    const objects = desiredObjects(inputExample(spec));
    assert.deepEqual(JSON.parse(JSON.stringify(objects)), objects);
    assert.deepEqual(desiredObjects(inputExample(spec)), objects);
  }
});

const keysOf = (name: string): string[] => {
  const secret = desiredObjects(inputExample()).find(({ metadata }) => metadata.name === name);
  return Object.keys(secret?.['data'] ?? {});
};

test('desiredObjects() omits the generated values of Secrets', () => {
  assert.deepEqual(keysOf('demo-cluster-secret'), []);
  assert.deepEqual(keysOf('demo-auth'), ['type', 'provider', 'host', 'port', 'username', 'uri', 'url']);
});

/** Without the objects of the archiver, the gateways, a standby and shards, which have their own tests. */
function surplusOf(...given: Parameters<typeof inputExample>): string[] {
  return surplusObjects(inputExample(...given))
    .filter(({ name }) => !/^demo-(?:archiver|gateway|replicat|shards)/.test(name))
    .map(({ kind, name }) => `${kind} ${name}`);
}

test('surplusObjects() names objects of an earlier spec', () => {
  assert.deepEqual(surplusOf(), [
    'Secret demo-passwords',
    'Service demo-read',
    'Certificate demo-tls',
    'ServiceMonitor demo',
    'PodMonitor demo',
  ]);
  assert.deepEqual(surplusOf(FULL_SPEC), ['Secret demo-passwords', 'Service demo-read', 'PodMonitor demo']);
  const bare = {
    networkPolicy: { enabled: false },
    podDisruptionBudget: { enabled: false },
    auth: { secretName: 'mine' },
  };
  const none = { serviceMonitor: false, podMonitor: false, certificate: false };
  assert.deepEqual(surplusOf(bare, { served: none }), [
    'Secret demo-auth',
    'Secret demo-passwords',
    'Service demo-read',
    'NetworkPolicy demo',
    'PodDisruptionBudget demo',
  ]);
});

const isSurplus = (spec: object): boolean => surplusOf(spec).includes('Secret demo-auth');

test('surplusObjects() names no Secret that the spec names', () => {
  assert.ok(isSurplus({ auth: { secretName: 'mine' } }));
  assert.ok(!isSurplus({ auth: { secretName: 'demo-auth' } }));
  assert.ok(
    !isSurplus({
      auth: { secretName: 'mine' },
      tls: { secretName: 'own', clientAuthoritySecretName: 'demo-auth' },
    }),
  );
});
