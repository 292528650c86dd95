/**
 * A story: a test in its own namespace with its own operator. It prints its steps with the
 * elapsed time, and the state of the namespace if it fails.
 */
import { randomBytes } from 'node:crypto';
import { test, type TestContext } from 'node:test';
import { THOROUGH } from '../../../node/lib/testing/thorough.ts';
import { applyDefinition, mustKubectl, NO_CLUSTER, useTestCluster } from '../../testing/api-server.ts';
import { hasFailed } from '../../testing/has-failed.ts';
import { Cluster } from './cluster.ts';
import { printEvidence } from './evidence.ts';
import { NODE_IMAGE } from '../../../scripts/kubernetes/images.ts';
import { Namespace } from './kube.ts';
import { Load } from './load.ts';
import { Nodes, ON_CONTROL_PLANE } from './nodes.ts';
import { Operator } from './operator.ts';

/** Small, since the machine may be small. All releases accept it. */
export const SMALL_DEFAULTS = {
  image: NODE_IMAGE,
  storage: { size: '1Gi' },
  resources: { requests: { cpu: '50m', memory: '128Mi' } },
} as const;
/** Most stories are about the replicas, and save a pod on each node. */
export const SMALL_SPEC = { ...SMALL_DEFAULTS, gateway: { enabled: false } } as const;
/** As a patch or in a spec: gateways that have their own Secret, and tolerate no taints. */
export const UNBOUND = { enabled: true, bind: false } as const;
/** Time to create the volumes and pods, and to bootstrap. */
export const CREATION_TIMEOUT_MS = 120_000;
/** A StorageClass whose file systems are only as large as their claims. */
export const BOUNDED_CLASS = process.env['E2E_BOUNDED_STORAGE_CLASS'];

const NAME_PREFIX = process.env['E2E_NAMESPACE_PREFIX'] ?? 'paxoskv-e2e';

export interface World {
  readonly context: TestContext;
  readonly namespace: Namespace;
  readonly operator: Operator;
  /** Has no workers unless the story asks for them. */
  readonly nodes: Nodes;
  /** Prints a message with the elapsed time. */
  readonly log: (line: string) => void;
  /** Creates a cluster and waits until it is healthy. */
  createCluster(replicas: number, more?: object): Promise<Cluster>;
  load(cluster: Cluster): Promise<Load>;
}

export interface StoryOptions {
  readonly operators?: number;
  /** False: the story installs the operator itself. */
  readonly installed?: boolean;
  /** The story is skipped unless the cluster has this many worker nodes that can be made to fail. */
  readonly workers?: number;
}

export function story(
  name: string,
  body: (world: World) => Promise<void>,
  { operators = 1, installed = true, workers = 0 }: StoryOptions = {},
): void {
  const skip = useTestCluster() === undefined && NO_CLUSTER;
  void test(name, { skip }, async (context) => {
    const nodes = await Nodes.find(workers);
    if ('missing' in nodes) {
      // The release check must not pass without these stories.
      if (THOROUGH) throw new Error(nodes.missing);
      context.skip(nodes.missing);
      return;
    }
    context.after(() => nodes.restore());
    await applyDefinition();
    const startedAt = performance.now();
    const log = (line: string): void => {
      console.log(`  ${((performance.now() - startedAt) / 1_000).toFixed(1).padStart(6)} s  ${line}`);
    };
    await inNewNamespace(workers > 0 ? ON_CONTROL_PLANE : {}, async (namespace) => {
      // A subtest that fails does not throw, and its faults must not make the next one fail.
      context.afterEach(async (subtest) => {
        if (!hasFailed(subtest)) return;
        await printEvidence(namespace.name);
        await nodes.restore();
      });
      const operator = new Operator(namespace, operators);
      if (installed) {
        await operator.install();
        log(`the operator runs in ${namespace.name}`);
      }
      await body({
        context,
        namespace,
        operator,
        nodes,
        log,
        createCluster: clusterCreator(namespace, log),
        load: (cluster) => Load.start(cluster),
      });
      log('done');
    });
  });
}

/** Prints the state of the namespace if `body` fails, and removes the namespace in any case. */
export async function inNewNamespace(
  programPlacement: object,
  body: (namespace: Namespace) => Promise<void>,
): Promise<void> {
  const namespace = new Namespace(`${NAME_PREFIX}-${randomBytes(3).toString('hex')}`, programPlacement);
  await mustKubectl(['apply', '--server-side', '-f', '-'], {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: namespace.name, labels: { 'pod-security.kubernetes.io/enforce': 'restricted' } },
  });
  try {
    await body(namespace);
  } catch (error) {
    await printEvidence(namespace.name);
    throw error;
  } finally {
    if (process.env['E2E_KEEP'] === undefined) await removeNamespace(namespace.name);
  }
}

function clusterCreator(namespace: Namespace, log: (line: string) => void): World['createCluster'] {
  return async (replicas, more = {}) => {
    const cluster = new Cluster(namespace, 'demo');
    await cluster.apply({ ...SMALL_SPEC, replicas, ...more });
    const { status } = await cluster.healthy(CREATION_TIMEOUT_MS);
    log(`${replicas} replicas are healthy, ${status?.leader} leads`);
    return cluster;
  };
}

/** Deletes the clusters while the operator still runs, then the rest. */
async function removeNamespace(name: string): Promise<void> {
  await mustKubectl(['delete', 'namespace', name, '--wait=false']);
}
