import assert from 'node:assert/strict';
import { test } from 'node:test';
import { desiredObjects } from './desired-objects.ts';
import { restorePod } from './restore-pod.ts';
import { inputExample, specOf } from './testing/input-example.ts';

interface IngressRule {
  readonly from?: readonly object[];
  readonly ports?: readonly { readonly port: number }[];
}

const ARCHIVE = { volume: { claimName: 'archive' } };
const SPEC = {
  gateway: {},
  backup: { destination: ARCHIVE },
  networkPolicy: { clients: [{ podSelector: { matchLabels: { app: 'shop' } } }] },
};

function policiesOf(spec: object): IngressRule[][] {
  const policies = desiredObjects(inputExample({ ...SPEC, ...spec })).filter(
    ({ kind }) => kind === 'NetworkPolicy',
  );
  assert.deepEqual(
    policies.map(({ metadata }) => metadata.name),
    ['demo', 'demo-archiver', 'demo-gateway'],
  );
  return policies.map((policy) => specOf(policy).ingress);
}

function sourcesOf(rules: readonly IngressRule[], wanted: number): unknown[] {
  return rules.filter(({ ports }) => ports?.some(({ port }) => port === wanted)).map(({ from }) => from);
}

/** The pods of the replicas, the archiver, the gateways and a restore. */
function podsOf(spec: object): { metadata: { annotations: Readonly<Record<string, string>> } }[] {
  const input = inputExample({ ...SPEC, ...spec });
  const workloads = desiredObjects(input).filter(({ apiVersion }) => apiVersion === 'apps/v1');
  assert.equal(workloads.length, 3);
  return [
    ...workloads.map((workload) => specOf(workload).template),
    restorePod(input, { source: ARCHIVE }, 1),
  ];
}

test('no tunnel is admitted unless the mesh needs one', () => {
  assert.doesNotMatch(JSON.stringify(policiesOf({})), /4143|15008|169\.254/);
  assert.deepEqual(policiesOf({ mesh: 'IstioSidecar' }), policiesOf({}));
});

for (const [mesh, tunnel, other] of [
  ['Linkerd', 4143, 15_008],
  ['IstioAmbient', 15_008, 4143],
] as const) {
  test(`with ${mesh}, every policy opens port ${tunnel} to the sources that it admits without a mesh`, () => {
    const plain = policiesOf({});
    for (const [index, rules] of policiesOf({ mesh }).entries()) {
      const before = plain[index] ?? [];
      assert.deepEqual(
        sourcesOf(rules, tunnel),
        before.map(({ from }) => from),
      );
      assert.deepEqual(sourcesOf(rules, other), []);
      for (const port of [6379, 7379, 9379, 9479])
        assert.deepEqual(sourcesOf(rules, port), sourcesOf(before, port));
    }
  });
}

test('every policy admits the probes of ambient mode, and only in that mode', () => {
  const cidrs = ['169.254.7.127/32', 'fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128'];
  for (const rules of policiesOf({ mesh: 'IstioAmbient' })) {
    assert.deepEqual(
      rules.filter(({ ports }) => ports === undefined),
      [{ from: cidrs.map((cidr) => ({ ipBlock: { cidr } })) }],
    );
  }
  assert.doesNotMatch(JSON.stringify(policiesOf({ mesh: 'Linkerd' })), /ipBlock/);
});

for (const [mesh, annotation] of [
  ['Linkerd', 'config.alpha.linkerd.io/proxy-enable-native-sidecar'],
  ['IstioSidecar', 'sidecar.istio.io/nativeSidecar'],
] as const) {
  test(`with ${mesh}, every pod requests a native sidecar unless the user has set the annotation`, () => {
    for (const { metadata } of podsOf({ mesh })) assert.equal(metadata.annotations[annotation], 'true');
    const inheritedMetadata = { annotations: { [annotation]: 'false' } };
    for (const { metadata } of podsOf({ mesh, inheritedMetadata }))
      assert.equal(metadata.annotations[annotation], 'false');
  });
}

test('the pods mention no mesh by default', () => {
  assert.doesNotMatch(JSON.stringify(podsOf({})), /istio|linkerd/);
});
