/** A cluster that is too old for a rolling upgrade. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { imagesOfRelease, NODE_IMAGE, OPERATOR_IMAGE } from '../../scripts/kubernetes/images.ts';
import { writeSources } from '../testing/commit-sources.ts';
import { releaseNamed } from '../testing/releases.ts';
import { Cluster } from './testing/cluster.ts';
import { PRESENT } from './testing/operator.ts';
import { assertFilled, fill } from './testing/shards.ts';
import { CREATION_TIMEOUT_MS, SMALL_DEFAULTS, story } from './testing/story.ts';
import { untilTrue } from './testing/waiting.ts';

const OBSERVED_MS = 90_000;
/** Each release brings its own definition of the resource. */
const WITH_DEFINITION = { crds: { create: true } };

story(
  'a cluster of release 0.5.0 is left alone after a change of its image, and a cold upgrade opens its data',
  async ({ context, namespace, operator }) => {
    const { name, commit } = releaseNamed('0.5.0');
    const images = imagesOfRelease(name);
    const directory = mkdtempSync(path.join(tmpdir(), 'paxoskv-upgrade-'));
    context.after(() => rmSync(directory, { recursive: true, force: true }));
    writeSources(commit, directory, ['charts']);
    const chart = path.join(directory, 'charts', 'paxoskv-operator');
    await operator.install({ chart, image: images.operator }, WITH_DEFINITION);
    const cluster = new Cluster(namespace, 'demo');
    await cluster.apply({ ...SMALL_DEFAULTS, image: images.node });
    await cluster.healthy(CREATION_TIMEOUT_MS);
    await fill(cluster, 'from 0.5.0');
    const uids = async (): Promise<string[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
    const before = await uids();

    await operator.install(PRESENT, WITH_DEFINITION);
    await operator.leads(OPERATOR_IMAGE);
    await cluster.patch({ image: NODE_IMAGE });
    const { generation } = (await cluster.read()).metadata;
    const { message } = await cluster.condition(
      'Stalled',
      ({ reason, observedGeneration }) =>
        reason === 'ReleaseUnsupported' && observedGeneration === generation,
      OBSERVED_MS,
    );
    assert.match(message, /release 0\.5\.0.*spec\.hibernated/);
    assert.deepEqual(await uids(), before);
    const imageOfTemplate = '--output=jsonpath={.spec.template.spec.containers[0].image}';
    assert.equal((await namespace.must('get', 'statefulset', 'demo', imageOfTemplate)).trim(), images.node);

    await cluster.patch({ hibernated: true });
    await untilTrue('the pods are gone', OBSERVED_MS, async () => (await uids()).length === 0);
    await cluster.patch({ hibernated: null });
    assert.equal((await cluster.healthy(CREATION_TIMEOUT_MS)).status?.clusterVersion, 7);
    for (const { spec } of await cluster.pods()) assert.equal(spec.containers[0]?.image, NODE_IMAGE);
    await assertFilled(cluster, 'from 0.5.0');
  },
  { installed: false },
);
