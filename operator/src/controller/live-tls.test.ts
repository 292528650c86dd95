/** The objects of a cluster in each phase of TLS, on a fake API server. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { suite, test } from 'node:test';
import { Authority, withoutOpenssl } from '../../../node/lib/tls/testing/certificates.ts';
import { FakeApiServer } from '../../testing/fake-api-server.ts';
import { desiredObjects } from '../desired/desired-objects.ts';
import { podTemplate } from '../desired/pod-template.ts';
import { inputExample } from '../desired/testing/input-example.ts';
import { trustedSecretName } from '../desired/tls-settings.ts';
import { DAEMON_SET, SECRET } from '../kube/builtin-kinds.ts';
import { KubeApi } from '../kube/kube-api.ts';
import { parsePaxosCluster, type PaxosCluster } from '../resource/paxos-cluster.ts';
import type { LooseObject } from './cluster-objects.ts';
import { authorityFor } from './live-tls.ts';
import { dataOf, type SecretData } from './secret-data.ts';
import { SharedSecrets } from './shared-secrets.ts';
import { NO_REPLICAS } from './testing/no-replicas.ts';
import { CurrentObjects } from './testing/current-objects.ts';

const namespace = 'shop';
const BOTH = { managed: true, allowPlaintext: true };
const ONLY = { managed: true };
const BACKUP = { destination: { volume: { claimName: 'archive' } } };
const MONITORING = { monitor: 'PodMonitor' };

type Tls = object | undefined;

interface Situation {
  readonly wanted: Tls;
  readonly template: Tls;
  readonly pods: readonly Tls[];
  readonly gateway?: object;
  readonly status?: object;
  readonly annotations?: object;
}

function clusterOf({ wanted, gateway, status, annotations }: Situation): PaxosCluster {
  const parsed = parsePaxosCluster({
    metadata: { name: 'demo', namespace, uid: 'u-1', resourceVersion: '1', annotations },
    spec: { tls: wanted, gateway, backup: BACKUP, monitoring: MONITORING },
    status: {
      clusterId: 'c'.repeat(32),
      members: [{ id: 'a'.repeat(12), role: 'Leader', ready: true, version: '0.7.0' }],
      ...status,
    },
  });
  return parsed.kind === 'parsed' ? parsed.cluster : assert.fail(JSON.stringify(parsed.faults));
}

const days = (time = ''): number => Math.round((Date.parse(time) - Date.now()) / 86_400_000);
const podOf = (tls: Tls): LooseObject => podTemplate(inputExample({ tls })) as object as LooseObject;

class Operator {
  readonly server: FakeApiServer;
  readonly reasons: string[] = [];
  readonly #secrets: SharedSecrets;

  constructor(server = new FakeApiServer(), clusterDomain?: string) {
    this.server = server;
    const api = new KubeApi({ transport: server.transport(), fieldManager: 'paxoskv-operator' });
    this.#secrets = new SharedSecrets(
      { api, cached: new CurrentObjects(server), replicas: NO_REPLICAS },
      (_, { reason }) => {
        this.reasons.push(reason);
      },
      clusterDomain,
    );
    if (this.secret('demo-auth') !== undefined) return;
    this.create('demo-auth', { password: 'sesame' });
    this.create('demo-cluster-secret', { secret: 'shared' });
  }

  async observe(situation: Situation) {
    const { template, pods } = situation;
    const statefulSet = { metadata: {}, spec: { replicas: pods.length, template: podOf(template) } };
    const cluster = clusterOf(situation);
    const workload = { statefulSet: statefulSet as unknown as LooseObject, pods: pods.map(podOf) };
    const credentials = await this.#secrets.credentialsOf(cluster, workload);
    const objects = desiredObjects({ ...inputExample(), spec: cluster.spec, ...credentials });
    const find = (kind: string, name: string): LooseObject =>
      objects.find((each) => each.kind === kind && each.metadata.name === name) as unknown as LooseObject;
    return { ...credentials, find, cluster };
  }

  secret(name: string): SecretData | undefined {
    return dataOf(this.server.find(SECRET, { namespace, name }));
  }

  create(name: string, values: SecretData): void {
    const data = Object.fromEntries(Object.entries(values).map(([key, value]) => [key, btoa(value)]));
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { namespace, name }, data };
    this.server.create(SECRET, secret);
  }
}

function withBinding(): Operator {
  const operator = new Operator();
  operator.create('demo-service-binding', { password: 'earlier', 'ca.crt': 'PEM' });
  return operator;
}

test('an operator without managed certificates does not load the library that issues them', async () => {
  await new Operator().observe({ wanted: { secretName: 'mine' }, template: undefined, pods: [] });
  // The library needs this polyfill, which is loaded together with it.
  assert.equal('getMetadata' in Reflect, false);
});

suite('turning TLS on and off', () => {
  const phases: readonly (readonly [string, Situation, 'off' | 'both' | 'only', boolean])[] = [
    ['TLS is added', { wanted: BOTH, template: undefined, pods: [undefined, undefined] }, 'both', false],
    [
      'plaintext is refused too early',
      { wanted: ONLY, template: BOTH, pods: [undefined, BOTH] },
      'both',
      false,
    ],
    ['all pods accept both', { wanted: BOTH, template: BOTH, pods: [BOTH, BOTH] }, 'both', true],
    ['plaintext is refused', { wanted: ONLY, template: BOTH, pods: [BOTH, BOTH] }, 'only', true],
    ['TLS is removed too early', { wanted: undefined, template: ONLY, pods: [ONLY, BOTH] }, 'both', true],
    ['TLS is removed', { wanted: undefined, template: BOTH, pods: [BOTH, BOTH] }, 'off', false],
    ['a hibernated cluster gets TLS', { wanted: ONLY, template: undefined, pods: [] }, 'only', true],
  ];
  for (const [what, situation, mode, isSecure] of phases)
    test(`when ${what}, the template is "${mode}" and clients use ${isSecure ? 'TLS' : 'plaintext'}`, async () => {
      const { find, tls, cluster } = await withBinding().observe(situation);
      const text = (kind: string, name = 'demo'): string => JSON.stringify(find(kind, name));
      const template = text('StatefulSet');
      assert.equal(template.includes('--tls-cert-file'), mode !== 'off');
      assert.equal(template.includes('"scheme":"HTTPS"'), mode !== 'off');
      assert.equal(template.includes('--tls-allow-plaintext'), mode === 'both');
      assert.equal(template.includes('PAXOSCTL_TLS_ALLOW_PLAINTEXT'), mode === 'both');
      assert.ok(!template.includes('demo-tls-ca'));
      const binding = dataOf(find('Secret', 'demo-service-binding'));
      const users = {
        binding: binding?.['tls-uri'] === 'rediss://default:sesame@demo.shop.svc:6379',
        monitor: text('PodMonitor').includes('"scheme":"https"'),
        archiver: text('Deployment', 'demo-archiver').includes('--tls-ca-file'),
        operator: situation.pods.every((pod) => authorityFor(podOf(pod), tls) !== undefined),
        plugin:
          trustedSecretName({ ...cluster, status: tls.status ? { tls: tls.status } : {} }) !== undefined,
      };
      for (const [user, usesTls] of Object.entries(users)) assert.equal(usesTls, isSecure, user);
    });

  const uris: readonly (readonly [string, Situation, 'redis' | 'rediss'])[] = [
    ['a pod lacks TLS', { wanted: ONLY, template: BOTH, pods: [undefined, BOTH] }, 'redis'],
    ['plaintext is allowed', { wanted: BOTH, template: BOTH, pods: [BOTH, BOTH] }, 'redis'],
    ['plaintext is about to be refused', { wanted: ONLY, template: BOTH, pods: [BOTH, BOTH] }, 'rediss'],
    ['plaintext is refused', { wanted: ONLY, template: ONLY, pods: [ONLY, ONLY] }, 'rediss'],
    ['a pod still refuses plaintext', { wanted: BOTH, template: BOTH, pods: [ONLY, BOTH] }, 'rediss'],
    ['TLS is removed too early', { wanted: undefined, template: BOTH, pods: [ONLY, BOTH] }, 'rediss'],
  ];
  for (const [what, situation, scheme] of uris)
    test(`when ${what}, uri begins with ${scheme}://`, async () => {
      const { find } = await withBinding().observe(situation);
      const [binding, auth] = ['demo-service-binding', 'demo-auth'].map((name) =>
        dataOf(find('Secret', name)),
      );
      for (const uri of [binding?.['uri'], binding?.['write-uri'], auth?.['uri']])
        assert.equal(uri?.split(':')[0], scheme);
      assert.equal(binding?.['url']?.split(':')[0], scheme);
      assert.equal(auth?.['tls-uri'], binding['tls-uri']);
    });

  test('keeps both protocols until every gateway can use the remaining one', async () => {
    for (const [wanted, ofGateways, updated, isHeld] of [
      [ONLY, undefined, 3, true],
      [ONLY, BOTH, 2, true],
      [ONLY, BOTH, 3, false],
      [undefined, ONLY, 3, true],
      [undefined, undefined, 3, false],
    ] as const) {
      const operator = withBinding();
      const daemonSet = desiredObjects(inputExample({ tls: ofGateways, gateway: {} })).find(
        ({ kind }) => kind === 'DaemonSet',
      );
      assert.ok(daemonSet);
      const status = { observedGeneration: 1, desiredNumberScheduled: 3, updatedNumberScheduled: updated };
      operator.server.create(DAEMON_SET, { ...daemonSet, status });
      const { tls } = await operator.observe({ wanted, gateway: {}, template: BOTH, pods: [BOTH] });
      assert.equal(
        tls.pods?.allowPlaintext === true,
        isHeld,
        JSON.stringify({ wanted, ofGateways, updated }),
      );
      assert.equal(tls.obstacle !== undefined, isHeld);
    }
  });

  test('ignores a volume named tls that a webhook has injected', async () => {
    const pod = podOf(undefined);
    (pod['spec'] as { volumes: object[] }).volumes.push({ name: 'tls', secret: { secretName: 'sidecar' } });
    const { tls } = await new Operator().observe({ wanted: undefined, template: undefined, pods: [] });
    assert.equal(authorityFor(pod, tls), undefined);
  });

  test(
    'gives pods only a Secret with which they can reach each other',
    { skip: withoutOpenssl },
    async (t) => {
      const [one, other] = [new Authority(t, 'one'), new Authority(t, 'other')];
      const operator = new Operator();
      const create = (
        name: string,
        issuer: Authority,
        trusted: Authority[],
        names = 'DNS:*.demo-peers.shop.svc',
      ) => {
        const { certificate, key } = issuer.issue(names);
        const pem = trusted.map((each) => each.pem.toString()).join('');
        operator.create(name, {
          'tls.crt': readFileSync(certificate, 'utf8'),
          'tls.key': readFileSync(key, 'utf8'),
          'ca.crt': pem,
        });
      };
      create('old', one, [one]);
      create('trusting', one, [one, other]);
      create('new', other, [one, other]);
      create('misnamed', one, [one], 'DNS:demo');
      for (const [from, to, obstacle] of [
        ['old', 'absent', /the Secret absent does not exist/],
        ['old', 'misnamed', /is not valid for demo-0\.demo-peers\.shop\.svc/],
        ['old', 'new', /do not trust each other/],
        ['old', 'trusting', undefined],
        ['trusting', 'new', undefined],
        ['absent', 'new', undefined],
      ] as const) {
        const template = { secretName: from };
        const { tls } = await operator.observe({ wanted: { secretName: to }, template, pods: [template] });
        assert.equal(tls.pods?.secretName, obstacle === undefined ? to : from);
        assert.match(tls.obstacle?.message ?? '', obstacle ?? /^$/);
      }
    },
  );
});

suite('a missing TLS Secret', () => {
  const gone = { secretName: 'gone' };
  const running = { wanted: gone, template: gone, pods: [gone] };

  test('does not hold up the binding of clients that use plaintext', async () => {
    const wanted = { ...gone, allowPlaintext: true };
    const { binding } = await new Operator().observe({ wanted, template: undefined, pods: [undefined] });
    assert.equal(binding?.password, 'sesame');
  });

  test('holds up the binding of clients that need an unknown authority', async () => {
    assert.equal((await new Operator().observe(running)).binding, undefined);
  });

  test('leaves the published authority in the Secrets of clients', async () => {
    const { find } = await withBinding().observe(running);
    for (const name of ['demo-service-binding', 'demo-auth'])
      assert.equal(dataOf(find('Secret', name))?.['ca.crt'], 'PEM');
    assert.equal(dataOf(find('Secret', 'demo-service-binding'))?.['password'], 'sesame');
  });
});

suite('tls.managed', () => {
  const running = { wanted: ONLY, template: ONLY, pods: [ONLY] };

  test('publishes the authority and the expiry, and retains its Secrets', async () => {
    const operator = new Operator();
    const { find, tls, missing } = await operator.observe(running);
    assert.deepEqual(missing, []);
    assert.deepEqual(operator.reasons, ['AuthorityCreated', 'CertificateIssued']);
    for (const name of ['demo-service-binding', 'demo-auth'])
      assert.equal(dataOf(find('Secret', name))?.['ca.crt'], operator.secret('demo-tls-ca')?.['ca.crt']);
    for (const name of ['demo-tls-ca', 'demo-tls-server'])
      assert.equal(find('Secret', name).metadata.ownerReferences, undefined);
    assert.deepEqual(
      [days(tls.status?.certificateExpiresAt), days(tls.status?.authorityExpiresAt)],
      [90, 3_650],
    );
  });

  test('restores a deleted authority, or reports it and replaces it only when asked', async () => {
    const operator = new Operator();
    const status = { tls: (await operator.observe(running)).tls.status };
    const authority = operator.secret('demo-tls-ca');
    const deleteBoth = (): void => {
      for (const name of ['demo-tls-ca', 'demo-tls-server'])
        operator.server.delete(SECRET, { namespace, name });
    };
    deleteBoth();
    await operator.observe({ ...running, status });
    assert.deepEqual(operator.secret('demo-tls-ca'), authority);
    deleteBoth();
    const next = new Operator(operator.server);
    const { missing, tls } = await next.observe({ ...running, status });
    assert.equal(next.secret('demo-tls-ca'), undefined);
    const [, name = '', id] =
      /kubectl annotate --overwrite paxoscluster demo (\S+)=(\w+)/.exec(missing[0] ?? '') ?? [];
    const asked = { ...running, status: { tls: tls.status }, annotations: { [name]: id } };
    for (let times = 0; times < 2; times += 1) assert.deepEqual((await next.observe(asked)).missing, []);
    assert.deepEqual(next.reasons, ['AuthorityReplaced', 'CertificateIssued']);
  });

  test('names the Services and pods with and without the cluster domain', async () => {
    const operator = new Operator();
    await operator.observe(running);
    const certificate = new X509Certificate(operator.secret('demo-tls-server')?.['tls.crt'] ?? '');
    for (const name of ['demo', 'demo-leader', 'demo-0.demo-peers'])
      for (const host of [`${name}.shop.svc`, `${name}.shop.svc.cluster.local`])
        assert.ok(certificate.checkHost(host), host);
  });

  test('adds the names under a custom cluster domain to an existing certificate, once', async () => {
    const earlier = new Operator();
    await earlier.observe(running);
    const operator = new Operator(earlier.server, 'k8s.example');
    for (let times = 0; times < 2; times += 1) await operator.observe(running);
    assert.deepEqual(operator.reasons, ['CertificateIssued']);
    const certificate = new X509Certificate(operator.secret('demo-tls-server')?.['tls.crt'] ?? '');
    for (const name of ['demo', 'demo-leader', 'demo-0.demo-peers'])
      for (const domain of ['k8s.example', 'cluster.local'])
        assert.ok(certificate.checkHost(`${name}.shop.svc.${domain}`), `${name} in ${domain}`);
  });

  test('keeps the binding up to date while the authority is lost', async () => {
    const operator = new Operator();
    await operator.observe(running);
    operator.server.delete(SECRET, { namespace, name: 'demo-tls-ca' });
    const { missing, binding } = await new Operator(operator.server).observe(running);
    assert.deepEqual([missing.length, binding?.password], [1, 'sesame']);
  });

  test('is not exchanged for another authority while pods run', async () => {
    const other = new Operator();
    await other.observe(running);
    const mine = { secretName: 'mine' };
    for (const [from, to, secretName] of [
      [mine, ONLY, 'mine'],
      [ONLY, mine, 'demo-tls-server'],
    ] as const) {
      const operator = new Operator();
      operator.create('mine', other.secret('demo-tls-server') ?? {});
      const status = {
        tls: (await operator.observe({ wanted: from, template: from, pods: [from] })).tls.status,
      };
      const { tls } = await operator.observe({ wanted: to, template: from, pods: [from], status });
      assert.deepEqual([tls.pods?.secretName, tls.obstacle?.needsPerson], [secretName, true]);
      assert.match(tls.obstacle?.message ?? '', /do not trust each other: turn TLS off/);
      const hibernated = await operator.observe({ wanted: to, template: from, pods: [], status });
      assert.notEqual(hibernated.tls.pods?.secretName, secretName);
    }
  });

  test('does not overwrite a Secret of somebody else', async () => {
    const operator = new Operator();
    operator.create('demo-tls-server', { note: 'mine' });
    const { missing } = await operator.observe(running);
    assert.match(missing[0] ?? '', /^the Secret demo-tls-server does not belong to this cluster/);
    assert.deepEqual(operator.secret('demo-tls-server'), { note: 'mine' });
  });
});
