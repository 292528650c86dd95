/** How long a turn may apply when other work competes for the event loop. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ApplyShare } from './apply-share.ts';
import { APPLY_LATE_MS, APPLY_MS_MAX, LATE_APPLY_MS_MAX } from '../limits.ts';

/**
 * Returns the longest of several turns that apply one slot each. Other work takes these times before them.
 */
function longestTurnMs(backlogSlots: number, othersMs: readonly number[]): number {
  const share = new ApplyShare();
  let nowMs = 0;
  const turnsMs = othersMs.map((ms, applied) => {
    const turnMs = share.beginTurn(nowMs + ms, applied, applied + backlogSlots);
    nowMs += ms + turnMs;
    share.endTurn(nowMs);
    return turnMs;
  });
  return Math.max(...turnsMs);
}

test('turns grow only while others keep a backlog waiting', () => {
  const busy = Array.from({ length: 10 }, () => APPLY_LATE_MS / 2);
  assert.equal(longestTurnMs(100, busy), LATE_APPLY_MS_MAX);
  assert.equal(longestTurnMs(1, busy), APPLY_MS_MAX);
  assert.equal(longestTurnMs(100, [1, APPLY_LATE_MS, 1, APPLY_LATE_MS, 1]), APPLY_MS_MAX);
});
