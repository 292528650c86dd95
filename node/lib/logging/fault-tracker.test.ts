import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FaultTracker } from './fault-tracker.ts';

test('a persistent fault is logged at growing intervals, immediately for a new reason, and on recovery', () => {
  let nowMs = 0;
  const faults = new FaultTracker({ nowMs: () => nowMs, clockMs: () => nowMs });
  const logged: string[] = [];
  const note = (reason: string) =>
    faults.failed('peer', reason, (since) => logged.push(`${nowMs / 1_000} s: ${reason} since ${since}`));
  const over = () => faults.recovered('peer', (seconds) => logged.push(`over after ${seconds} s`));
  note('refused');
  nowMs = 1_000;
  over();
  assert.deepEqual(logged, [], 'a fault within the grace period is not logged');
  for (; nowMs <= 600_000; nowMs += 500) note(nowMs < 300_000 ? 'refused' : 'silent');
  over();
  assert.deepEqual(logged, [
    '2.5 s: refused since 1970-01-01T00:00:01Z',
    '62.5 s: refused since 1970-01-01T00:00:01Z',
    '124 s: refused since 1970-01-01T00:00:01Z',
    '247 s: refused since 1970-01-01T00:00:01Z',
    '300 s: silent since 1970-01-01T00:00:01Z',
    '599 s: silent since 1970-01-01T00:00:01Z',
    'over after 600 s',
  ]);
});
