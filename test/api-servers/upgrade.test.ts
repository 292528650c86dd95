/** An installation of the previous release can be upgraded, and its resources stay valid. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { beforeEach, test } from 'node:test';
import { EXPOSURES } from '../../operator/src/resource/testing/external-specs.ts';
import {
  kubectl,
  makeNamespace,
  mustKubectl,
  removeNamespace,
  untilEstablished,
} from '../testing/api-server.ts';
import { eventually } from '../../node/lib/testing/eventually.ts';
import { droppedFields } from '../crd/dropped-fields.ts';
import { writeSources } from '../testing/commit-sources.ts';
import { PREVIOUS_RELEASE, releaseNamed } from '../testing/releases.ts';
import { scratchDirectory } from '../testing/scratch-directory.ts';
import {
  ALL_FEATURES,
  DEFINITION,
  itemsOf,
  listOf,
  manifestsIn,
  mustHelm,
  removeDefinition,
  serveOptionalKinds,
  SIDES,
} from './testing/installation.ts';

const { name, commit } = PREVIOUS_RELEASE;
const root = scratchDirectory();
writeSources(commit, root, ['package.json', 'charts', 'manifests', 'operator/src/resource']);

serveOptionalKinds();
beforeEach(removeDefinition);

async function assertCurrentDefinition(): Promise<void> {
  const [stored] = itemsOf(await mustKubectl(['get', 'crd', DEFINITION, '--output=json']));
  const [current] = manifestsIn('manifests/crd.yaml');
  assert.deepEqual(stored?.['spec'], { conversion: { strategy: 'None' }, ...(current?.['spec'] as object) });
}

/** The valid specs from the tests of the earlier release. */
async function earlierClusters(namespace: string, prefix: string): Promise<{ spec: object }[]> {
  const file = path.join(root, 'operator/src/resource/testing/accepted-specs.ts');
  const { ACCEPTED_SPECS } = (await import(file)) as { ACCEPTED_SPECS: readonly { spec: object }[] };
  return ACCEPTED_SPECS.map(({ spec }, index) => ({
    apiVersion: 'paxoskv.dev/v1alpha1',
    kind: 'PaxosCluster',
    metadata: { name: `${prefix}-${index}`, namespace },
    spec,
  }));
}

for (const [side, options] of Object.entries(SIDES)) {
  const apply = (objects: readonly object[]) =>
    mustKubectl(['apply', ...options, '--validate=false', '--output=json', '--filename=-'], listOf(objects));

  test(`an apply on the ${side} side upgrades the CRD of ${name}, whose specs stay valid`, async (t) => {
    const namespace = await makeNamespace();
    t.after(() => removeNamespace(namespace));
    await apply(manifestsIn('manifests/crd.yaml', root));
    await untilEstablished(DEFINITION);
    await apply(await earlierClusters(namespace, 'stored'));

    await apply(manifestsIn('manifests/crd.yaml'));
    await assertCurrentDefinition();
    await mustKubectl(['label', DEFINITION, '--namespace', namespace, '--all', 'upgraded=true']);
    // An update is not checked in the fields that it leaves alone, but a new resource is.
    const clusters = (await earlierClusters(namespace, 'new')).filter(({ spec }) => !needsTls(spec));
    assert.deepEqual(droppedFields(clusters, itemsOf(await apply(clusters))), []);
  });
}

/** Since release 0.7.0, such a cluster can be changed, but not created. */
function needsTls(spec: object): boolean {
  return !('tls' in spec) && /LoadBalancer|NodePort|"external/.test(JSON.stringify(spec));
}

const applyAll = (objects: readonly object[]) =>
  mustKubectl(['apply', '--server-side', '--output=json', '--filename=-'], listOf(objects));

test('external Services without TLS survive the upgrade from 0.6.0, and a further one is refused', async (t) => {
  const namespace = await makeNamespace();
  t.after(() => removeNamespace(namespace));
  const clusters = (more: object) =>
    EXPOSURES.map(({ spec }, index) => ({
      apiVersion: 'paxoskv.dev/v1alpha1',
      kind: 'PaxosCluster',
      metadata: { name: `exposed-${index}`, namespace },
      spec: { ...spec(), ...more, paused: true },
    }));
  const patch = (index: number, change: object, ...options: string[]) =>
    kubectl([
      'patch',
      `paxoscluster/exposed-${index}`,
      '-n',
      namespace,
      '--type=merge',
      '-p',
      JSON.stringify(change),
      ...options,
    ]);
  const earlier = scratchDirectory();
  writeSources(releaseNamed('0.6.0').commit, earlier, ['manifests']);
  await applyAll(manifestsIn('manifests/crd.yaml', earlier));
  await untilEstablished(DEFINITION);
  await applyAll(clusters({}));

  await applyAll(manifestsIn('manifests/crd.yaml'));
  const further = { spec: { readService: { type: 'NodePort' } } };
  await eventually(
    'the new rules apply',
    async () => !(await patch(0, further, '--dry-run=server')).accepted,
  );
  assert.match((await patch(0, further)).stderr, /spec\.readService.* without spec\.tls/);
  assert.match((await patch(1, { spec: { service: { type: 'LoadBalancer' } } })).stderr, /without spec\.tls/);
  await applyAll(clusters({ replicas: 5 }));
  const status = await patch(0, { status: { observedGeneration: 2 } }, '--subresource=status');
  assert.ok(status.accepted, status.stderr);
});

const balanced = (...loadBalancerSourceRanges: string[]): object => ({
  type: 'LoadBalancer',
  loadBalancerSourceRanges,
});
const peers = (...ranges: string[]): object[] => ranges.map((cidr) => ({ ipBlock: { cidr } }));
/** Each function puts ranges into one field of the spec. */
const RANGE_FIELDS: readonly ((...ranges: string[]) => object)[] = [
  (...ranges) => ({ service: balanced(...ranges) }),
  (...ranges) => ({ writeService: balanced(...ranges) }),
  (...ranges) => ({ readService: balanced(...ranges) }),
  (...ranges) => ({ gateway: { externalService: balanced(...ranges) } }),
  (...ranges) => ({ standby: { access: { from: peers(...ranges) } } }),
  (...ranges) => ({ networkPolicy: { clients: peers(...ranges) } }),
  (...ranges) => ({ networkPolicy: { monitors: peers(...ranges) } }),
  (...ranges) => ({
    networkPolicy: { clients: ranges.map((range) => ({ ipBlock: { cidr: '0.0.0.0/0', except: [range] } })) },
  }),
];

async function refusalOf(object: object): Promise<string> {
  return (await kubectl(['apply', '--server-side', '--dry-run=server', '--filename=-'], object)).stderr;
}

test('an ambiguous range survives the upgrade from 0.6.0, and a new one is refused', async (t) => {
  const namespace = await makeNamespace();
  t.after(() => removeNamespace(namespace));
  const [stored, valid] = ['192.0.2.7/24', '198.51.100.0/24'];
  const cluster = (clusterName: string, spec: object): object => ({
    apiVersion: 'paxoskv.dev/v1alpha1',
    kind: 'PaxosCluster',
    metadata: { name: clusterName, namespace },
    spec: { ...spec, tls: { managed: true }, paused: true },
  });
  const earlier = scratchDirectory();
  writeSources(releaseNamed('0.6.0').commit, earlier, ['manifests']);
  await applyAll(manifestsIn('manifests/crd.yaml', earlier));
  await untilEstablished(DEFINITION);
  await applyAll(RANGE_FIELDS.map((field, index) => cluster(`old-${index}`, field(stored))));

  await applyAll(manifestsIn('manifests/crd.yaml'));
  const advice = /bits set beyond its prefix.* write 192\.0\.2\.0\/24/;
  await eventually('the new rules apply', async () =>
    advice.test(await refusalOf(cluster('new', { service: balanced('2001:db8::1/64') }))),
  );
  for (const [index, field] of RANGE_FIELDS.entries()) {
    assert.match(await refusalOf(cluster('new', field(stored))), advice);
    assert.match(await refusalOf(cluster(`old-${index}`, field(stored, '203.0.113.9/24'))), advice);
    await applyAll([cluster(`old-${index}`, { ...field(stored), replicas: 5 })]);
    const status = ['--subresource=status', '--type=merge', '--patch={"status":{"observedGeneration":2}}'];
    await mustKubectl(['patch', `paxoscluster/old-${index}`, '--namespace', namespace, ...status]);
    await applyAll([cluster(`old-${index}`, field(valid))]);
  }
});

test(`Helm upgrades both charts of ${name}`, async (t) => {
  const namespace = await makeNamespace();
  t.after(async () => {
    mustHelm(namespace, ['uninstall', '--ignore-not-found', 'cluster', 'operator']);
    await removeNamespace(namespace);
  });
  for (const [verb, charts] of Object.entries({ install: path.join(root, 'charts'), upgrade: 'charts' })) {
    mustHelm(namespace, [verb, 'operator', `${charts}/paxoskv-operator`], ALL_FEATURES);
    await untilEstablished(DEFINITION);
    // Only an existing Service may lack both TLS and the exception, which release 0.6.0 did not know.
    const service = { type: 'LoadBalancer', ...(name !== '0.6.0' && { allowWithoutTls: true }) };
    mustHelm(namespace, [verb, 'cluster', `${charts}/paxoskv-cluster`], { paused: true, service });
  }
  await assertCurrentDefinition();
});

const limited = (memory: string): object => ({ requests: { cpu: '100m' }, limits: { memory } });

test('a Helm release of 0.6.0 keeps its resources until its values change the memory limit', async (t) => {
  const namespace = await makeNamespace();
  t.after(() => removeNamespace(namespace));
  const earlier = scratchDirectory();
  writeSources(releaseNamed('0.6.0').commit, earlier, ['charts']);
  await applyAll(manifestsIn('manifests/crd.yaml'));
  await untilEstablished(DEFINITION);
  const resourcesAfter = async (
    release: string,
    resources: object | undefined,
    from = '.',
  ): Promise<unknown> => {
    const chart = path.join(from, 'charts/paxoskv-cluster');
    mustHelm(namespace, ['upgrade', '--install', release, chart], { paused: true, resources });
    const output = '--output=jsonpath={.spec.resources}';
    return JSON.parse(
      await mustKubectl(['get', `paxoscluster/${release}`, '--namespace', namespace, output]),
    );
  };
  const values = [
    undefined,
    { limits: { memory: '8Gi' } },
    { limits: { memory: 2 ** 30 } },
    { requests: { memory: '2Gi' } },
  ];
  for (const [index, resources] of values.entries()) {
    const before = await resourcesAfter(`kept-${index}`, resources, earlier);
    for (const upgrade of ['first', 'second'])
      assert.deepEqual(await resourcesAfter(`kept-${index}`, resources), before, `${upgrade} upgrade`);
  }
  assert.deepEqual(await resourcesAfter('kept-0', { limits: { memory: '2Gi' } }), limited('2Gi'));
  assert.deepEqual(await resourcesAfter('new', undefined), limited('1Gi'));
  assert.deepEqual(await resourcesAfter('new', undefined), limited('1Gi'));
});
