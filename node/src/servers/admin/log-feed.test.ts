import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Entry, NOOP } from '../../paxos/entry.ts';
import { LogFeed } from './log-feed.ts';

/** The record of each slot consists of bytes with the slot's number. */
function feedAt(t: TestContext, applied: number) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const applier = { applied };
  const window = new Map<number, Entry>();
  const feed = new LogFeed({ applier, core: { window } });
  const answered: number[] = [];
  return {
    feed,
    applier,
    wait: (from: number) => feed.wait(from, 250, () => answered.push(from)),
    apply: (bytes = 1) => {
      const slot = (applier.applied += 1);
      window.set(slot, {
        slot,
        ballot: { round: 1, replica: 1 },
        value: NOOP,
        record: Buffer.alloc(bytes, slot),
      });
      feed.noteApplied();
      window.clear();
    },
    answeredAfter: async (delayMs: number) => {
      t.mock.timers.tick(delayMs);
      await new Promise(setImmediate);
      return answered.splice(0);
    },
  };
}

test('the first entry wakes a reader at once, and later ones are gathered for 20 ms', async (t) => {
  const { feed, wait, apply, answeredAfter } = feedAt(t, 4);
  wait(5);
  assert.deepEqual(await answeredAfter(100), []);
  apply();
  assert.deepEqual(await answeredAfter(0), [5]);
  wait(6);
  apply();
  apply();
  assert.deepEqual(await answeredAfter(19), []);
  assert.deepEqual(await answeredAfter(1), [6]);
  assert.deepEqual(feed.read(6), Buffer.of(6, 7));
  wait(8);
  assert.deepEqual(await answeredAfter(249), []);
  assert.deepEqual(await answeredAfter(1), [8]);
});

test('a reader that is far behind never waits', async (t) => {
  const { wait, apply, answeredAfter } = feedAt(t, 4);
  wait(5);
  apply();
  assert.deepEqual(await answeredAfter(0), [5]);
  apply(2 ** 20);
  wait(6);
  wait(2);
  assert.deepEqual(await answeredAfter(0), [6, 2]);
});

test('nothing is held without a recent reader, or from before an installed snapshot', async (t) => {
  const { feed, applier, wait, apply, answeredAfter } = feedAt(t, 4);
  apply();
  assert.equal(feed.read(5), undefined);
  wait(6);
  apply();
  applier.applied = 20;
  assert.equal(feed.read(6), undefined);
  apply();
  assert.deepEqual(feed.read(21), Buffer.of(21));
  await answeredAfter(10_000);
  assert.equal(feed.read(21), undefined);
});
