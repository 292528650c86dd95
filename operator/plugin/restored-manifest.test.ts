import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Origin, restoredManifest, type RestoreRequest } from './restored-manifest.ts';

const source = { volume: { claimName: 'archive' } };
const clusterId = 'a'.repeat(32);

function specOf(changes: Partial<RestoreRequest>, more: object = {}): Record<string, unknown> {
  const origin = {
    metadata: { name: 'demo' },
    spec: {
      replicas: 5,
      hibernated: true,
      service: { type: 'LoadBalancer' },
      backup: { destination: source },
      ...more,
    },
    status: { clusterId, backup: { restorableFrom: '2026-02-01T00:00:00Z' } },
  } as Origin;
  const request = { name: 'copy', origin, fromFile: false, ...changes } as RestoreRequest;
  return (restoredManifest(request, Date.parse('2026-04-01')) as { spec: Record<string, unknown> }).spec;
}

test('the new cluster reads the archive of the old one, and shares neither it nor its addresses', () => {
  const time = '2026-03-01T00:30:00+02:00';
  assert.deepEqual(specOf({ time }), { replicas: 5, bootstrap: { recovery: { source, clusterId, time } } });
  assert.deepEqual(specOf({ fromFile: true }), { replicas: 5 });
  assert.throws(() => specOf({}, { backup: undefined }), /has no archive/);
});

test('a time must exist, have a zone, and lie in the archive', () => {
  for (const time of ['yesterday', '2026-03-01T10:00:00', '2026-02-30T10:00:00Z', '2026-03-01T25:00:00Z'])
    assert.throws(() => specOf({ time }), /must be a timestamp with a time zone/, time);
  assert.throws(() => specOf({ time: '2026-05-01T00:00:00Z' }), /in the past/);
  assert.throws(() => specOf({ time: '2026-01-01T00:00:00Z' }), /where the archive begins/);
});

test('a cluster with another name needs another certificate', () => {
  const tls = { secretName: 'old', clientAuthoritySecretName: 'clients' };
  assert.throws(() => specOf({}, { tls }), /is for the pods of demo/);
  assert.deepEqual(specOf({ tlsSecret: 'new' }, { tls })['tls'], { ...tls, secretName: 'new' });
  assert.deepEqual(specOf({ name: 'demo' }, { tls })['tls'], tls);
});

test('the bindings of the new cluster lead to its own gateways, and replace none of the original', () => {
  const gateway = { bind: true, externalService: { type: 'LoadBalancer' } };
  const users = [{ name: 'shop', rules: '+@read', binding: { annotations: { 'copy-to': 'shop' } } }];
  const spec = specOf({}, { gateway, users });
  assert.deepEqual(spec['gateway'], { bind: true });
  assert.deepEqual(spec['users'], [{ name: 'shop', rules: '+@read' }]);
});

test('the new cluster does without gateways if the original does, and never gets their certificate', () => {
  assert.deepEqual(specOf({}, { gateway: { enabled: false } })['gateway'], { enabled: false });
  assert.equal(specOf({}, { gateway: { tlsSecretName: 'for-demo' } })['gateway'], undefined);
});

test('the new cluster gets the size to which the volumes of the original have grown', () => {
  const storage = { size: '10Gi', maxSize: '1Ti' };
  const status = { storage: { size: '80Gi', specSize: '10Gi' } };
  const origin = { metadata: { name: 'demo' }, spec: { storage }, status } as Origin;
  assert.deepEqual(specOf({ origin, fromFile: true })['storage'], { size: '80Gi', maxSize: '1Ti' });
});
