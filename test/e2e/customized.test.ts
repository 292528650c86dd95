/** A cluster from its chart, with a pod template, inherited labels and a Service for reads. */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { NODE_IMAGE } from '../../scripts/kubernetes/images.ts';
import { Cluster } from './testing/cluster.ts';
import { installCluster } from './testing/cluster-chart.ts';
import { CREATION_TIMEOUT_MS, SMALL_SPEC, story } from './testing/story.ts';
import { until } from './testing/waiting.ts';

const OBSERVED_MS = 60_000;
const SIDECAR = {
  name: 'side',
  image: NODE_IMAGE,
  command: ['node', '-e', "process.on('SIGTERM', () => process.exit()); setInterval(() => {}, 1e6)"],
  volumeMounts: [{ name: 'binding', mountPath: '/bindings/demo' }],
};
const READ_BINDING = "fs.readFileSync('/bindings/demo/read-uri', 'utf8')";

story(
  'a cluster gets sidecars, labels and a Service for reads, and a misspelt template does no harm',
  async (world) => {
    const { namespace } = world;
    const cluster = new Cluster(namespace, 'demo');
    const volumes = [{ name: 'binding', secret: { secretName: 'demo-service-binding' } }];
    installCluster(cluster, {
      ...SMALL_SPEC,
      inheritedMetadata: { labels: { team: 'shop' } },
      readService: {},
      podTemplate: { spec: { containers: [SIDECAR], volumes } },
    });
    await cluster.healthy(CREATION_TIMEOUT_MS);
    const kinds = 'pod,pvc,secret,service,configmap,statefulset,pdb,networkpolicy,serviceaccount';
    assert.deepEqual(await namespace.list(kinds, 'paxoskv.dev/cluster=demo,team!=shop'), []);
    const uri = await namespace.must('exec', 'demo-0', '--container=side', '--', 'node', '-p', READ_BINDING);
    assert.match(uri, /^redis:\/\/default:\w+@demo-read\./);
    world.log('all objects have the label, and the sidecar reads its volume');

    await until('the Service for reads leads to the followers', OBSERVED_MS, async () => {
      const leader = await cluster.leader();
      const pods = await namespace.must(
        'get',
        'endpointslices',
        '--selector=kubernetes.io/service-name=demo-read',
        '--output=jsonpath={..targetRef.name}',
      );
      const all = [leader, ...pods.trim().split(' ')].toSorted();
      return isDeepStrictEqual(all, ['demo-0', 'demo-1', 'demo-2']) ? { done: true } : { yet: pods };
    });

    const uids = async (): Promise<unknown[]> => (await cluster.pods()).map(({ metadata }) => metadata.uid);
    const before = await uids();
    await cluster.patch({ podTemplate: { spec: { priorityClass: 'high' } } });
    const { message } = await cluster.condition('Stalled', ({ status }) => status === 'True', OBSERVED_MS);
    assert.match(message, /priorityClass: field not declared/);
    world.log(message);
    await cluster.patch({ podTemplate: { spec: { priorityClass: null } } });
    await cluster.condition('Ready', ({ status }) => status === 'True', OBSERVED_MS);
    assert.deepEqual(await uids(), before);
  },
);
