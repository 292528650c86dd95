/** A model of a saturated leader and one follower, in steps of a millisecond. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PACED_COST_PER_MS_MIN } from './limits.ts';
import { LagReporter, Pacer } from './pacing.ts';

const FOLLOWER = 7;
const SLOT_COST = 2_000;
/** The leader applies one slot in 5 ms. */
const SLOT_MS = 5;

class Cluster {
  readonly pacer = new Pacer();
  readonly #reporter = new LagReporter();
  nowMs = 0;
  leader = 0;
  follower = 0;

  /** Returns the leader's speed during this time, as a share of its full speed. */
  pass(durationMs: number, followerSpeed: number): number {
    const before = this.leader;
    for (const endMs = this.nowMs + durationMs; this.nowMs < endMs; this.nowMs += SLOT_MS) {
      if (this.pacer.mayPropose(this.nowMs)) {
        this.leader += 1;
        this.pacer.noteApplied(this.nowMs, this.nowMs + SLOT_MS, SLOT_COST);
      }
      this.follower = Math.min(this.leader, this.follower + followerSpeed);
      const applied = Math.floor(this.follower);
      if (this.#reporter.isDue(this.nowMs, applied, this.leader))
        this.pacer.noteReport(this.nowMs, FOLLOWER, applied, this.leader);
      this.pacer.tick(this.nowMs);
    }
    return ((this.leader - before) * SLOT_MS) / durationMs;
  }
}

test('a follower that is down slows nobody, catches up at the speed of the leader, and frees it again', () => {
  const cluster = new Cluster();
  assert.equal(cluster.pass(5_000, 0), 1);
  assert.ok(cluster.pass(30_000, 1) > 0.6);
  assert.ok(cluster.leader - cluster.follower < 20, `${cluster.leader - cluster.follower} slots behind`);
  assert.equal(cluster.pass(5_000, 1), 1);
  assert.equal(cluster.pacer.costPerMsMax, Number.POSITIVE_INFINITY);
});

test('a follower that gains by itself slows nobody', () => {
  const cluster = new Cluster();
  cluster.pass(5_000, 0);
  assert.equal(cluster.pass(10_000, 2), 1);
  assert.equal(cluster.follower, cluster.leader);
});

test('beside a follower of half the speed, the leader runs at about that speed and the lag stays short', () => {
  const cluster = new Cluster();
  cluster.pass(5_000, 0.5);
  for (let second = 0; second < 30; second += 1) {
    assert.ok(cluster.pass(1_000, 0.5) > 0.25);
    assert.ok(cluster.leader - cluster.follower < 100, `${cluster.leader - cluster.follower} slots behind`);
  }
});

test('a follower that barely moves cannot stop the cluster', () => {
  const cluster = new Cluster();
  cluster.pass(5_000, 0.02);
  assert.ok(cluster.pass(10_000, 0.02) >= (0.95 * PACED_COST_PER_MS_MIN * SLOT_MS) / SLOT_COST);
});

test('the source of a split keeps to its share of the time, until the request expires', () => {
  const cluster = new Cluster();
  cluster.pacer.limitShare(0.25, 3_000);
  assert.ok(Math.abs(cluster.pass(3_000, 2) - 0.25) < 0.05);
  assert.ok(cluster.pass(3_000, 2) > 0.9);
});

test('lifting the limit of a split ends the current pause', () => {
  const pacer = new Pacer();
  pacer.limitShare(0.02, 3_000);
  pacer.noteApplied(0, 50, SLOT_COST);
  assert.equal(pacer.mayPropose(500), false);
  pacer.limitShare(1, 0);
  assert.equal(pacer.mayPropose(500), true);
});

test('a limit on the growth of the log spaces the entries, and ends with that limit', () => {
  const pacer = new Pacer();
  pacer.noteApplied(1_000, 1_005, SLOT_COST, 500);
  assert.deepEqual([pacer.mayPropose(1_300), pacer.mayPropose(1_500)], [false, true]);
  pacer.noteApplied(1_500, 1_505, SLOT_COST);
  assert.equal(pacer.mayPropose(1_505), true);
});
