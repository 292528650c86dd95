/** An installation of the previous release can be upgraded, and its resources stay valid. */
import assert from 'node:assert/strict';
import path from 'node:path';
import { beforeEach, test } from 'node:test';
import { makeNamespace, mustKubectl, removeNamespace, untilEstablished } from '../testing/api-server.ts';
import { droppedFields } from '../crd/dropped-fields.ts';
import { writeSources } from '../testing/commit-sources.ts';
import { RELEASES } from '../testing/releases.ts';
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

const { name, commit } = RELEASES.at(-1) ?? assert.fail('There is no earlier release.');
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
async function earlierClusters(namespace: string, prefix: string): Promise<object[]> {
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
    const clusters = await earlierClusters(namespace, 'new');
    assert.deepEqual(droppedFields(clusters, itemsOf(await apply(clusters))), []);
  });
}

test(`Helm upgrades both charts of ${name}`, async (t) => {
  const namespace = await makeNamespace();
  t.after(async () => {
    mustHelm(namespace, ['uninstall', '--ignore-not-found', 'cluster', 'operator']);
    await removeNamespace(namespace);
  });
  for (const [verb, charts] of Object.entries({ install: path.join(root, 'charts'), upgrade: 'charts' })) {
    mustHelm(namespace, [verb, 'operator', `${charts}/paxoskv-operator`], ALL_FEATURES);
    await untilEstablished(DEFINITION);
    mustHelm(namespace, [verb, 'cluster', `${charts}/paxoskv-cluster`], { paused: true });
  }
  await assertCurrentDefinition();
});
