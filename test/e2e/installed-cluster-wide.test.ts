/** Installs the operator for all namespaces, with the manifest and with Helm, and uninstalls it. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { loadAll } from 'js-yaml';
import { kubectl, mustKubectl } from '../testing/api-server.ts';
import { OPERATOR_IMAGE } from '../../scripts/kubernetes/images.ts';
import { type KubeObject, Namespace } from './testing/kube.ts';
import { Operator, PRESENT } from './testing/operator.ts';
import { story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const MANIFEST = path.join(import.meta.dirname, '..', '..', 'manifests', 'operator.yaml');
const DEFINITION = path.join(path.dirname(MANIFEST), 'crd.yaml');
const RELEASED_IMAGE = /paxoskv\/operator:\d+\.\d+\.\d+/g;
/** The namespace in the manifest and in the documentation. */
const HOME = 'paxoskv-system';
const MARK = 'app.kubernetes.io/name=paxoskv-operator';
const OBSERVED_MS = 60_000;
const ALONE_MS = 90_000;
/** The defaults of the chart, with another image. */
const EVERYWHERE = { watchNamespaces: [], crds: { create: true }, rbac: { aggregateClusterRoles: true } };

story(
  'a cluster serves while an operator for all namespaces is installed and uninstalled',
  async (world) => {
    const home = new Namespace(HOME);
    const operator = new Operator(home, 1);
    await mustBeAlone();
    world.context.after(removeOperator);

    await applyManifest();
    await operator.leads(OPERATOR_IMAGE);
    const cluster = await world.createCluster(3);
    const load = await world.load(cluster);
    const pods = async (): Promise<string[]> =>
      (await cluster.pods()).map(({ metadata }) => metadata.uid).toSorted();
    const before = await pods();
    const stillServes = async (how: string): Promise<void> => {
      await load.progress(300);
      assert.deepEqual(await pods(), before, 'no pod was replaced');
      assert.equal((await cluster.read()).metadata.deletionTimestamp, undefined);
      world.log(`${how}, the cluster serves`);
    };
    await removeOperator();
    await stillServes('what the manifest brought is gone');

    await operator.install(PRESENT, EVERYWHERE);
    const leader = await operator.leads(OPERATOR_IMAGE);
    // Only this operator can report the change.
    await cluster.patch({ service: { annotations: { 'example.com/seen-by': leader } } });
    await cluster.healthy(OBSERVED_MS);
    await stillServes('Helm has installed the operator again');
    operator.uninstall();
    await stillServes('Helm has uninstalled it');
    world.log(await load.assertNothingLost());

    // Deletion also works without an operator.
    await cluster.remove();
  },
  { installed: false },
);

/** Fails if another operator manages all namespaces. The operators of other stories exit by themselves. */
async function mustBeAlone(): Promise<void> {
  await until('this Kubernetes has no operator but that of this story', ALONE_MS, async () => {
    const others = await mustKubectl(['get', 'deployments', '--all-namespaces', '-l', MARK, '--no-headers']);
    return others === '' ? { done: true } : { yet: others };
  });
  const { accepted } = await kubectl(['get', 'namespace', HOME]);
  assert.ok(!accepted, `there is a namespace ${HOME} already: this story takes a Kubernetes without`);
}

/** Applies both manifests as docs/kubernetes/operator.md describes it, with the image for tests. */
async function applyManifest(): Promise<void> {
  const text = readFileSync(MANIFEST, 'utf8');
  assert.match(text, RELEASED_IMAGE);
  const items = loadAll(text.replaceAll(RELEASED_IMAGE, OPERATOR_IMAGE)) as KubeObject[];
  await mustKubectl(['apply', '--server-side', '-f', DEFINITION, '-f', '-'], {
    apiVersion: 'v1',
    kind: 'List',
    items,
  });
}

/** As docs/kubernetes/operator.md describes it without Helm. The definition and all clusters stay. */
async function removeOperator(): Promise<void> {
  await mustKubectl(['delete', '--filename', MANIFEST, '--ignore-not-found', '--timeout=50s']);
}
