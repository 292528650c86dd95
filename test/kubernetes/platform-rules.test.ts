/** One table of what other people's platforms demand, and every pod that PaxosKV generates. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ArchiverDeployment, taskPod } from '../../operator/plugin/archive-task/task-pod.ts';
import { desiredObjects } from '../../operator/src/desired/desired-objects.ts';
import { traitsOfNodes } from '../../operator/src/desired/gateway/placement.ts';
import {
  mayRunOn,
  type SchedulablePod,
  type SelectableNode,
} from '../../operator/src/desired/node-selection.ts';
import { restorePod, seedPod } from '../../operator/src/desired/restore-pod.ts';
import { shardRestorePod } from '../../operator/src/desired/sharding/shard-restore-pod.ts';
import { promotionPod } from '../../operator/src/desired/standby/replicator.ts';
import { FULL_SPEC, inputExample } from '../../operator/src/desired/testing/input-example.ts';
import type { PaxosCluster } from '../../operator/src/resource/paxos-cluster.ts';
import { helmMissing, type Manifest, rendered } from '../testing/helm.ts';

type Labels = Readonly<Record<string, string>>;

interface Template {
  readonly metadata?: { readonly labels?: Labels };
  readonly spec: SchedulablePod;
}

interface Pod extends Template {
  readonly name: string;
  readonly isOfChart: boolean;
}

interface Platform {
  readonly demand: string;
  /** Its nodes, beside an ordinary one. */
  readonly nodes?: readonly (SelectableNode & { readonly hasCilium?: boolean })[];
  /** What its users add to the spec of a cluster, and to the values of the operator. */
  readonly spec?: object;
  readonly operator?: object;
  readonly accepts: (pod: Pod) => boolean;
}

const skip = helmMissing();
const LINUX = { 'kubernetes.io/os': 'linux' };
const POOL = { 'cloud.google.com/gke-spot': 'true' };
const node = (labels: Labels, ...taints: SelectableNode['taints']): SelectableNode => ({
  name: 'a',
  labels: { ...LINUX, ...POOL, ...labels },
  taints,
});
const ORDINARY = node({});
const FARGATE = node(
  { 'eks.amazonaws.com/compute-type': 'fargate' },
  { key: 'eks.amazonaws.com/compute-type', value: 'fargate', effect: 'NoSchedule' },
);
const VIRTUAL = node(
  { type: 'virtual-kubelet' },
  { key: 'virtual-kubelet.io/provider', effect: 'NoSchedule' },
);
const WITHOUT_AGENT = node({}, { key: 'node.cilium.io/agent-not-ready', value: 'true', effect: 'NoExecute' });
const RESERVED = node({}, { key: 'team', effect: 'NoExecute' }, { key: 'gpu', effect: 'NoSchedule' });
const AUTOPILOT_KEYS =
  /^(kubernetes\.io\/(os|arch)|topology\.kubernetes\.io\/(region|zone)|cloud\.google\.com\/gke-spot)$/;

function selectedKeys({ nodeSelector = {}, affinity }: SchedulablePod): string[] {
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const required = (terms ?? []).flatMap(({ matchExpressions = [] }) => matchExpressions);
  return [...Object.keys(nodeSelector), ...required.map(({ key }) => key)];
}

const PLATFORMS: readonly Platform[] = [
  {
    demand: 'Windows nodes have no taint, so pods select Linux',
    accepts: ({ spec }) => spec.nodeSelector?.['kubernetes.io/os'] === 'linux' && mayRunOn(spec, ORDINARY),
  },
  ...[{ scheduling: { nodeSelector: POOL } }, { podTemplate: { spec: { nodeSelector: POOL } } }].map(
    (spec) => ({
      demand: `pods also select Linux with ${JSON.stringify(spec)}`,
      spec,
      operator: { nodeSelector: POOL },
      accepts: (pod: Pod) => pod.spec.nodeSelector?.['kubernetes.io/os'] === 'linux',
    }),
  ),
  {
    demand: 'GKE Autopilot lets pods select nodes only by certain labels',
    accepts: ({ spec }) => selectedKeys(spec).every((key) => AUTOPILOT_KEYS.test(key)),
  },
  {
    demand: 'GKE Autopilot and the restricted Pod Security Standard refuse access to the host',
    accepts: ({ spec }) =>
      !/"host(Path|Port|Network|PID|IPC)"|"privileged"/.test(JSON.stringify(spec)) &&
      spec.securityContext?.runAsNonRoot === true &&
      [...(spec.initContainers ?? []), ...spec.containers].every(
        ({ securityContext }) => securityContext?.allowPrivilegeEscalation === false,
      ),
  },
  {
    demand: 'Fargate and virtual kubelets cannot run a pod that has not asked for them',
    nodes: [FARGATE, VIRTUAL],
    accepts: ({ spec }) => !mayRunOn(spec, FARGATE) && !mayRunOn(spec, VIRTUAL) && mayRunOn(spec, ORDINARY),
  },
  {
    demand:
      'Cilium manages only pods that start after its agent, and applications need a gateway on tainted nodes',
    nodes: [{ ...RESERVED, hasCilium: true }],
    accepts: ({ name, spec }) =>
      !mayRunOn(spec, WITHOUT_AGENT) && mayRunOn(spec, RESERVED) === name.startsWith('DaemonSet'),
  },
  {
    demand: "Istio's waypoints must not come between the pods of a cluster",
    spec: { mesh: 'IstioAmbient' },
    accepts: ({ metadata, isOfChart }) => isOfChart || metadata?.labels?.['istio.io/use-waypoint'] === 'none',
  },
  {
    demand: 'a policy may require user namespaces',
    spec: { podTemplate: { spec: { hostUsers: false } } },
    operator: { hostUsers: false },
    accepts: ({ spec }) => spec.hostUsers === false,
  },
];

const archive = { volume: { claimName: 'backups' } };
const CLUSTER_ID = 'c'.repeat(32);
const { nodeSelector: _, ...SCHEDULING } = FULL_SPEC.scheduling;
const ALL_FEATURES = {
  ...FULL_SPEC,
  scheduling: SCHEDULING,
  tls: { managed: true },
  gateway: { bind: true },
  backup: { destination: archive },
};

function podsIn(objects: readonly unknown[], isOfChart = false): Pod[] {
  type Workload = { kind: string; metadata: { name: string }; spec?: { template?: Template } };
  return (objects as readonly Workload[]).flatMap((object) => {
    const template = object.kind === 'Pod' ? (object as unknown as Template) : object.spec?.template;
    return template === undefined
      ? []
      : { ...template, name: `${object.kind} ${object.metadata.name}`, isOfChart };
  });
}

function objectsOfOperator({ spec, nodes = [] }: Omit<Platform, 'demand' | 'accepts'>): unknown[] {
  const rollout = { clusterId: CLUSTER_ID, generation: 1, nodeTraits: traitsOfNodes([ORDINARY, ...nodes]) };
  const inputWith = (more: object) =>
    inputExample({ ...ALL_FEATURES, ...more, ...spec }, { gateways: { exist: false, rollout } });
  const input = inputWith({ standby: { source: { archive } } });
  const objects = desiredObjects(input);
  const archiver = objects.find(
    ({ kind, metadata }) => kind === 'Deployment' && metadata.name === 'demo-archiver',
  );
  const cluster = { metadata: input.metadata, spec: input.spec } as PaxosCluster;
  const { bootstrap } = inputWith({ bootstrap: { recovery: { source: archive } } }).spec;
  const recovery = bootstrap?.recovery ?? assert.fail('the spec has a recovery');
  const ofShard = { task: 'a', isDryRun: false, options: {}, clusterId: undefined, lineage: undefined };
  return [
    ...objects,
    restorePod(input, recovery, 1),
    seedPod(input, input.spec.standby?.source ?? assert.fail('the spec has a source'), 1),
    shardRestorePod(input, { ...ofShard, archive: recovery.source }, 1),
    promotionPod(input, { request: 'a', clusterId: CLUSTER_ID, term: '1' }, 1),
    ...(['restore-keys', 'archive-events'] as const).map(
      (task) =>
        taskPod(cluster, archiver as ArchiverDeployment, { task, podName: task, memory: undefined }).manifest,
    ),
  ];
}

/** Helm needs about a second for a chart, and most platforms use the default values. */
const charts = new Map<string, Manifest[]>();
function renderedOnce(chart: string, values: object = {}): Manifest[] {
  const key = JSON.stringify([chart, values]);
  const objects = charts.get(key) ?? rendered(chart, values);
  charts.set(key, objects);
  return objects;
}

function refused({ accepts }: Platform, pods: readonly Pod[]): string[] {
  return pods.filter((pod) => !accepts(pod)).map(({ name }) => name);
}

for (const platform of PLATFORMS) {
  test(`the operator and the plugin: ${platform.demand}`, () => {
    const pods = podsIn(objectsOfOperator(platform));
    assert.equal(pods.length, 10);
    assert.deepEqual(refused(platform, pods), []);
  });

  test(`the charts: ${platform.demand}`, { skip }, () => {
    const objects = [
      ...renderedOnce('paxoskv-operator', platform.operator),
      ...renderedOnce('paxoskv-cluster', platform.spec),
    ];
    const pods = podsIn(objects, true);
    assert.equal(pods.length, 3);
    assert.deepEqual(refused(platform, pods), []);
  });
}

test("Istio's waypoints are bypassed by the Services that lead to a particular pod", () => {
  const objects = objectsOfOperator({ spec: { mesh: 'IstioAmbient' } }) as {
    kind: string;
    metadata: { name: string; labels: Labels };
  }[];
  const bypassing = objects.filter(
    ({ kind, metadata }) => kind === 'Service' && metadata.labels['istio.io/use-waypoint'] === 'none',
  );
  assert.deepEqual(
    bypassing.map(({ metadata }) => metadata.name),
    ['demo-peers', 'demo-gateway'],
  );
});
