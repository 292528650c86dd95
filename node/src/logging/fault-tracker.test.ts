import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LastingFaults } from './fault-tracker.ts';

test('a lasting fault is reported, then ever more seldom, at once for a new reason, and at its end', () => {
  let nowMs = 0;
  const faults = new LastingFaults({ nowMs: () => nowMs, clockMs: () => nowMs });
  const told: string[] = [];
  const note = (reason: string) =>
    faults.note('peer', reason, (since) => told.push(`${nowMs / 1_000} s: ${reason} since ${since}`));
  const over = () => faults.over('peer', (seconds) => told.push(`over after ${seconds} s`));
  note('refused');
  nowMs = 1_000;
  over();
  assert.deepEqual(told, [], 'a moment is nothing to talk about');
  for (; nowMs <= 600_000; nowMs += 500) note(nowMs < 300_000 ? 'refused' : 'silent');
  over();
  assert.deepEqual(told, [
    '2.5 s: refused since 1970-01-01T00:00:01Z',
    '62.5 s: refused since 1970-01-01T00:00:01Z',
    '124 s: refused since 1970-01-01T00:00:01Z',
    '247 s: refused since 1970-01-01T00:00:01Z',
    '300 s: silent since 1970-01-01T00:00:01Z',
    '599 s: silent since 1970-01-01T00:00:01Z',
    'over after 600 s',
  ]);
});
