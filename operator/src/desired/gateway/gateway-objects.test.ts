import assert from 'node:assert/strict';
import { test } from 'node:test';
import { desiredObjects, surplusObjects } from '../desired-objects.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import type { OwnedObject } from '../owned-object.ts';
import { FULL_SPEC, inputExample, specOf } from '../testing/input-example.ts';

type Labels = Readonly<Record<string, string>>;

const SPEC = { ...FULL_SPEC, readService: {}, gateway: { clientCertificateSecretName: 'mine' } };
const INPUT = inputExample(SPEC);
const RUNNING = { gateways: { exist: true, havePolicy: true } };
const REDIS = [{ port: 6379, protocol: 'TCP' }];

function find(kind: string, name = 'demo-gateway', input = INPUT): OwnedObject | undefined {
  return desiredObjects(input).find((each) => each.kind === kind && each.metadata.name === name);
}

/** The objects whose selector matches these labels. */
function selecting(labels: Labels | undefined): string[] {
  return desiredObjects(INPUT).flatMap((object) => {
    const { selector, podSelector = selector } = specOf(object) ?? {};
    if (podSelector === undefined) return [];
    const wanted = Object.entries((podSelector.matchLabels ?? podSelector) as Labels);
    return wanted.every(([key, value]) => labels?.[key] === value)
      ? [`${object.kind} ${object.metadata.name}`]
      : [];
  });
}

test('the gateways stop with the replicas, unless only shard 0 is being restored', () => {
  for (const isRestoringShard of [false, true]) {
    const input = { ...INPUT, podCount: 0, isRestoringShard };
    assert.equal(find('DaemonSet', 'demo-gateway', input) !== undefined, isRestoringShard);
    assert.equal(
      surplusObjects(input).some(({ kind }) => kind === 'DaemonSet'),
      !isRestoringShard,
    );
  }
});

function preferences(gateway: object): unknown[] {
  const [{ env }] = specOf(find('DaemonSet', 'demo-gateway', inputExample({ gateway }))).template.spec
    .containers;
  return (env as readonly Labels[]).flatMap(({ name, value }) => (name === 'PAXOSKV_PREFER' ? [value] : []));
}

test('gateways get a preference only if the spec has one, and as a variable that older releases ignore', () => {
  assert.deepEqual([preferences({}), preferences({ prefer: 'Leader' })], [[], ['leader']]);
});

test('no selector confuses gateways and replicas', () => {
  const labels = specOf(find('DaemonSet')).template.metadata.labels as Labels;
  const own = ['NetworkPolicy', 'Service', 'DaemonSet', 'ServiceMonitor'].map(
    (kind) => `${kind} demo-gateway`,
  );
  assert.deepEqual(selecting(labels), own);
  assert.deepEqual(selecting(find('Service')?.metadata.labels), own);
  assert.ok(!('paxoskv.dev/cluster' in labels) && !('app.kubernetes.io/instance' in labels));
  const ofReplicas = specOf(find('StatefulSet', 'demo')).template.metadata.labels as Labels;
  assert.doesNotMatch(selecting(ofReplicas).join(), /gateway/);
});

test('neither adding gateways nor scaling the replicas restarts the other', () => {
  assert.deepEqual(find('StatefulSet', 'demo'), find('StatefulSet', 'demo', inputExample(FULL_SPEC)));
  assert.deepEqual(find('DaemonSet'), find('DaemonSet', undefined, inputExample({ ...SPEC, replicas: 3 })));
});

test('applications use the gateway of their node, which is replaced without a gap', () => {
  assert.equal(specOf(find('Service')).internalTrafficPolicy, 'Local');
  assert.equal(specOf(find('DaemonSet')).updateStrategy.rollingUpdate.maxUnavailable, 0);
});

test('a gateway outlasts the applications of its node, unless it serves external clients', () => {
  for (const [gateway, seconds] of [
    [{}, 120],
    [{ lingerSeconds: 0 }, 0],
    [{ externalService: {} }, 0],
    [{ externalService: {}, lingerSeconds: 20 }, 20],
  ] as const) {
    const { metadata, spec } = specOf(find('DaemonSet', undefined, inputExample({ gateway }))).template;
    const eviction = metadata.annotations['cluster-autoscaler.kubernetes.io/enable-ds-eviction'];
    assert.equal(eviction, seconds > 0 ? 'false' : undefined);
    assert.equal(JSON.stringify(spec.tolerations).includes('"karpenter.sh/disrupted"'), seconds > 0);
    assert.equal(spec.terminationGracePeriodSeconds, seconds + 50);
    assert.doesNotMatch(spec.containers[0].args.join(), /linger|successor/, 'a change restarts them');
  }
});

test('gateways mount no Secret with a key of the replicas, and check client certificates', () => {
  const pod = JSON.stringify(specOf(find('DaemonSet')).template);
  assert.deepEqual(pod.match(/(?<="secretName":")[^"]+/g), [
    'demo-gateway-tls',
    'demo-gateway-ca',
    'clients',
    'mine',
  ]);
  assert.match(pod, /--tls-client-ca-file=/);
  assert.doesNotMatch(pod, /plaintext/);
  assert.doesNotMatch(JSON.stringify(find('Certificate', 'demo-gateway-tls')), /client auth|peers|localhost/);
});

test('only the allowed clients reach the gateways, which reach only the Redis port of the replicas', () => {
  assert.deepEqual(specOf(find('NetworkPolicy')).ingress[0], {
    from: [{ namespaceSelector: {} }],
    ports: REDIS,
  });
  const closed = inputExample({ gateway: {}, networkPolicy: { clients: [] } }, RUNNING);
  assert.doesNotMatch(JSON.stringify(find('NetworkPolicy', undefined, closed)), /6379/);
  const matchLabels = { 'paxoskv.dev/gateway-of': 'demo', 'app.kubernetes.io/component': 'gateway' };
  assert.deepEqual(specOf(find('NetworkPolicy', 'demo', closed)).ingress.at(-1), {
    from: [{ podSelector: { matchLabels } }],
    ports: REDIS,
  });
});

test('the policies stay until removed gateways have stopped', () => {
  const stopping = inputExample({}, RUNNING);
  const surplus = surplusObjects(stopping).filter(({ name }) => name.includes('gateway'));
  assert.deepEqual(
    surplus.map(({ kind }) => kind),
    ['DaemonSet'],
  );
  assert.match(JSON.stringify(find('NetworkPolicy', 'demo', stopping)), /gateway-of/);
});

function offered(gateways: NonNullable<DesiredStateInput['gateways']>): string {
  const spec = { gateway: {}, tls: { managed: true, allowPlaintext: true } };
  const input = inputExample(spec, { gateways, binding: { password: undefined } });
  const data = find('Secret', 'demo-gateway-binding', input)?.['data'] as Labels;
  return ['uri', 'tls-uri'].map((key) => atob(data[key] ?? '').split(':')[0]).join();
}

test('the binding offers a protocol only when all gateways accept it', () => {
  assert.equal(offered({ exist: true }), 'redis,rediss');
  assert.equal(offered({ exist: true, outdated: { acceptsTls: false, acceptsPlaintext: true } }), 'redis,');
  assert.equal(
    offered({ exist: true, outdated: { acceptsTls: true, acceptsPlaintext: false } }),
    'rediss,rediss',
  );
});

test('the binding has the external address of the gateways, if the spec tells it', () => {
  const host = 'kv.example.com';
  for (const [externalService, expected] of [
    [{ host }, 'redis://kv.example.com:6379'],
    [{ host, type: 'NodePort', nodePorts: { redis: 30_379 } }, 'redis://kv.example.com:30379'],
    [{ host, type: 'NodePort' }, ''],
  ] as const) {
    const input = { ...inputExample({ gateway: { externalService } }), binding: { password: undefined } };
    const data = find('Secret', 'demo-service-binding', input)?.['data'] as Labels;
    assert.equal(atob(data['external-uri'] ?? ''), expected);
  }
});
