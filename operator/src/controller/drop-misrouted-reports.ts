/**
 * After a node comes back, a pod's status may still show an IP address that now belongs to another pod. A
 * response from that address would look as if the first pod had lost its volume, and the operator would
 * remove a healthy voter.
 */
import type { ReplicaReport } from '../plan/observed.ts';

/**
 * Drops reports that may come from a different pod than the one queried. That pod then counts as not
 * responding.
 */
export function dropMisroutedReports(
  answers: ReadonlyMap<string, ReplicaReport>,
): Map<string, ReplicaReport> {
  const matching = [...answers].filter(([pod, report]) => mayBeFrom(pod, report));
  const times = new Map<string, number>();
  for (const [, { id }] of matching) times.set(id, (times.get(id) ?? 0) + 1);
  // If two pods report the same replica id, there is no way to know which report was misrouted.
  return new Map(matching.filter(([, { id }]) => times.get(id) === 1));
}

/**
 * A member's host name starts with its pod name. The rest may differ if the cluster moved to another
 * namespace.
 */
function mayBeFrom(pod: string, { id, members }: ReplicaReport): boolean {
  const own = members.find((member) => member.id === id);
  return own === undefined || own.host.split('.')[0] === pod;
}
