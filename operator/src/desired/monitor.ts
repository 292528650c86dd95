/**
 * The ServiceMonitor or PodMonitor, with which Prometheus scrapes the admin ports of all pods, ready or not.
 */
import { CLUSTER_LABEL, podSelector } from './labels.ts';
import { serviceHost } from './names.ts';
import { ownedMetadata, type OwnedObject } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { rootName, shardLabels } from './shard-labels.ts';

/** Only this Service has the admin port. */
const PEER_SERVICE_LABEL = { 'paxoskv.dev/service': 'peers' };

/**
 * Pod labels that become labels of the metrics: `paxoskv_dev_cluster`. The name `cluster` usually means the
 * Kubernetes cluster. A Prometheus that copies all pod labels uses the same name.
 */
const SERIES_LABELS = [CLUSTER_LABEL];

/** Adds the same label to the series of the cluster's other pods, which lack `CLUSTER_LABEL`. */
export function clusterRelabelings(cluster: string): object[] {
  return [{ action: 'replace', targetLabel: 'paxoskv_dev_cluster', replacement: cluster }];
}

/** Adds `paxoskv_dev_shard_of` and `paxoskv_dev_shard` to the series of a shard. */
export function shardRelabelings(cluster: Pick<DesiredStateInput, 'metadata' | 'spec'>): object[] {
  return Object.entries(shardLabels(cluster)).map(([label, replacement]) => ({
    action: 'replace',
    targetLabel: label.replaceAll(/\W/g, '_'),
    replacement,
  }));
}

type MonitorKind = 'ServiceMonitor' | 'PodMonitor';

/** Undefined if the spec asks for no monitor, or if its kind does not exist. */
export function monitorKind({ spec, served }: DesiredStateInput): MonitorKind | undefined {
  const { monitor: kind } = spec.monitoring;
  if (kind === 'None') return undefined;
  return (kind === 'PodMonitor' ? served.podMonitor : served.serviceMonitor) ? kind : undefined;
}

export function monitorSpec(kind: MonitorKind, matchLabels: object, scraped: object): object {
  return {
    selector: { matchLabels },
    [kind === 'PodMonitor' ? 'podMetricsEndpoints' : 'endpoints']: [scraped],
  };
}

export function monitor(input: DesiredStateInput): OwnedObject | undefined {
  const kind = monitorKind(input);
  if (kind === undefined) return undefined;
  const { name } = input.metadata;
  const { labels = {} } = input.spec.monitoring;
  const matchLabels = { ...podSelector(name), ...(kind === 'ServiceMonitor' && PEER_SERVICE_LABEL) };
  return {
    apiVersion: 'monitoring.coreos.com/v1',
    kind,
    metadata: ownedMetadata(input, name, { labels }),
    spec: { ...monitorSpec(kind, matchLabels, endpoint(input)), podTargetLabels: SERIES_LABELS },
  };
}

function endpoint({ metadata, spec, tls }: DesiredStateInput): object {
  const relabelings = shardRelabelings({ metadata, spec });
  const plain = {
    port: 'admin',
    path: '/metrics',
    interval: spec.monitoring.interval,
    ...(relabelings.length > 0 && { relabelings }),
  };
  if (tls.clients === undefined) return { ...plain, scheme: 'http' };
  const name = tls.clients.secretName;
  return {
    ...plain,
    scheme: 'https',
    tlsConfig: {
      ca: { secret: { name, key: 'ca.crt' } },
      // Prometheus connects to IP addresses, which the certificate does not have.
      serverName: serviceHost(rootName({ metadata, spec }), metadata.namespace),
    },
  };
}
