/** Evaluates the alerts with a real Prometheus, which scrapes the pods and the operator. */
import assert from 'node:assert/strict';
import { prometheusMissing, RealPrometheus, type ScrapeJob } from '../alerts/testing/real-prometheus.ts';
import { kubectlProxy } from './testing/kubectl-listening.ts';
import { startProgramPod } from './testing/program-pod.ts';
import { story, type World } from './testing/story.ts';

const HEALED_MS = 180_000;
const SCRAPER_PORT = 8080;
const PODS = ['demo-0', 'demo-1', 'demo-2'];
const ALERTS = [
  'PaxosKVQuorumLost',
  'PaxosKVQuorumUnavailable',
  'PaxosKVReplicasMissing',
  'PaxosKVClusterDegraded',
];

/**
 * Scrapes the same targets as the monitors. The NetworkPolicies do not admit the proxy of the API server, so
 * the requests pass through a pod that has the label of a Prometheus.
 */
async function jobsOf({ context, namespace, operator }: World): Promise<ScrapeJob[]> {
  await startProgramPod(namespace, {
    name: 'scraper',
    files: ['test/e2e/testing/scraper-pod.ts'],
    labels: { 'app.kubernetes.io/name': 'prometheus' },
    env: [{ name: 'SCRAPER_PORT', value: String(SCRAPER_PORT) }],
    readiness: { path: '/', port: SCRAPER_PORT },
  });
  const address = await kubectlProxy(context);
  const target = (pod: string, host: string, port: number): ScrapeJob['targets'][number] => ({
    address,
    path: `/api/v1/namespaces/${namespace.name}/pods/scraper:${SCRAPER_PORT}/proxy/${host}:${port}`,
    labels: { namespace: namespace.name, pod, instance: `${pod}:${port}` },
  });
  const [only] = await operator.ready(1);
  return [
    { job: 'demo-peers', targets: PODS.map((pod) => target(pod, `${pod}.demo-peers`, 9379)) },
    { job: 'paxoskv-operator', targets: [target(only?.metadata.name ?? '', 'paxoskv-operator', 8081)] },
  ];
}

story('alerts fire while the quorum is lost, and resolve afterwards', async (world) => {
  const missing = prometheusMissing();
  if (missing !== undefined) return world.context.skip(missing);
  const cluster = await world.createCluster(3);
  const prometheus = await RealPrometheus.start(world.context, await jobsOf(world));
  // A paused operator changes nothing, but still updates the status.
  await cluster.patch({ paused: true });
  await world.namespace.must('scale', 'statefulset', 'demo', '--replicas=1');
  for (const { annotations } of await prometheus.fires(...ALERTS))
    world.log(`fires: ${annotations['summary']}`);
  assert.match(await cluster.names('QuorumLost'), /,Paused /);
  await cluster.patch({ paused: false });
  await cluster.healthy(HEALED_MS);
  await prometheus.resolves(...ALERTS);
  world.log('all alerts are resolved');
});
