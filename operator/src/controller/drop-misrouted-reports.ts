/**
 * After a node returns, a pod's status may still have an IP address that belongs to another pod by now. Its
 * answer would look as if the first pod had lost its volume, and the operator would remove a healthy voter.
 */
import type { ReplicaReport } from '../plan/observed.ts';

/**
 * Drops answers that may come from another pod than the one that was asked. A dropped answer counts as none.
 */
export function dropMisroutedReports(
  answers: ReadonlyMap<string, ReplicaReport>,
): Map<string, ReplicaReport> {
  const matching = [...answers].filter(([pod, report]) => mayBeFrom(pod, report));
  const times = new Map<string, number>();
  for (const [, { id }] of matching) times.set(id, (times.get(id) ?? 0) + 1);
  // If two pods answer as the same replica, it is unknown which answer was misrouted.
  return new Map(matching.filter(([, { id }]) => times.get(id) === 1));
}

/**
 * A member's host name begins with its pod. The rest may differ after a cluster moved to another namespace.
 */
function mayBeFrom(pod: string, { id, members }: ReplicaReport): boolean {
  const own = members.find((member) => member.id === id);
  return own === undefined || own.host.split('.')[0] === pod;
}
