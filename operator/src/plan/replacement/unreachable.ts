/** Tracks how long a healthy quorum has been unable to reach a member. */
import { type ClusterView, type Member, memberName, quorumOf } from '../cluster-view.ts';
import type { Observed, ObservedPod, RecordedMember } from '../observed.ts';
import { hasContainerTrouble } from '../pod-trouble.ts';
import { delaySeconds, manualRemedy, replaceCommand } from './policy.ts';

/** A pod that merely restarts is back within this time, so nobody should be advised to replace it. */
const RESTART_MS = 60_000;

/** The status keeps this time between reconciles. Any observation without such a quorum resets it. */
export function unreachableSinceMs(
  member: Member,
  observed: Observed,
  view: ClusterView,
): number | undefined {
  if (member.connected || member.volumeLost || hasDiverged(member, observed)) return undefined;
  const witnesses = view.voters.filter(
    ({ caughtUp, report }) =>
      caughtUp && report?.members.some(({ id, connected }) => id === member.id && !connected) === true,
  );
  if (witnesses.length < quorumOf(view.voters.length)) return undefined;
  const sinceMs = lastRecord(member, observed)?.unreachableSinceMs;
  const { pod } = member;
  // The status of a pod on a dead node is stale, and explains nothing.
  if (
    pod === undefined ||
    !isExplained(pod, observed) ||
    isNodeDown(pod.node ?? nodeOf(member, observed), observed)
  )
    return sinceMs ?? observed.nowMs;
  return observed.infrastructure === undefined ? sinceMs : undefined;
}

/**
 * A diverged member may have the only copy of acknowledged writes, so it is replaced only on request. The
 * same holds for one that its peers refuse because it has another history. The status remembers this until
 * the member is connected again.
 */
export function hasDiverged(member: Member, observed: Observed): boolean {
  if (member.report?.divergence !== undefined) return true;
  if (member.connected) return false;
  const differences = [...observed.reports.values()].flatMap((report) => report.differences ?? []);
  return (
    differences.some((text) => text.includes(member.id)) || lastRecord(member, observed)?.diverged === true
  );
}

/** A new volume does not help a replica that crashes, is loading its data, or may have a faulty template. */
function isExplained(pod: ObservedPod, { pods }: Observed): boolean {
  return (
    hasContainerTrouble(pod) ||
    pod.loading === true ||
    !pods.some(({ ready, revision }) => ready && revision === pod.revision)
  );
}

/** Whether the node is known to be deleted or not ready. */
export function isNodeDown(node: string | undefined, { infrastructure }: Observed): boolean {
  if (node === undefined || infrastructure?.forbidden !== false) return false;
  return infrastructure.nodes.find(({ name }) => name === node)?.readySinceMs === undefined;
}

/** The node on which the member last ran. Its pod may be waiting for a node, or belong to its successor. */
export function nodeOf(member: Member, observed: Observed): string | undefined {
  const current = member.pod?.node;
  return member.report === undefined ? (lastRecord(member, observed)?.node ?? current) : current;
}

function lastRecord({ id }: Member, { status }: Observed): RecordedMember | undefined {
  return status.members.find((each) => each.id === id);
}

/** Names the node and the remedy of each unreachable member. */
export function unreachableAdvice(observed: Observed, view: ClusterView): string[] {
  const { replacement } = observed.status;
  return view.members.flatMap((member) => {
    const node = nodeOf(member, observed);
    const sinceMs = unreachableSinceMs(member, observed, view);
    if (node === undefined || sinceMs === undefined) return [];
    if (observed.nowMs - sinceMs < RESTART_MS && !isNodeDown(node, observed)) return [];
    const pod = memberName(member, observed.name);
    const remedy =
      replacement?.phase === 'Running' && replacement.pod === pod
        ? 'The operator is replacing it'
        : (manualRemedy(pod, observed) ??
          `The operator replaces it after ${delaySeconds(observed)} s. To replace it now, run "${replaceCommand(pod, observed)}"`);
    return [`${pod} on the node ${node} is unreachable. ${remedy}`];
  });
}
