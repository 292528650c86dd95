/**
 * The Service of the followers, which keeps reads away from the leader. While no follower is ready, it
 * selects all ready pods.
 */
import type { V1Service } from '@kubernetes/client-node';
import { serviceFor } from './client-service.ts';
import { FOLLOWER_ROLE } from './labels.ts';
import { readServiceName } from './names.ts';
import type { Owned } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export function readService(input: DesiredStateInput): Owned<V1Service> | undefined {
  const { metadata, spec, followerKnown } = input;
  if (spec.readService === undefined) return undefined;
  const role = followerKnown ? FOLLOWER_ROLE : undefined;
  return serviceFor(input, { name: readServiceName(metadata.name), purpose: 'read', role }, spec.readService);
}
