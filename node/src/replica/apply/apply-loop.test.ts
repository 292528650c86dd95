/** How much of the log one turn applies. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BundleWriter, encodeBatch } from '../../codec/command-batch.ts';
import { NOOP } from '../../paxos/entry.ts';
import { CoreUnderTest, restored } from '../../paxos/testing/core-under-test.ts';
import { A, B, ballot } from '../../paxos/testing/members.ts';
import { Applier } from './applier.ts';
import { ApplyLoop } from './apply-loop.ts';
import { APPLY_MS_MAX, UNTIMED_WORK_MAX } from '../limits.ts';
import { PendingWrites } from '../bundles/pending-writes.ts';

const SET = 2;
const MIB = 1024 * 1024;
const BACKLOG_BYTES_MAX = 16 * MIB;

/**
 * A follower that has learned this many batches, each of which sets these values. Each change advances its
 * clock by `changeMs`.
 */
function follower(batches: number, values: readonly string[], changeMs: number) {
  const tag = ballot(1, B);
  const replica = new CoreUnderTest(A, restored());
  const applier = new Applier(1, () => undefined);
  applier.apply({ slot: 1, ballot: tag, value: NOOP });
  for (let number = 1; number <= batches; number += 1) {
    const writer = new BundleWriter(2);
    for (const value of values) writer.add(SET, ['key', value]);
    const { bytes } = encodeBatch({ tag, number, stampMs: 0, expire: false }, [writer.seal(1)]);
    const entry = { slot: number + 1, ballot: tag, value: { kind: 'commands', bytes } } as const;
    replica.hear(B, { kind: 'chosen', entries: [entry] });
  }
  const loop = new ApplyLoop(
    replica.core,
    { noteApplied: () => undefined },
    {
      noteApplied: () => undefined,
      delaysApplying: false,
      logBytesPerMsMax: Infinity,
      keptBytesMax: Infinity,
    },
    {
      applier,
      pendingWrites: new PendingWrites(1),
      pacer: { noteApplied: () => undefined },
      backlogBytesMax: BACKLOG_BYTES_MAX,
      clock: { nowMs: () => applier.store.state.revision * changeMs, clockMs: () => 0 },
      observe: () => undefined,
    },
  );
  return { loop, applier, window: replica.core.window };
}

test('a slow replica applies a batch in several turns, and comes to the state of a fast one', () => {
  const values = Array.from({ length: 500 }, (_, index) => String(index));
  const fast = follower(1, values, 0);
  assert.equal(fast.loop.run(), false);
  const slow = follower(1, values, APPLY_MS_MAX / 100);
  assert.equal(slow.loop.run(), true);
  const { revision } = slow.applier.store.state;
  assert.ok(revision >= 100 && revision <= 100 + UNTIMED_WORK_MAX, `${revision} commands`);
  while (slow.loop.run());
  assert.deepEqual([slow.applier.applied, slow.applier.digest], [2, fast.applier.digest]);
});

test('of a long backlog one turn applies what is over the limit, and no more', () => {
  const { loop, window } = follower(BACKLOG_BYTES_MAX / MIB + 5, ['x'.repeat(MIB)], APPLY_MS_MAX);
  assert.equal(loop.run(), true);
  assert.equal(Math.ceil(window.bytes / MIB), BACKLOG_BYTES_MAX / MIB);
});

test('catch-up waits until a backlog has shrunk', () => {
  const { loop } = follower(BACKLOG_BYTES_MAX / 2 / MIB, ['x'.repeat(MIB)], APPLY_MS_MAX);
  assert.equal(loop.isBehind, true);
  assert.equal(loop.run(), true);
  assert.equal(loop.isBehind, false);
});
