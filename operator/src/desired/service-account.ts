/** The ServiceAccount of the pods. It mounts no token, because the pods never access the API server. */
import { ownedMetadata, type OwnedObject } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export function serviceAccount(input: DesiredStateInput): OwnedObject {
  return {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: ownedMetadata(input, input.metadata.name),
    automountServiceAccountToken: false,
  };
}
