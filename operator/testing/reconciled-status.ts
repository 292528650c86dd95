/**
 * The status after reconciles, with the conditions and the summary that the controller adds to the plan's.
 */
import assert from 'node:assert/strict';
import { withHealth } from '../src/plan/conditions/health.ts';
import { decide } from '../src/plan/decide.ts';
import type { Observed, RecordedCondition, RecordedStatus } from '../src/plan/observed.ts';
import type { ConditionType } from '../src/resource/status/conditions.ts';

export function statusAfter(observed: Observed): RecordedStatus {
  return withHealth(decide(observed).status, observed);
}

/** `observed`, with the status that a reconcile of `earlier` has left. */
export function following(earlier: Observed, observed: Observed): Observed {
  return { ...observed, status: statusAfter(earlier) };
}

export function conditionAfter(observed: Observed, type: ConditionType): RecordedCondition {
  const condition = statusAfter(observed).conditions.find((each) => each.type === type);
  assert.ok(condition, `the status has the condition ${type}`);
  return condition;
}

/** Such as `Warning DiskFull`. */
export function eventsAfter(observed: Observed): string[] {
  return decide(observed).events.map(({ type, reason }) => `${type} ${reason}`);
}
