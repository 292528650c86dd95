/** The events of a reconcile: its steps, and what has changed in the status. */
import { isUnrequested, withoutOtherShards } from '../resource/status/conditions.ts';
import { backupEvents } from './backup-status.ts';
import type { Plan } from './cluster-state.ts';
import { refusesWrites } from './conditions/writable.ts';
import type { Condition, PlannedEvent } from './decision.ts';
import { isHibernationReason } from './hibernation.ts';
import type { Observed, RecordedStatus } from './observed.ts';
import { OOM_KILLED, podFailureEvents } from './pod-trouble.ts';
import { standbyEvents } from './standby/standby-status.ts';
import { LIMIT_BELOW_DATA } from './steps/memory-limit.ts';
import { restoreEvents } from './steps/restore.ts';
import { shardRestoreEvents } from './steps/shard-restore-status.ts';
import { expansionEvents } from './storage/wanted-storage.ts';

export function eventsOf(observed: Observed, { step, waiting }: Plan, next: RecordedStatus): PlannedEvent[] {
  const events = [
    ...restoreEvents(observed.status.restore, next.restore),
    ...shardRestoreEvents(observed.status.shardRestore, next.shardRestore),
    ...standbyEvents(observed.status.standby, next.standby),
    ...backupEvents(observed.status, next),
    ...podFailureEvents(observed, next),
    ...expansionEvents(observed, next),
  ];
  // A step that is refused or stuck gets one event, not one for each reconcile.
  const reported = new Set(observed.status.conditions.map(({ message }) => withoutOtherShards(message)));
  if (step?.event !== undefined && step.actions.length > 0)
    if (step.needsPerson !== true || !reported.has(step.event.message)) events.push(step.event);
  for (const { event } of waiting)
    if (event !== undefined && !reported.has(event.message)) events.push(event);
  for (const condition of next.conditions) {
    const { status, reason, message } = condition;
    const last = observed.status.conditions.find((each) => each.type === condition.type);
    const type = last?.status === status && last.reason === reason ? undefined : eventType(condition, last);
    if (type !== undefined) events.push({ type, reason, message });
  }
  return events;
}

/** For a condition that has changed. Undefined if the change gets no event. */
function eventType(condition: Condition, last: Condition | undefined): PlannedEvent['type'] | undefined {
  const { type, status, reason } = condition;
  if (isUnrequested(condition)) return undefined;
  if (type === 'QuorumAvailable') {
    if (status === 'True' || isHibernationReason(reason)) return 'Normal';
    return status === 'False' && reason !== 'NotFounded' ? 'Warning' : undefined;
  }
  if (type === 'StandbyReady')
    return status === 'False' && reason !== 'SwitchingOver' ? 'Warning' : undefined;
  if (refusesWrites(condition)) return 'Warning';
  if (last !== undefined && refusesWrites(last) && status === 'True') return 'Normal';
  // These two reasons have events of their own.
  const isReported = reason === OOM_KILLED || reason === LIMIT_BELOW_DATA;
  return type === 'MemorySufficient' && status === 'False' && !isReported ? 'Warning' : undefined;
}
