/** The ServiceAccount of the pods. It mounts no token, because the pods never access the API server. */
import type { V1ServiceAccount } from '@kubernetes/client-node';
import { ownedMetadata, type Owned } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export function serviceAccount(input: DesiredStateInput): Owned<V1ServiceAccount> {
  return {
    apiVersion: 'v1',
    kind: 'ServiceAccount',
    metadata: ownedMetadata(input, input.metadata.name),
    automountServiceAccountToken: false,
  };
}
