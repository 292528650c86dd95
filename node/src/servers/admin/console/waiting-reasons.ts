/** Describes what a member is waiting for, for the table of members. */
import { groupedCount } from '../../../../lib/counted.ts';
import type { ReplicaView } from './replica-view.ts';

/** A healthy cluster can have this many slots in flight. */
export const LAG_SLOTS_NOTABLE = 64;

export function waitsFor({
  voter,
  state,
  alive,
  why,
  lagSlots,
  linked,
  status,
}: Omit<ReplicaView, 'waitsFor'>): string[] {
  if (state === 'lost') return [`a replacement: ${why}`];
  if (state === 'refuses') return ['the cluster secret that this replica knows'];
  if (status === undefined) return [alive ? `its admin port: ${why}` : `a diagnosis: ${why}`];
  const waits: string[] = [];
  if (status.role === 'candidate') waits.push('the votes of a quorum');
  else if (status.role === 'stranger') waits.push('a cluster to join');
  else if (status.leader === undefined) waits.push('a leader');
  if (linked === false) waits.push('a connection to the leader');
  if (lagSlots !== undefined && lagSlots > LAG_SLOTS_NOTABLE)
    waits.push(`${groupedCount(lagSlots, 'slot')} from the leader`);
  const unapplied = status.chosen - status.applied;
  if (unapplied > LAG_SLOTS_NOTABLE) waits.push(`CPU time to apply ${groupedCount(unapplied, 'slot')}`);
  const inFlight = status.durable - status.chosen;
  if (status.role === 'leader' && inFlight > LAG_SLOTS_NOTABLE) {
    waits.push(`a quorum to accept ${groupedCount(inFlight, 'slot')}`);
  }
  if (!voter && waits.length === 0 && lagSlots !== undefined) waits.push('its promotion to voter');
  if (!status.ready && waits.length === 0) waits.push(...status.unreadyReasons);
  return waits;
}
