/** The kinds and the metadata of the gateways' objects. */
import type { DesiredStateInput } from '../desired-state-input.ts';
import { gatewayPodSelector, TRACKING_LABEL } from '../labels.ts';
import { gatewayName } from '../names.ts';
import { type InheritedMetadata, type ObjectHeader, ownedMetadata } from '../owned-object.ts';

const API_VERSIONS = {
  DaemonSet: 'apps/v1',
  Secret: 'v1',
  Service: 'v1',
  ServiceAccount: 'v1',
  NetworkPolicy: 'networking.k8s.io/v1',
  Certificate: 'cert-manager.io/v1',
  ServiceMonitor: 'monitoring.coreos.com/v1',
  PodMonitor: 'monitoring.coreos.com/v1',
} as const;

export function gatewayHeader(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  kind: keyof typeof API_VERSIONS,
  { name = gatewayName(input.metadata.name), ...more }: { name?: string } & Partial<InheritedMetadata> = {},
): ObjectHeader {
  const metadata = ownedMetadata(input, name, more);
  const labels = { ...metadata.labels, ...gatewayPodSelector(input.metadata.name) };
  // No Secret has the label by which Argo CD tracks its objects.
  const { [TRACKING_LABEL]: _, ...untracked } = labels;
  return {
    apiVersion: API_VERSIONS[kind],
    kind,
    metadata: { ...metadata, labels: kind === 'Secret' ? untracked : labels },
  };
}
