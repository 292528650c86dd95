/**
 * The archiver of a cluster with `spec.backup`: one pod that runs `paxosctl archive`, and the objects around
 * it.
 */
import type { V1Deployment, V1NetworkPolicy, V1Secret, V1Service } from '@kubernetes/client-node';
import type { BackupSpec } from '../../resource/spec/backup.ts';
import type { DesiredStateInput } from '../desired-state-input.ts';
import { archivePodSelector } from '../labels.ts';
import { clusterRelabelings, monitorKind, monitorSpec, shardRelabelings } from '../monitor.ts';
import { adminClientMounts, secretMount } from '../mounts.ts';
import { archiverName } from '../names.ts';
import { adminPeers } from '../network-policy.ts';
import {
  type ObjectHeader,
  type Owned,
  type OwnedMetadata,
  ownedMetadata,
  type OwnedObject,
} from '../owned-object.ts';
import { ifGiven } from '../pod-template.ts';
import {
  adminEndpoints,
  type ArchiveContainer,
  archivePodMetadata,
  archivePodSpec,
  besideArchiver,
  claimLabel,
} from './archive-pod.ts';
import { archiveAccess, givenOptions } from './location.ts';

export const ARCHIVER_PORT = 9479;
export const TOKEN_KEY = 'token';
/**
 * Records the pod's destination as JSON, so that reports from a pod for an earlier destination can be
 * ignored.
 */
export const DESTINATION_ANNOTATION = 'paxoskv.dev/destination';
const PORT_NAME = 'archiver';
/** A failing archiver stays alive: it reports why, and a restart would not help. */
const PROBE = { httpGet: { path: '/livez', port: PORT_NAME }, timeoutSeconds: 5, failureThreshold: 6 };
const PROOF = { ...PROBE.httpGet, httpHeaders: [{ name: 'PaxosKV-Probe', value: 'readiness' }] };
const OVERLAPPING = { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };

/** How a pod with new settings takes over from the one that runs. */
export interface Succession {
  /** The old pod runs until the new one is ready. */
  readonly overlaps: boolean;
}

/** Without the token, which is written only when its Secret is created. */
export function archiverObjects(input: DesiredStateInput): OwnedObject[] {
  const { backup, networkPolicy } = input.spec;
  if (backup === undefined) return [];
  return [
    tokenSecret(input),
    ...(networkPolicy.enabled ? [policy(input)] : []),
    archiverDeployment(input, backup, { overlaps: true }),
    ...services(input),
    ...monitoring(input),
  ];
}

/** Every object that `archiverObjects` can return for any spec. */
export function archiverReferences(cluster: string): { apiVersion: string; kind: string; name: string }[] {
  return Object.entries(API_VERSIONS).map(([kind, apiVersion]) => ({
    apiVersion,
    kind,
    name: archiverName(cluster),
  }));
}

const API_VERSIONS = {
  Deployment: 'apps/v1',
  Secret: 'v1',
  Service: 'v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  ServiceMonitor: 'monitoring.coreos.com/v1',
  PodMonitor: 'monitoring.coreos.com/v1',
} as const;

/**
 * The token only authorizes backup requests. The cluster secret must not be sent to the archiver's port,
 * which has no TLS.
 */
export function tokenSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  token?: string,
): Owned<V1Secret> {
  return {
    ...objectOf(input, 'Secret'),
    ...(token === undefined ? {} : { data: { [TOKEN_KEY]: btoa(token) } }),
  };
}

/**
 * A new pod starts on the node of the pod that uses the same claim. It becomes ready only when its destination
 * has a backup, and it has written a log file there and read it back.
 */
export function archiverDeployment(
  input: DesiredStateInput,
  backup: BackupSpec,
  { overlaps }: Succession,
): Owned<V1Deployment> {
  const { name } = input.metadata;
  const { volume } = backup.destination;
  const container: ArchiveContainer = {
    name: 'archiver',
    command: ['paxosctl', 'archive'],
    args: givenOptions({
      schedule: backup.schedule,
      keep: backup.keep,
      'keep-days': backup.keepDays,
      endpoints: adminEndpoints(input),
      'listen-host': input.network.listenHost,
      port: ARCHIVER_PORT,
    }),
    ports: [{ name: PORT_NAME, containerPort: ARCHIVER_PORT, protocol: 'TCP' }],
    resources: backup.resources,
    livenessProbe: { ...PROBE, periodSeconds: 20 },
    readinessProbe: { ...PROBE, httpGet: PROOF, periodSeconds: 2 },
  };
  const mounts = [
    ...adminClientMounts(input),
    secretMount('token', archiverName(name), { 'token-file': TOKEN_KEY }),
  ];
  const access = archiveAccess(backup.destination, 'to');
  const affinity = volume === undefined ? {} : besideArchiver(volume.claimName);
  const { labels, annotations } = archivePodMetadata(input, 'archiver', access);
  return {
    ...objectOf(input, 'Deployment'),
    spec: {
      // There is nothing to archive before the bootstrap and during hibernation.
      replicas: input.podCount > 0 && input.voterCount > 0 ? 1 : 0,
      strategy: overlaps ? OVERLAPPING : { type: 'Recreate' },
      revisionHistoryLimit: 1,
      selector: selectorOf(input),
      template: {
        metadata: {
          labels: { ...labels, ...(volume && claimLabel(volume.claimName)) },
          annotations: { ...annotations, [DESTINATION_ANNOTATION]: JSON.stringify(backup.destination) },
        },
        spec: archivePodSpec(input, { container, mounts, access, affinity }),
      },
    },
  };
}

function policy(input: DesiredStateInput): Owned<V1NetworkPolicy> {
  const rule = { ...ifGiven('from', adminPeers(input)), ports: [{ port: ARCHIVER_PORT, protocol: 'TCP' }] };
  const replicators = { podSelector: { matchLabels: archivePodSelector(input.metadata.name, 'replicator') } };
  const ingress = input.spec.shardOf?.split === undefined ? [rule] : [rule, { ...rule, from: [replicators] }];
  return {
    ...objectOf(input, 'NetworkPolicy'),
    spec: { podSelector: selectorOf(input), policyTypes: ['Ingress'], ingress },
  };
}

/** The monitor has the same kind as the replicas' monitor, and adds the same cluster label to its series. */
function monitoring(input: DesiredStateInput): OwnedObject[] {
  const kind = monitorKind(input);
  if (kind === undefined) return [];
  const { labels, interval } = input.spec.monitoring;
  const relabelings = [...clusterRelabelings(input.metadata.name), ...shardRelabelings(input)];
  const endpoint = { port: PORT_NAME, path: '/metrics', interval, relabelings };
  return [
    { ...objectOf(input, kind, labels), spec: monitorSpec(kind, selectorOf(input).matchLabels, endpoint) },
  ];
}

/**
 * A ServiceMonitor needs it, and so do the replicators of a split, which wait until the new shard is
 * archived.
 */
function services(input: DesiredStateInput): Owned<V1Service>[] {
  const { spec } = input;
  if (monitorKind(input) !== 'ServiceMonitor' && spec.shardOf?.split === undefined) return [];
  const ports = [
    { name: PORT_NAME, port: ARCHIVER_PORT, targetPort: PORT_NAME, protocol: 'TCP', appProtocol: 'http' },
  ];
  return [
    {
      ...objectOf(input, 'Service'),
      spec: {
        clusterIP: 'None',
        selector: selectorOf(input).matchLabels,
        ports,
        // The archiver is not ready during its first backup, whose progress keeps the split from timing out.
        ...(spec.shardOf?.split && { publishNotReadyAddresses: true }),
      },
    },
  ];
}

function selectorOf({ metadata }: Pick<DesiredStateInput, 'metadata'>): {
  matchLabels: OwnedMetadata['labels'];
} {
  return { matchLabels: archivePodSelector(metadata.name, 'archiver') };
}

function objectOf(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  kind: keyof typeof API_VERSIONS,
  labels: OwnedMetadata['labels'] = {},
): ObjectHeader {
  const metadata = ownedMetadata(input, archiverName(input.metadata.name), { labels });
  return {
    apiVersion: API_VERSIONS[kind],
    kind,
    metadata: { ...metadata, labels: { ...metadata.labels, ...selectorOf(input).matchLabels } },
  };
}
