/** The Secrets of managed TLS, without their data, which is written only when a certificate is issued. */
import type { V1Secret } from '@kubernetes/client-node';
import type { DesiredStateInput } from './desired-state-input.ts';
import { type Owned, retainedMetadata } from './owned-object.ts';

export function managedTlsSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  name: string,
): Owned<V1Secret> {
  return { apiVersion: 'v1', kind: 'Secret', metadata: retainedMetadata(input, name), type: 'Opaque' };
}
