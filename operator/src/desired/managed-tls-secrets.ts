/** The Secrets of managed TLS, without their data, which is written only when a certificate is issued. */
import type { DesiredStateInput } from './desired-state-input.ts';
import { type OwnedObject, retainedMetadata } from './owned-object.ts';

export function managedTlsSecret(
  input: Pick<DesiredStateInput, 'metadata' | 'spec'>,
  name: string,
): OwnedObject {
  return { apiVersion: 'v1', kind: 'Secret', metadata: retainedMetadata(input, name), type: 'Opaque' };
}
