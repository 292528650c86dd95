import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeBatch } from '../codec/command-batch.ts';
import type { Entry } from '../paxos/entry.ts';
import { runsOf } from './excerpts.ts';

const BALLOT = { round: 1, replica: 1 };

/** Returns the last slot of each run for 24 entries that were logged at the given interval. */
function ends(intervalMs: number, isBrief: boolean): number[] {
  const entries = Array.from({ length: 24 }, (_, index): Entry => {
    const slot = index + 1;
    const header = { tag: BALLOT, stampMs: slot * intervalMs, number: slot, expire: false };
    return { slot, ballot: BALLOT, value: encodeBatch(header, []) };
  });
  const end = { primary: 'S', through: 24, primarySlot: 24, digest: undefined, completeThroughMs: 0 };
  return Array.from(runsOf({ ...end, entries }, 0, isBrief), ({ through }) => through);
}

test('a brief run covers half a second of the log, but at least eight entries', () => {
  assert.deepEqual(ends(1, true), [24]);
  assert.deepEqual(ends(50, true), [11, 22, 24]);
  assert.deepEqual(ends(5_000, true), [8, 16, 24]);
  assert.deepEqual(ends(5_000, false), [24]);
});
