/**
 * The Service of the leader, for clients that want to avoid the hop from a follower. While no leader is
 * known, it selects all ready pods.
 */
import type { V1Service } from '@kubernetes/client-node';
import { serviceFor } from './client-service.ts';
import { LEADER_ROLE } from './labels.ts';
import { leaderServiceName } from './names.ts';
import type { Owned } from './owned-object.ts';
import type { DesiredStateInput } from './desired-state-input.ts';

export function leaderService(input: DesiredStateInput): Owned<V1Service> {
  const name = leaderServiceName(input.metadata.name);
  const role = input.leaderKnown ? LEADER_ROLE : undefined;
  const service = serviceFor(
    input,
    { name, purpose: 'leader', role },
    input.spec.writeService ?? { type: 'ClusterIP' },
  );
  // An evicted leader fails its readiness probe after 2 s, but serves for the whole drain time. It is the
  // only endpoint until the operator has reacted, so it must stay in the Service.
  return input.leaderKnown
    ? { ...service, spec: { ...service.spec, publishNotReadyAddresses: true } }
    : service;
}
