/**
 * Decides the next step of `paxosctl heal`. The step depends only on the cluster's status, so healing can be
 * interrupted, and can run on several machines at once.
 */
import { DIVERGENCE_REMEDY, divergenceText } from '../../lib/admin-api/divergence.ts';
import { haltText } from '../../lib/admin-api/halt.ts';
import type { MemberAddresses, MemberStatus, ReplicaStatus } from '../../lib/admin-api/replica-status.ts';
import { hostAndPort } from '../../lib/addresses.ts';

export type HealingStep =
  | { readonly kind: 'add'; readonly id: string; readonly addresses: MemberAddresses }
  | { readonly kind: 'remove' | 'promote'; readonly id: string }
  | { readonly kind: 'wait'; readonly reason: string }
  | { readonly kind: 'none' };

/** A member as the leader sees it. */
export interface Seat extends Pick<MemberStatus, 'id' | 'voter' | 'connected' | 'addresses'> {
  /** The replica that responds at the member's address. */
  readonly occupant: Pick<ReplicaStatus, 'id' | 'cluster' | 'ready' | 'halt' | 'divergence'> | undefined;
  /** True if the occupant is one of the replicas in `--endpoints`. */
  readonly isNamed: boolean;
}

export function healingStep(seats: readonly Seat[]): HealingStep {
  const steps = seats.map((seat) => stepFor(seat, seats));
  // A lost voter is removed before its replacement is promoted. With both as voters, a quorum would need all
  // others.
  for (const kind of ['add', 'remove', 'promote', 'wait']) {
    const step = steps.find((each) => each.kind === kind);
    if (step !== undefined) return step;
  }
  return { kind: 'none' };
}

function stepFor(
  { id, voter, connected, addresses, occupant, isNamed }: Seat,
  seats: readonly Seat[],
): HealingStep {
  const wait = (reason: string): HealingStep => ({
    kind: 'wait',
    reason: `member ${id} at ${hostAndPort(addresses.host, addresses.peerPort)} ${reason}`,
  });
  const rivals = seats.filter(
    (seat) =>
      seat.id !== id &&
      seat.addresses.host === addresses.host &&
      seat.addresses.peerPort === addresses.peerPort,
  );
  if (occupant === undefined)
    return wait('does not respond: start it, with an empty directory if its disk is lost');
  if (occupant.id === id) {
    if (occupant.divergence !== undefined)
      return wait(`${divergenceText(occupant.divergence)}. ${DIVERGENCE_REMEDY}`);
    if (occupant.halt !== undefined)
      return wait(
        `has halted, because ${haltText(occupant.halt)}: restart it, with an empty directory if it halts again`,
      );
    if (!connected) return wait('responds, but has no link to the leader: check its peer port and its log');
    if (voter || !isNamed) return { kind: 'none' };
    return rivals.length === 0 ? { kind: 'promote', id } : wait('is catching up');
  }
  if (connected)
    return wait(`still has a link to the leader, although replica ${occupant.id} responds at its address`);
  if (!isNamed) return wait('has lost its disk, but is not in --endpoints');
  const successor = rivals.find((seat) => seat.id === occupant.id);
  if (successor !== undefined)
    return successor.connected && occupant.ready
      ? { kind: 'remove', id }
      : wait(`stays until ${occupant.id} has caught up`);
  if (occupant.cluster !== undefined)
    return wait(`is not replaced by replica ${occupant.id}, which is not empty`);
  // A stale host name can lead from a stopped member to the empty replica of another member.
  if (seats.some((seat) => seat.id !== id && !rivals.includes(seat) && seat.occupant?.id === occupant.id))
    return wait(`is not replaced by replica ${occupant.id}, which also responds at another member's address`);
  return { kind: 'add', id: occupant.id, addresses };
}
