/** Installs the demo on a running Kubernetes cluster. Each step can be repeated. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { applyDefinition } from '../../test/testing/api-server.ts';
import { Cluster } from '../../test/e2e/testing/cluster.ts';
import { isReady, Namespace, type Pod } from '../../test/e2e/testing/kube.ts';
import { Operator, PRESENT } from '../../test/e2e/testing/operator.ts';
import { untilTrue } from '../../test/e2e/testing/waiting.ts';
import { grafana } from './grafana.ts';
import { prometheus } from './prometheus.ts';
import { objectsOf, type Workload } from './workload.ts';

export const NAMESPACE = new Namespace('paxoskv-demo');
export const CLUSTER = new Cluster(NAMESPACE, 'demo');
export const IMAGES = { node: 'paxoskv/node:demo', operator: 'paxoskv/operator:demo' } as const;
export const CONSOLE_PORT = 8082;

const ROOT = path.join(import.meta.dirname, '../..');
/** Includes the download of an image over a slow connection. */
const START_MS = 600_000;
/** The program, followed by the files that it imports. */
const LOAD_FILES = [
  'scripts/demo/load-pod.ts',
  'test/testing/resp-connection.ts',
  'node/lib/testing/eventually.ts',
] as const;

export async function installOperator(): Promise<void> {
  await applyDefinition();
  await new Operator(NAMESPACE, 2).install(
    { ...PRESENT, image: IMAGES.operator },
    { console: { port: CONSOLE_PORT } },
  );
}

export async function createCluster(): Promise<void> {
  await CLUSTER.apply({
    image: IMAGES.node,
    replicas: 3,
    storage: { size: '1Gi' },
    resources: { limits: { memory: '512Mi' } },
  });
  await CLUSTER.healthy(START_MS);
  console.log((await NAMESPACE.must('get', 'paxoscluster')).trimEnd());
}

export async function startWorkloads(): Promise<void> {
  const workloads = [load(), prometheus(), grafana()];
  for (const workload of workloads) await NAMESPACE.apply(objectsOf(workload));
  const selector = `app.kubernetes.io/name in (${workloads.map(({ name }) => name).join(',')})`;
  const shown = new Set<string>();
  await untilTrue('the pods are ready', START_MS, async () => {
    const pods = await NAMESPACE.list<Pod>('pods', selector);
    for (const line of pods.map(progressOf)) {
      if (!shown.has(line)) console.log(line);
      shown.add(line);
    }
    return pods.length === workloads.length && pods.every(isReady);
  });
}

/** Names the reason for a delay, such as `ImagePullBackOff`. */
function progressOf(pod: Pod): string {
  const { phase, containerStatuses } = pod.status;
  const state = isReady(pod) ? 'Ready' : (containerStatuses?.[0]?.state?.waiting?.reason ?? phase);
  return `${pod.metadata.name}: ${state}`;
}

const fromBinding = (key: string): object => ({
  secretKeyRef: { name: `${CLUSTER.name}-service-binding`, key },
});

function load(): Workload {
  return {
    name: 'load',
    container: {
      image: IMAGES.node,
      command: ['node', `/program/${LOAD_FILES[0]}`],
      env: [
        { name: 'LOAD_HOST', valueFrom: fromBinding('host') },
        { name: 'LOAD_PASSWORD', valueFrom: fromBinding('password') },
      ],
    },
    folder: '/program',
    files: Object.fromEntries(LOAD_FILES.map((file) => [file, readFileSync(path.join(ROOT, file), 'utf8')])),
  };
}
