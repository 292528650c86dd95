import { withoutOtherShards } from '../../resource/status/conditions.ts';
import { backupFailure, steadyMessage } from '../backup-status.ts';
import type { ClusterState } from '../cluster-state.ts';
import type { Condition } from '../decision.ts';
import type { ArchiverReport, Observed } from '../observed.ts';

/** An election or a replica restart interrupts log archiving for less than this. */
const LOG_PATIENCE_MS = 120_000;
/** The time allowed for the archiver to retry after the replicas have started. */
const RETRY_PATIENCE_MS = 30_000;

type Finding = Omit<Condition, 'type'>;

/**
 * Whether the archive can restore the cluster as it was a moment ago. It affects no other condition, since
 * clients are served either way.
 */
export function backupsReady(state: ClusterState): Condition {
  const type = 'BackupsReady';
  const { message, ...finding } = withSettings(findingOf(state), state.observed);
  const { status, generation } = state.observed;
  const before = status.conditions.find(
    (each) => each.type === type && each.observedGeneration === generation,
  );
  return { type, ...finding, message: steadyMessage(message, withoutOtherShards(before?.message ?? '')) };
}

/** Adds what is wrong with new settings, and what applies in their place. */
function withSettings(finding: Finding, { archiver, spec, nowMs }: Observed): Finding {
  if (archiver === undefined || spec.hibernated) return finding;
  const { predecessor, scheduleFault } = archiver;
  const goesOn = predecessor !== undefined && reported(predecessor, nowMs).status === 'True';
  const message =
    goesOn && finding.status !== 'True'
      ? `the previous archiver keeps writing to ${predecessor.destination} until the new one works: ${finding.message}`
      : finding.message;
  if (scheduleFault === undefined) return { ...finding, message };
  const more = finding.status === 'False' ? `; also, ${message}` : '';
  return { status: 'False', reason: 'InvalidSchedule', message: scheduleFault + more };
}

function findingOf({ observed, clusterId }: ClusterState): Finding {
  const { archiver, spec, name, nowMs } = observed;
  if (archiver === undefined)
    return { status: 'False', reason: 'NotAskedFor', message: 'no backups are taken: set spec.backup' };
  if (spec.hibernated)
    return { status: 'Unknown', reason: 'Hibernated', message: 'the archiver is stopped with the replicas' };
  if (archiver.report?.cluster === null && !hasServedAWhile(observed))
    return {
      status: 'Unknown',
      reason: 'WaitingForReplicas',
      message: 'the archiver is waiting for the replicas',
    };
  if (archiver.report !== undefined) return reported(archiver.report, nowMs);
  if (archiver.trouble !== undefined)
    return { status: 'False', reason: 'ArchiverFailing', message: `${name}-archiver: ${archiver.trouble}` };
  return clusterId === undefined
    ? {
        status: 'Unknown',
        reason: 'NotFounded',
        message: 'the archiver starts when the cluster is bootstrapped',
      }
    : {
        status: 'Unknown',
        reason: 'NoAnswer',
        message: `waiting for the pod of the Deployment ${name}-archiver to respond`,
      };
}

function hasServedAWhile({ status, nowMs }: Observed): boolean {
  const available = status.conditions.find(({ type }) => type === 'Available');
  return available?.status === 'True' && nowMs - available.sinceMs >= RETRY_PATIENCE_MS;
}

function reported(report: ArchiverReport, nowMs: number): Finding {
  const { errors, untilMs, logTimeLeadMs = 0 } = report;
  const failure = backupFailure(report);
  if (failure !== null) return { status: 'False', reason: 'BackupFailed', message: failure };
  if (untilMs === undefined)
    return {
      status: 'Unknown',
      reason: 'NoBackupYet',
      message: 'the first backup is not complete yet',
    };
  if (nowMs - (untilMs - logTimeLeadMs) > LOG_PATIENCE_MS)
    return {
      status: 'False',
      reason: 'LogArchiveBehind',
      message: errors.log ?? 'the archived log is more than two minutes behind',
    };
  if (errors.retention !== null)
    return { status: 'False', reason: 'RetentionFailed', message: errors.retention };
  return {
    status: 'True',
    reason: 'Archiving',
    message: 'the last backup succeeded, and the log is being archived',
  };
}
