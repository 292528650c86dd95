/** The cluster's chart as a dependency of an application's chart. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ApplicationChart, BOUND_ENVIRONMENT } from '../testing/application-chart.ts';
import { helm, type HelmAnswer, helmMissing, type Manifest, objectsIn, rendered } from '../testing/helm.ts';

const LONG_NAME = 'review-checkout-payment-retry-service-pr';
const GLOBAL = { imageRegistry: 'mirror.example:5000/hub/', imagePullSecrets: ['first', { name: 'second' }] };
const IMAGE = 'paxoskv/node:1.2.3';

function clusterIn(objects: readonly Manifest[]): Manifest {
  const cluster = objects.find(({ kind }) => kind === 'PaxosCluster');
  assert.ok(cluster);
  return cluster;
}

describe("the cluster's chart as a dependency", { skip: helmMissing() ?? false }, () => {
  let parent = '';
  let chart: ApplicationChart;
  before(() => {
    parent = mkdtempSync(path.join(tmpdir(), 'paxoskv-chart-'));
    chart = new ApplicationChart(parent);
    chart.addDependency();
    const application = `kind: Application\nmetadata: { name: shop }\n${BOUND_ENVIRONMENT}`;
    chart.write('templates/application.yaml', `{{- if .Values.kv.enabled }}\n${application}{{- end }}\n`);
    const { accepted, stderr } = helm(['dependency', 'update', '--skip-refresh', chart.folder]);
    assert.ok(accepted, stderr);
  });
  after(() => rmSync(parent, { recursive: true }));

  const template = (values: object, release = 'shop'): HelmAnswer =>
    helm(['template', release, chart.folder, '--values=-'], JSON.stringify(values));
  const objectsOf = (values: object, release?: string): Manifest[] => {
    const { accepted, stdout, stderr } = template(values, release);
    assert.ok(accepted, stderr);
    return objectsIn(stdout);
  };
  const nameOf = (release: string, kv: object = {}): string =>
    clusterIn(objectsOf({ kv }, release)).metadata.name;
  /** Returns the image and the pull secrets, which the cluster and the pod of `helm test` must share. */
  const imageOf = (values: object): unknown[] => {
    const objects = objectsOf(values);
    const cluster = clusterIn(objects)['spec'] as { image: string; imagePullSecrets?: object[] };
    const pod = objects.find(({ kind }) => kind === 'Pod')?.['spec'] as {
      containers: [{ image: string }];
      imagePullSecrets?: object[];
    };
    assert.deepEqual(
      [pod.containers[0].image, pod.imagePullSecrets],
      [cluster.image, cluster.imagePullSecrets],
    );
    return [cluster.image, cluster.imagePullSecrets];
  };

  it('creates the same spec as on its own, under a name that the application can look up', () => {
    const objects = objectsOf({});
    assert.equal(clusterIn(objects).metadata.name, 'shop-kv');
    assert.deepEqual(clusterIn(objects)['spec'], clusterIn(rendered('paxoskv-cluster', {}))['spec']);
    assert.doesNotMatch(JSON.stringify(clusterIn(objects)['spec']), /nameSuffix|useGlobal|"global"/);
    assert.deepEqual(objects.find(({ kind }) => kind === 'Application')?.['env'], [
      { name: 'REDIS_URL', valueFrom: { secretKeyRef: { name: 'shop-kv-service-binding', key: 'uri' } } },
    ]);
  });

  it('creates nothing if it is disabled, with or without a parent', () => {
    assert.deepEqual(objectsOf({ kv: { enabled: false } }), []);
    assert.deepEqual(rendered('paxoskv-cluster', { enabled: false }), []);
  });

  it('keeps the cluster of an upgrade that reuses values without the new ones', () => {
    const absent = { enabled: null, nameSuffix: null, useGlobalImageSettings: null };
    assert.deepEqual(rendered('paxoskv-cluster', absent), rendered('paxoskv-cluster'));
  });

  it('appends the suffix to a given name, and leaves a result of 36 characters as it is', () => {
    assert.equal(nameOf('shop', { name: 'orders' }), 'orders-kv');
    assert.equal(nameOf('a'.repeat(33)), `${'a'.repeat(33)}-kv`);
  });

  it('shortens longer names with a hash of the whole name', () => {
    // These are the first digits of `printf %s RELEASE | sha256sum`.
    assert.equal(nameOf(`${LONG_NAME}-101`), 'review-checkout-payment-8083c1a8-kv');
    assert.equal(nameOf(`${LONG_NAME}-102`), 'review-checkout-payment-09ad29bc-kv');
    assert.match(nameOf('a'.repeat(34)), /^a{24}-[0-9a-f]{8}-kv$/);
  });

  it('only cuts off a long name without a suffix, as earlier releases did', () => {
    assert.equal(nameOf(`${LONG_NAME}-101`, { nameSuffix: '' }), LONG_NAME);
  });

  it('uses the global registry and pull secrets, in both of their forms', () => {
    const kv = { image: IMAGE, imagePullSecrets: [{ name: 'own' }, { name: 'second' }] };
    assert.deepEqual(imageOf({ global: GLOBAL, kv }), [
      'mirror.example:5000/hub/paxoskv/node:1.2.3',
      [{ name: 'own' }, { name: 'second' }, { name: 'first' }],
    ]);
  });

  it('replaces the registry that an image already has', () => {
    for (const [image, expected] of [
      ['ghcr.io/owner/node:1', 'mirror/owner/node:1'],
      ['localhost/node:1', 'mirror/node:1'],
      ['registry:5000/node:1', 'mirror/node:1'],
      ['node:1.2.3', 'mirror/node:1.2.3'],
    ]) {
      assert.deepEqual(imageOf({ global: { imageRegistry: 'mirror' }, kv: { image } }), [
        expected,
        undefined,
      ]);
    }
  });

  it('takes a pinned image of the gateways from the global registry, too', () => {
    const kv = { gateway: { bind: true, image: 'ghcr.io/owner/node:1' } };
    const { spec } = clusterIn(objectsOf({ global: { imageRegistry: 'mirror' }, kv }));
    const { bind, image } = (spec as { gateway: Record<string, unknown> }).gateway;
    assert.deepEqual([bind, image], [true, 'mirror/owner/node:1']);
  });

  it('takes the StorageClass from the global settings, unless it has its own', () => {
    const both = { storageClass: 'first', defaultStorageClass: 'second' };
    for (const [values, expected] of [
      [{ global: both }, 'first'],
      [{ global: { ...both, storageClass: '' } }, 'second'],
      [{ global: { ...both, storageClass: '-' } }, undefined],
      [{ global: both, kv: { storage: { storageClassName: 'own' } } }, 'own'],
      [{ global: both, kv: { useGlobalStorageClass: false } }, undefined],
    ] as const) {
      const { storage } = clusterIn(objectsOf(values))['spec'] as { storage: Record<string, unknown> };
      assert.equal(storage['storageClassName'], expected, JSON.stringify(values));
    }
  });

  it('ignores global settings that are empty or have not been requested', () => {
    const empty = { imageRegistry: '', imagePullSecrets: [] };
    assert.deepEqual(imageOf({ global: empty, kv: { image: IMAGE } }), [IMAGE, undefined]);
    const kv = { image: IMAGE, useGlobalImageSettings: false };
    assert.deepEqual(imageOf({ global: GLOBAL, kv }), [IMAGE, undefined]);
    const alone = clusterIn(rendered('paxoskv-cluster', { global: GLOBAL }));
    assert.deepEqual(alone, clusterIn(rendered('paxoskv-cluster')));
  });

  it('names the value that is invalid', () => {
    for (const [values, message] of [
      [{ kv: { nameSuffix: 'Redis' } }, /nameSuffix.*match/],
      [
        { global: { imageRegistry: 'https://a.example' } },
        /imageRegistry is "https:\/\/a.example", but must/,
      ],
      [{ global: { imagePullSecrets: 'one' } }, /imagePullSecrets is "one", but must be a list/],
      [
        { global: { imagePullSecrets: [{ secret: 'a' }] } },
        /imagePullSecrets is \[{"secret":"a"}\], but must/,
      ],
    ] as const) {
      assert.match(template(values).stderr, message);
    }
  });
});
