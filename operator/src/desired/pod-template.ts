/** The pods' template. Any change restarts all pods, so it depends only on the spec and the phase of TLS. */
import type { V1Container, V1PodSpec, V1PodTemplateSpec, V1VolumeMount } from '@kubernetes/client-node';
import { wholeUnits } from '../resource/quantity.ts';
import { externalAddresses } from './external-addresses.ts';
import { hostAndPort } from '../../../node/lib/addresses.ts';
import { objectLabels, SERVING } from './labels.ts';
import type { Manifest } from './manifest.ts';
import { meshAnnotations, meshLabels } from './mesh.ts';
import { mounts, ORDERS_FILE } from './mounts.ts';
import { DATA_VOLUME, podHost } from './names.ts';
import { onLinux } from './node-selection.ts';
import { inheritedMetadata } from './owned-object.ts';
import { type ReplicaContainer, UNPRIVILEGED, withAdditions } from './pod-additions.ts';
import { ALL_PORTS, PORTS } from './ports.ts';
import { probes } from './probes.ts';
import { sentinelOptions, sentinelPorts } from './sentinel.ts';
import { withSpreading } from './spreading.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { shardTemplateLabels } from './shard-labels.ts';

const POD_NAME = { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };
/** The default container of `kubectl exec` and `kubectl logs`. */
const DEFAULT_CONTAINER = { 'kubectl.kubernetes.io/default-container': 'node' };
/** The replica's option `--no-authentication`. */
export const NO_AUTHENTICATION = { name: 'PAXOSKV_NO_AUTHENTICATION', value: 'true' };
export const RESTRICTED = { ...UNPRIVILEGED, readOnlyRootFilesystem: true };
const DATA_DIRECTORY = '/data';
/** A subdirectory, because the mount point may contain `lost+found` and renamed directories. */
const REPLICA_DIRECTORY = `${DATA_DIRECTORY}/replica`;
/**
 * A stopping pod serves for this time, until the Services have removed it. This usually takes 1 to 3 s.
 */
export const DRAIN_SECONDS = 5;
/**
 * The drain, 2 s to transfer leadership, 5 s to finish requests, and a reserve for slow machines. Killing a
 * replica loses no data.
 */
const TERMINATION_GRACE_SECONDS = 30;

export function podTemplate(input: DesiredStateInput): Manifest<Required<V1PodTemplateSpec>> {
  const { metadata, spec } = input;
  const { labels, annotations } = spec.pod;
  const added = spec.podTemplate?.metadata;
  const inherited = inheritedMetadata(input);
  const isEarlier = input.keepsEarlierPods === true;
  const pod = withAdditions(spec.podTemplate?.spec ?? {}, {
    ...podBasics(input),
    ...scheduling(input),
    initContainers: [initContainer(input)],
    containers: [container(input)],
    volumes: mounts(input).map(({ volume }) => volume),
  });
  return {
    metadata: {
      labels: {
        ...(!isEarlier && meshLabels(spec)),
        ...inherited.labels,
        ...labels,
        ...added?.labels,
        ...objectLabels(metadata.name),
        ...shardTemplateLabels(input),
        ...SERVING,
      },
      annotations: {
        ...meshAnnotations(spec),
        ...inherited.annotations,
        ...annotations,
        ...added?.annotations,
        ...DEFAULT_CONTAINER,
      },
    },
    spec: withSpreading(input, isEarlier ? pod : { ...pod, nodeSelector: onLinux(pod.nodeSelector) }),
  };
}

/** For all pods of a cluster. */
export function podBasics(input: DesiredStateInput): Manifest<Partial<V1PodSpec>> {
  const { metadata, spec } = input;
  return {
    serviceAccountName: metadata.name,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: TERMINATION_GRACE_SECONDS,
    securityContext: {
      runAsNonRoot: true,
      ...input.podUser,
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    },
    ...ifGiven('imagePullSecrets', spec.imagePullSecrets),
  };
}

/** With these fields of the replicas' pods, another pod can run the same image and resolve the same names. */
const SHARED_FIELDS = [
  'imagePullSecrets',
  'securityContext',
  'hostUsers',
  'dnsPolicy',
  'dnsConfig',
  'hostAliases',
];

/** `more` names further fields that the pod takes from the replicas. */
export function sharedFields(
  input: DesiredStateInput,
  more: readonly string[] = [],
): Manifest<Partial<V1PodSpec>> {
  const names = new Set([...SHARED_FIELDS, ...more]);
  return Object.fromEntries(Object.entries(podTemplate(input).spec).filter(([name]) => names.has(name)));
}

function container(input: DesiredStateInput): ReplicaContainer {
  const { spec } = input;
  return {
    name: 'node',
    image: spec.image,
    imagePullPolicy: spec.imagePullPolicy,
    args: options(input),
    env: [POD_NAME, ...paxosctlVariables(input), ...optionVariables(input), ...(spec.pod.env ?? [])],
    ports: [...ALL_PORTS, ...sentinelPorts(spec)].map((name) => ({
      name,
      containerPort: PORTS[name],
      protocol: 'TCP',
    })),
    resources: spec.resources,
    ...probes(input.tls.pods === undefined ? 'HTTP' : 'HTTPS'),
    securityContext: RESTRICTED,
    volumeMounts: volumeMounts(input),
  };
}

/** A new option is passed as a variable, so that the image of the previous release starts and ignores it. */
function optionVariables({ spec, isOpenByDefault }: DesiredStateInput): { name: string; value: string }[] {
  const { maxClusterVersion: version, quorumLossTimeoutSeconds: seconds } = spec.engine;
  const variables = [
    ...(version === undefined ? [] : [{ name: 'PAXOSKV_MAX_CLUSTER_VERSION', value: String(version) }]),
    ...(seconds === undefined ? [] : [{ name: 'PAXOSKV_QUORUM_LOSS_TIMEOUT', value: `${seconds}s` }]),
    ...(spec.auth.enabled || isOpenByDefault === true ? [] : [NO_AUTHENTICATION]),
  ];
  // The API server refuses a variable that occurs twice.
  return variables.filter(({ name }) => spec.pod.env?.some((own) => own.name === name) !== true);
}

/** So that `kubectl exec demo-0 -- paxosctl status` needs no options. */
function paxosctlVariables(input: DesiredStateInput): { name: string; value: string }[] {
  const { metadata } = input;
  const host = podHost('$(POD_NAME)', metadata.name, metadata.namespace);
  const files = mounts(input)
    .flatMap((mount) => mount.options)
    .flatMap((option) => {
      const [, name = '', file = ''] =
        /^--(cluster-secret|password|tls-cert|tls-key|tls-ca)-file=(.*)$/.exec(option) ?? [];
      const variable = `PAXOSCTL_${name.toUpperCase().replaceAll('-', '_')}_FILE`;
      return name === '' ? [] : [{ name: variable, value: file }];
    });
  const fallback =
    input.tls.pods?.allowPlaintext === true ? [{ name: 'PAXOSCTL_TLS_ALLOW_PLAINTEXT', value: 'true' }] : [];
  return [{ name: 'PAXOSCTL_ENDPOINTS', value: `${host}:${PORTS.admin}` }, ...files, ...fallback];
}

/** Executes the operator's orders before the replica starts: see `docs/internals/decisions/0031`. */
function initContainer(input: DesiredStateInput): Manifest<V1Container> {
  const { metadata, spec } = input;
  const known = mounts(input).flatMap((mount) => mount.options);
  return {
    name: 'prepare',
    image: spec.image,
    imagePullPolicy: spec.imagePullPolicy,
    command: ['paxosctl', 'prepare'],
    args: [
      `--dir=${REPLICA_DIRECTORY}`,
      `--orders=${ORDERS_FILE}`,
      '--pod=$(POD_NAME)',
      `--address=${podHost('{pod}', metadata.name, metadata.namespace)}`,
      ...(input.network.listenHost === '::' ? ['--listen-host=::'] : []),
      // During a recovery, it serves its directory to other pods.
      ...known.filter((option) => /^--(?:cluster-secret|tls-(?:cert|key|ca))-file=/.test(option)),
    ],
    // A recovery needs as much memory as the replica.
    env: [POD_NAME, { name: 'NODE_OPTIONS', value: '--max-old-space-size-percentage=75' }],
    resources: spec.resources,
    securityContext: RESTRICTED,
    volumeMounts: volumeMounts(input),
  };
}

function volumeMounts(input: DesiredStateInput): Manifest<V1VolumeMount>[] {
  return [
    { name: DATA_VOLUME, mountPath: DATA_DIRECTORY },
    ...mounts(input).map(({ volumeMount }) => volumeMount),
  ];
}

/**
 * The options are the same for all pods. With `--join`, an unjoined replica waits until it is added to a
 * cluster.
 */
function options(input: DesiredStateInput): string[] {
  const { metadata, spec } = input;
  const { dataQuota, leaseReads } = spec.engine;
  const [external] = externalAddresses(spec);
  return [
    `--dir=${REPLICA_DIRECTORY}`,
    '--join',
    // Kubernetes expands the variable.
    `--host=${podHost('$(POD_NAME)', metadata.name, metadata.namespace)}`,
    `--listen-host=${input.network.listenHost}`,
    `--drain-time=${DRAIN_SECONDS}s`,
    // Without this option, replicas would keep an earlier quota.
    `--data-quota=${dataQuota === undefined ? 0 : wholeUnits(dataQuota)}`,
    ...(leaseReads ? ['--lease'] : []),
    ...(external === undefined
      ? []
      : [`--load-balancer=${hostAndPort(external.host, external.clusterPort)}`]),
    ...sentinelOptions(input),
    ...mounts(input).flatMap((mount) => mount.options),
  ];
}

function scheduling({ spec }: DesiredStateInput): Manifest<Partial<V1PodSpec>> {
  const { nodeSelector, affinity, tolerations, priorityClassName } = spec.scheduling;
  return {
    ...ifGiven('nodeSelector', nodeSelector),
    ...ifGiven('affinity', affinity),
    ...ifGiven('tolerations', tolerations),
    ...ifGiven('priorityClassName', priorityClassName),
  };
}

export function ifGiven<Name extends string, Value>(
  name: Name,
  value: Value | undefined,
): Partial<Record<Name, Value>> {
  return value === undefined ? {} : ({ [name]: value } as Record<Name, Value>);
}
