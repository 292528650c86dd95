/** The sample policies of the service meshes fit the pods that the operator and its chart create. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { test } from 'node:test';
import { desiredObjects } from '../../operator/src/desired/desired-objects.ts';
import { inputExample, specOf } from '../../operator/src/desired/testing/input-example.ts';
import { helmMissing, type Manifest, objectsIn, rendered } from '../testing/helm.ts';

type Labels = Readonly<Record<string, string>>;

/** A port of the selected pods, and the accounts that may reach it, as `NAMESPACE/NAME`. */
interface Restriction {
  readonly selector: Labels;
  readonly port: number;
  readonly accounts: readonly string[];
}

interface Reference {
  readonly kind: string;
  readonly name: string;
  readonly namespace?: string;
}

interface IstioPolicy {
  readonly selector: { readonly matchLabels: Labels };
  readonly action: string;
  readonly rules: readonly {
    readonly to: readonly [{ readonly operation: { readonly ports: readonly [string] } }];
    readonly from: readonly [{ readonly source: Readonly<Record<'principals' | 'notPrincipals', string[]>> }];
  }[];
}

interface LinkerdSpecs {
  readonly Server: { readonly podSelector: { readonly matchLabels: Labels }; readonly port: number };
  readonly MeshTLSAuthentication: { readonly identityRefs: readonly Reference[] };
  readonly AuthorizationPolicy: {
    readonly targetRef: Reference;
    readonly requiredAuthenticationRefs: readonly [Reference];
  };
}

function manifests(file: string): Manifest[] {
  return objectsIn(readFileSync(path.join(import.meta.dirname, '../../manifests', file), 'utf8'));
}

function istioRestrictions(): Restriction[] {
  return manifests('samples/meshes/istio-ambient.yaml').flatMap(({ spec }) => {
    const { selector, action, rules } = spec as IstioPolicy;
    assert.equal(action, 'DENY');
    return rules.map(({ to: [{ operation }], from: [{ source }] }) => {
      assert.deepEqual(source.principals, ['*']);
      const accounts = source.notPrincipals.map((name) =>
        name.replace(/^cluster\.local\/ns\/(.*)\/sa\//, '$1/'),
      );
      return { selector: selector.matchLabels, port: Number(operation.ports[0]), accounts };
    });
  });
}

function linkerdRestrictions(): Restriction[] {
  const objects = manifests('samples/meshes/linkerd.yaml');
  const named = <Kind extends keyof LinkerdSpecs>(kind: Kind, name: string): LinkerdSpecs[Kind] =>
    objects.find((object) => object.kind === kind && object.metadata.name === name)?.[
      'spec'
    ] as LinkerdSpecs[Kind];
  return objects
    .filter(({ kind }) => kind === 'Server')
    .map(({ metadata }) => {
      const { podSelector, port } = named('Server', metadata.name);
      const {
        targetRef,
        requiredAuthenticationRefs: [client],
      } = named('AuthorizationPolicy', metadata.name);
      assert.equal(targetRef.name, metadata.name);
      const clients =
        client.kind === 'ServiceAccount'
          ? [client]
          : named('MeshTLSAuthentication', client.name).identityRefs;
      const accounts = clients.map(({ name, namespace = metadata.namespace }) => `${namespace}/${name}`);
      return { selector: podSelector.matchLabels, port, accounts };
    });
}

function podOf(workload: string): { labels: Labels; account: string; ports: number[] } {
  const input = inputExample({ gateway: {}, backup: { destination: { volume: { claimName: 'archive' } } } });
  const { metadata, spec } = specOf(desiredObjects(input).find(({ kind }) => kind === workload)).template;
  const ports = spec.containers[0].ports.map(({ containerPort }: { containerPort: number }) => containerPort);
  return { labels: metadata.labels, account: `shop/${spec.serviceAccountName}`, ports };
}

for (const [mesh, restrictions] of Object.entries({
  Istio: istioRestrictions,
  Linkerd: linkerdRestrictions,
})) {
  test(`the policies for ${mesh} admit only the cluster, the operator and Prometheus to the internal ports`, () => {
    const restricted = ({ labels, ports }: ReturnType<typeof podOf>): unknown =>
      restrictions()
        .filter(({ selector }) => Object.entries(selector).every(([name, value]) => labels[name] === value))
        .filter(({ port }) => ports.includes(port))
        .map(({ port, accounts }) => [port, ...accounts]);
    const operator = manifests('operator.yaml').find(({ kind }) => kind === 'ServiceAccount')?.metadata;
    const readers = [
      `${operator?.namespace}/${operator?.name}`,
      'monitoring/prometheus-kube-prometheus-prometheus',
    ];
    const [replica, archiver, gateway] = [podOf('StatefulSet'), podOf('Deployment'), podOf('DaemonSet')];

    assert.deepEqual(restricted(replica), [
      [7379, replica.account],
      [9379, archiver.account, ...readers],
    ]);
    assert.deepEqual(restricted(archiver), [[9479, replica.account, ...readers]]);
    assert.deepEqual(restricted(gateway), [[9379, gateway.account, ...readers]]);
  });
}

function operatorIngress(mesh: string | null): { from: object[]; ports?: { port: number }[] }[] {
  const policy = rendered('paxoskv-operator', { networkPolicy: { mesh } }).find(
    ({ kind }) => kind === 'NetworkPolicy',
  );
  assert.ok(policy);
  return (policy['spec'] as { ingress: [] }).ingress;
}

test("the operator's own policy admits a mesh on request", { skip: helmMissing() ?? false }, () => {
  assert.deepEqual(
    [null, '', 'Linkerd', 'IstioAmbient'].map((mesh) =>
      operatorIngress(mesh).map(({ ports }) => ports?.map(({ port }) => port)),
    ),
    [[[8081]], [[8081]], [[8081, 4143]], [[8081, 15_008], undefined]],
  );
  assert.deepEqual(operatorIngress('IstioAmbient')[1]?.from, [
    { ipBlock: { cidr: '169.254.7.127/32' } },
    { ipBlock: { cidr: 'fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128' } },
  ]);
});
