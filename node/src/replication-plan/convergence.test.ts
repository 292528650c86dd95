import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PACE_PERCENT_MIN } from '../../lib/admin-api/split-pace.ts';
import { Convergence } from './convergence.ts';

/** The source logs ten slots per second for each percent of its pace. Returns the second of catching up. */
function run(convergence: Convergence, replayedPerSecond: number): number | undefined {
  let [slot, primarySlot] = [0, 5_000];
  for (let second = 0; second <= 400; second += 1) {
    convergence.note(1_000 * second, { slot, primarySlot, lagMs: 5_000 });
    primarySlot += 10 * convergence.percent;
    slot += replayedPerSecond;
    if (slot >= primarySlot) return second;
  }
  return undefined;
}

test('a source is slowed down only for a target that advances without gaining', () => {
  const [fast, slow, stuck] = [new Convergence(), new Convergence(), new Convergence()];
  assert.ok(run(fast, 3_000) !== undefined && run(slow, 300) !== undefined && run(stuck, 0) === undefined);
  assert.deepEqual([fast.percent, stuck.percent], [100, 100]);
  assert.ok(slow.percent > PACE_PERCENT_MIN && slow.percent < 30);
});

test('a target that needs several seconds for each run does not count as stuck', () => {
  const convergence = new Convergence();
  for (let second = 0; second < 20; second += 1)
    convergence.note(1_000 * second, {
      slot: 100 * Math.floor(second / 5),
      primarySlot: 60 * second,
      lagMs: 5_000,
    });
  assert.equal(convergence.percent, PACE_PERCENT_MIN);
});

test('a target that is slower than the lowest pace makes no progress', () => {
  const convergence = new Convergence();
  assert.equal(run(convergence, 10), undefined);
  assert.equal(convergence.percent, PACE_PERCENT_MIN);
  assert.ok(convergence.stalledMs(400_000) > 390_000);
});

test('a target that gains slowly on a long backlog keeps making progress', () => {
  const convergence = new Convergence();
  assert.equal(run(convergence, 25), undefined);
  assert.ok(convergence.stalledMs(400_000) < 60_000);
});
