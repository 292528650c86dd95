/** `kubectl apply` accepts all that we publish, with no warning, no lost field, and room below each limit. */
import assert from 'node:assert/strict';
import { before, describe, it, test } from 'node:test';
import { FULL_SPEC } from '../../operator/src/desired/testing/input-example.ts';
import {
  kubectl,
  makeNamespace,
  mustKubectl,
  removeNamespace,
  untilEstablished,
} from '../testing/api-server.ts';
import { droppedFields } from '../crd/dropped-fields.ts';
import { type Manifest, objectsIn } from '../testing/helm.ts';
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
import { assertHeadroom, sizesOf } from './testing/limits.ts';

const NAMESPACE = 'paxoskv-system';
/** A dry run passes through all checks, and returns the object as it would be stored. */
const DRY_RUN = '--dry-run=server';
const INSTALL = manifestsIn('manifests/operator.yaml');

serveOptionalKinds();

function chart(name: string, values: object): Manifest[] {
  return objectsIn(mustHelm(NAMESPACE, ['template', name, `charts/${name}`], values));
}

for (const [side, options] of Object.entries(SIDES)) {
  const apply = async (objects: readonly Manifest[], ...more: readonly string[]): Promise<string> => {
    const { accepted, stdout, stderr } = await kubectl(
      ['apply', ...options, ...more, '--output=json', '--show-managed-fields', '--filename=-'],
      listOf(objects),
    );
    assert.ok(accepted, stderr);
    assert.doesNotMatch(stderr, /Warning/);
    const stored = itemsOf(stdout);
    assert.deepEqual(
      objects.flatMap((sent, index) => droppedFields(sent, stored[index], sent.kind)),
      [],
    );
    return assertHeadroom(stored.flatMap(sizesOf));
  };

  describe(`an apply on the ${side} side`, () => {
    before(async () => {
      await removeDefinition();
      // The dry runs of the other objects need these to exist.
      await apply(INSTALL.filter(({ kind }) => kind === 'Namespace' || kind === 'ServiceAccount'));
      await mustKubectl(['wait', '--for=create', '--namespace', NAMESPACE, 'serviceaccount/default']);
    });

    it('accepts operator.yaml', async (t) => {
      t.diagnostic(await apply(INSTALL, DRY_RUN));
    });

    it("accepts the operator's chart with all features", async (t) => {
      t.diagnostic(await apply(chart('paxoskv-operator', ALL_FEATURES), DRY_RUN));
    });

    it("accepts the operator's chart for selected namespaces", async () => {
      const values = {
        watchNamespaces: ['default'],
        rbac: { replaceMembers: true },
        crds: { create: false },
      };
      await apply(chart('paxoskv-operator', values), DRY_RUN);
    });

    it("accepts crd.yaml, and then all samples and the cluster's chart", async () => {
      await apply(manifestsIn('manifests/crd.yaml'));
      await untilEstablished(DEFINITION);
      const charts = [{}, FULL_SPEC].flatMap((values) => chart('paxoskv-cluster', values));
      // The kinds of the service meshes are not installed.
      const samples = manifestsIn('manifests/samples/**/*.yaml').filter(
        ({ apiVersion }) => !/\.(?:istio|linkerd)\.io\//.test(apiVersion),
      );
      await apply([...samples, ...charts], DRY_RUN);
    });
  });
}

const names = (kind: string, namespace: string): Promise<string> =>
  mustKubectl(['get', kind, '--namespace', namespace, '--output=name']);

test('deleting operator.yaml removes the operator, and keeps the clusters', async (t) => {
  const namespace = await makeNamespace();
  t.after(() => removeNamespace(namespace));
  await removeDefinition();
  await mustKubectl(
    ['apply', '--server-side', '--filename=-'],
    listOf(manifestsIn('manifests/{crd,operator}.yaml')),
  );
  await untilEstablished(DEFINITION);
  const metadata = { name: 'demo', namespace };
  const cluster = {
    apiVersion: 'paxoskv.dev/v1alpha1',
    kind: 'PaxosCluster',
    metadata,
    spec: { paused: true },
  };
  await mustKubectl(['create', '--filename=-'], cluster);

  await mustKubectl(['delete', '--filename=-'], listOf(INSTALL));
  assert.equal(await names('deployments', NAMESPACE), '');
  assert.equal((await names(DEFINITION, namespace)).trim(), 'paxoscluster.paxoskv.dev/demo');
});
