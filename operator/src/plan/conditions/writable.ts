import { MIGRATION_ADVICE, type RefusalCause } from '../../../../node/lib/admin-api/capacity.ts';
import { NOT_PRIMARY, withoutOtherShards } from '../../resource/status/conditions.ts';
import { steadyMessage } from '../backup-status.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { ClusterView } from '../cluster-view.ts';
import type { Condition } from '../decision.ts';
import type { Observed } from '../observed.ts';
import { kubectlCommand } from '../../resource/kubectl-command.ts';
import type { Reason } from '../../resource/status/reasons.ts';

/** A queue at its quota accepts and refuses writes many times a second. The status changes less often. */
const REFUSAL_MS_MIN = 30_000;

const REFUSALS = {
  quota: {
    reason: 'QuotaReached',
    advice:
      'Delete keys, set an eviction policy for a cache, or raise the quota: spec.engine.dataQuota or spec.databases if you have set one, and otherwise spec.storage.size or spec.resources.limits.memory',
  },
  disk: { reason: 'DiskFull', advice: 'Raise spec.storage.size, or delete keys' },
  memory: { reason: 'MemoryLow', advice: 'If this recurs, raise spec.resources.limits.memory' },
} satisfies Record<RefusalCause, { reason: Reason; advice: string }>;

const AWAITING_STANDBY = 'AwaitingStandby';
const MIGRATION_UNFINISHED = 'MigrationUnfinished';

/** Whether a primary serves clients, and refuses writes. */
export function refusesWrites({ type, reason }: Pick<Condition, 'type' | 'reason'>): boolean {
  return (
    type === 'Writable' &&
    (reason === AWAITING_STANDBY || reason === MIGRATION_UNFINISHED || lacksRoom(reason))
  );
}

function lacksRoom(reason: string): boolean {
  return Object.values(REFUSALS).some((refusal) => refusal.reason === reason);
}

function awaitedStandby(observed: Observed, { leader, leaderPod }: ClusterView): Condition | undefined {
  const awaited = leader.report?.replication?.awaitedStandbys ?? [];
  if (awaited.length === 0) return undefined;
  const resume = ['paxosctl', 'resume-writes', '--standby-is-not-promoted'];
  return {
    type: 'Writable',
    status: 'False',
    reason: AWAITING_STANDBY,
    message: `this primary has restarted, and accepts no writes until it has news of standby ${awaited.join(', ')}, which may have been promoted. Let the two clusters reach each other, or make sure that it was not promoted and run "${kubectlCommand(observed, 'exec', leaderPod, '--', ...resume)}"`,
  };
}

/**
 * Whether writes that add data are accepted. `Ready` must not depend on this: Flux and Helm would roll back
 * the change that makes room.
 */
export function writable({ observed, view }: ClusterState, available: Condition): Condition {
  const type = 'Writable';
  if (available.status !== 'True') return { ...available, type };
  if (view === undefined)
    return {
      type,
      status: 'Unknown',
      reason: 'NoAnswer',
      message: 'the leader is not responding to the operator',
    };
  const role = view.leader.report?.replication?.role ?? 'primary';
  if (role !== 'primary')
    return {
      type,
      status: 'False',
      reason: NOT_PRIMARY,
      message: `only a primary accepts writes, and this cluster has the role ${role}`,
    };
  const awaiting = awaitedStandby(observed, view);
  if (awaiting !== undefined) return awaiting;
  const migration = view.leader.report?.unfinishedMigration;
  if (migration !== undefined)
    return {
      type,
      status: 'False',
      reason: MIGRATION_UNFINISHED,
      message: `${migration} ${MIGRATION_ADVICE}`,
    };
  // A replica that is low on memory refuses only its own clients, and one that is not ready has none.
  const serving = [view.leader, ...view.members.filter(({ caughtUp }) => caughtUp)];
  const [refused] = serving.flatMap(({ report }) => report?.writesRefused ?? []);
  const before = observed.status.conditions.find(
    (each) => each.type === type && each.observedGeneration === observed.generation,
  );
  const lastMessage = withoutOtherShards(before?.message ?? '');
  if (
    refused === undefined &&
    before !== undefined &&
    lacksRoom(before.reason) &&
    observed.nowMs - before.sinceMs < REFUSAL_MS_MIN
  )
    return { type, status: 'False', reason: before.reason, message: lastMessage };
  if (refused !== undefined) {
    const { reason, advice } = REFUSALS[refused.cause];
    return {
      type,
      status: 'False',
      reason,
      message: steadyMessage(`${refused.message} ${advice}`, lastMessage),
    };
  }
  return { type, status: 'True', reason: 'AcceptsWrites', message: 'the cluster accepts writes' };
}
