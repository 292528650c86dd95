/** The common parts of the pods that run `paxosctl`, such as the archiver and the restore pod. */
import type { V1Affinity, V1Container, V1EnvVar, V1PodSpec } from '@kubernetes/client-node';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { type ArchiveComponent, archivePodSelector } from '../labels.ts';
import type { Manifest } from '../manifest.ts';
import { meshAnnotations, meshLabels } from '../mesh.ts';
import type { Mount } from '../mounts.ts';
import { podHost, podName } from '../names.ts';
import { onLinux } from '../node-selection.ts';
import { type InheritedMetadata, inheritedMetadata } from '../owned-object.ts';
import { ifGiven, podBasics, podTemplate, RESTRICTED, sharedFields } from '../pod-template.ts';
import { PORTS } from '../ports.ts';
import type { ArchiveAccess } from './location.ts';
import { shardTemplateLabels } from '../shard-labels.ts';

/**
 * Omits the labels that users select replicas by. An anti-affinity rule that matched this pod would keep a
 * replica off its node.
 */
export function archivePodMetadata(
  { metadata, spec }: DesiredStateInput,
  component: ArchiveComponent,
  { podLabels }: ArchiveAccess,
): InheritedMetadata {
  const inherited = inheritedMetadata({ spec });
  const labels = {
    ...meshLabels(spec),
    ...inherited.labels,
    ...podLabels,
    'app.kubernetes.io/name': `paxoskv-${component}`,
    'app.kubernetes.io/part-of': 'paxoskv',
    'app.kubernetes.io/managed-by': 'paxoskv-operator',
    ...archivePodSelector(metadata.name, component),
    ...shardTemplateLabels({ metadata, spec }),
  };
  return {
    labels,
    annotations: { ...meshAnnotations(spec), ...inherited.annotations, ...spec.pod.annotations },
  };
}

/**
 * These fields are copied from the replica pods, whether they come from `spec.scheduling` or
 * `spec.podTemplate`, because the restore pod determines the node of a volume.
 */
const PLACEMENT_FIELDS = ['tolerations', 'priorityClassName', 'schedulerName', 'runtimeClassName'];

export type ArchiveContainer = Manifest<V1Container & { args: string[] }>;

interface ArchivePod {
  readonly container: ArchiveContainer;
  readonly access: ArchiveAccess;
  readonly mounts: readonly Mount[];
  readonly affinity?: Manifest<V1Affinity>;
}

/** One container with the image and the user of the replicas, on the nodes that they may use. */
export function archivePodSpec(
  input: DesiredStateInput,
  { container, access, mounts: own, affinity }: ArchivePod,
): Manifest<V1PodSpec> {
  const { image, imagePullPolicy, pod } = input.spec;
  const { spec: ofReplicas } = podTemplate(input);
  const mounts = [...own, ...access.mounts];
  return {
    ...podBasics(input),
    ...ifGiven('serviceAccountName', access.serviceAccountName),
    ...sharedFields(input, PLACEMENT_FIELDS),
    nodeSelector: onLinux(ofReplicas.nodeSelector),
    affinity: { ...ifGiven('nodeAffinity', ofReplicas.affinity?.nodeAffinity), ...affinity },
    containers: [
      {
        ...container,
        image,
        imagePullPolicy,
        args: [...access.options, ...container.args, ...mounts.flatMap(({ options }) => options)],
        ...ifGiven('env', variablesOf(pod.env, access)),
        securityContext: RESTRICTED,
        // The operator quotes it in the status.
        terminationMessagePolicy: 'FallbackToLogsOnError',
        volumeMounts: mounts.map(({ volumeMount }) => volumeMount),
      },
    ],
    volumes: mounts.map(({ volume }) => volume),
  };
}

/**
 * The archive's environment variables override those in `spec.pod.env`. Lowercase variants are removed too,
 * because they would take precedence.
 */
function variablesOf(
  ofReplicas: DesiredStateInput['spec']['pod']['env'],
  { variables }: ArchiveAccess,
): readonly Manifest<V1EnvVar>[] | undefined {
  if (variables.length === 0) return ofReplicas;
  const names = new Set(variables.map(({ name }) => name));
  return [...(ofReplicas ?? []).filter(({ name }) => !names.has(name.toUpperCase())), ...variables];
}

export const CLAIM_LABEL = 'paxoskv.dev/archive-claim';

/**
 * The label of an archiver pod, which lets another pod with the same claim be scheduled on the same node. A
 * label value has at most 63 characters.
 */
export function claimLabel(claimName: string): Readonly<Record<string, string>> {
  return { [CLAIM_LABEL]: claimName.slice(-63).replace(/^[-.]+/, '') };
}

/**
 * An affinity for the archiver's node, because only one node can mount a ReadWriteOnce volume. It is only a
 * preference, since the archiver may have been deleted with its cluster, or its node may have failed.
 */
export function besideArchiver(claim: string): Manifest<V1Affinity> {
  const podAffinityTerm = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: claimLabel(claim) },
  };
  return {
    podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] },
  };
}

/**
 * The value of `--endpoints` for the cluster's own replicas. While a single replica moves to a new volume,
 * only the spare may respond.
 */
export function adminEndpoints({
  metadata: { name, namespace },
  spec,
  podCount = 0,
}: Pick<DesiredStateInput, 'metadata' | 'spec'> & { readonly podCount?: number }): string {
  const length = Math.max(spec.replicas, Math.min(podCount, 2));
  const endpointOf = (ordinal: number): string =>
    `${podHost(podName(name, ordinal), name, namespace)}:${PORTS.admin}`;
  return Array.from({ length }, (_, ordinal) => endpointOf(ordinal)).join(',');
}
