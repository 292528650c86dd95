/**
 * The ServiceMonitor or PodMonitor, with which Prometheus scrapes the admin ports of all pods, ready or not.
 */
import { CLUSTER_LABEL, podSelector } from './labels.ts';
import { serviceHost } from './names.ts';
import { ownedMetadata, type OwnedObject } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';
import { rootName, shardLabels } from './sharding/shard-labels.ts';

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

/** Undefined if the spec asks for none, or if its kind does not exist. */
export function monitor(input: DesiredStateInput): OwnedObject | undefined {
  const { spec, served } = input;
  switch (spec.monitoring.monitor) {
    case 'None':
      return undefined;
    case 'ServiceMonitor':
      return served.serviceMonitor ? serviceMonitor(input) : undefined;
    case 'PodMonitor':
      return served.podMonitor ? podMonitor(input) : undefined;
  }
}

function serviceMonitor(input: DesiredStateInput): OwnedObject {
  const selector = { matchLabels: { ...podSelector(input.metadata.name), ...PEER_SERVICE_LABEL } };
  return monitorOf(input, 'ServiceMonitor', { selector, endpoints: [endpoint(input)] });
}

function podMonitor(input: DesiredStateInput): OwnedObject {
  const selector = { matchLabels: podSelector(input.metadata.name) };
  return monitorOf(input, 'PodMonitor', { selector, podMetricsEndpoints: [endpoint(input)] });
}

function monitorOf(input: DesiredStateInput, kind: string, spec: object): OwnedObject {
  const { labels } = input.spec.monitoring;
  return {
    apiVersion: 'monitoring.coreos.com/v1',
    kind,
    metadata: ownedMetadata(input, input.metadata.name, labels === undefined ? {} : { labels }),
    spec: { ...spec, podTargetLabels: SERIES_LABELS },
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
