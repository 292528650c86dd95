import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PACE_HOLD_MS, PACE_PERCENT_MIN } from '../../../lib/admin-api/split-pace.ts';
import { Pacer } from '../../flow/pacing.ts';
import { Convergence } from './convergence.ts';

/** The source logs ten slots per second for each percent of its pace. Returns the second of catching up. */
function run(convergence: Convergence, replayedPerSecond: number): number | undefined {
  let [slot, primarySlot] = [0, 5_000];
  for (let second = 0; second <= 400; second += 1) {
    convergence.note(1_000 * second, { slot, primarySlot }, true);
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
    convergence.note(
      1_000 * second,
      {
        slot: 100 * Math.floor(second / 5),
        primarySlot: 60 * second,
      },
      true,
    );
  assert.equal(convergence.percent, PACE_PERCENT_MIN);
});

for (const batchMs of [10, 100, 300])
  test(`a target with a third of the speed catches up with batches of ${batchMs} ms`, () => {
    const [convergence, pacer] = [new Convergence(), new Pacer()];
    // The source has been saturated for the 10 s of the seed.
    let primarySlot = Math.floor(10_000 / batchMs);
    for (let nowMs = 0, slot = 0; slot < primarySlot; slot = Math.floor(nowMs / (3 * batchMs))) {
      assert.ok(nowMs < 120_000, `the target is still ${primarySlot - slot} slots behind`);
      pacer.tick(nowMs);
      convergence.note(nowMs, { slot, primarySlot }, true);
      pacer.limitShare(convergence.percent / 100, PACE_HOLD_MS);
      if (pacer.mayPropose(nowMs)) {
        pacer.noteApplied(nowMs, nowMs + batchMs, 1);
        nowMs += batchMs;
        primarySlot += 1;
      } else nowMs += 10;
    }
  });

test('a source gets its pace back when its target becomes faster', () => {
  const convergence = new Convergence();
  let [slot, primarySlot] = [0, 1e6];
  for (let second = 0; second < 40; second += 1) {
    convergence.note(1_000 * second, { slot, primarySlot }, true);
    primarySlot += 10 * convergence.percent;
    slot += second < 10 ? 10 : 1_000;
  }
  assert.equal(convergence.percent, 50);
});

test('a target that keeps up slows its source only if nothing but its lag delays the handover', () => {
  const percents = [true, false].map((waitsOnlyForLag) => {
    const convergence = new Convergence();
    for (let slot = 0; slot < 10_000; slot += 1_000)
      convergence.note(slot, { slot, primarySlot: slot + 300 }, waitsOnlyForLag);
    return convergence.percent;
  });
  assert.deepEqual(percents, [PACE_PERCENT_MIN, 100]);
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
