/** The age of what a follower has applied. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NOOP } from '../../paxos/entry.ts';
import { B, ballot } from '../../paxos/testing/members.ts';
import { Applier } from '../apply/applier.ts';
import { TICK_MS } from '../limits.ts';
import { Readiness } from '../health/readiness.ts';
import { StaleReads } from './stale-reads.ts';

test('a replica that is always some slots behind is as old as its lag', () => {
  const lagSlots = 3;
  const core = { role: 'follower' as const, leader: B, leadership: undefined, lastHeard: lagSlots };
  const applier = new Applier(1, () => undefined);
  const clock = { nowMs: () => core.lastHeard * TICK_MS, clockMs: () => 0 };
  const options = { clock, random: () => 0, time: { nowMs: 0 } };
  const reads = new StaleReads(core, applier, new Readiness(), options);
  for (let slot = 1; slot <= 100; slot += 1) {
    core.lastHeard += 1;
    reads.noteMessage(B);
    applier.apply({ slot, ballot: ballot(1, B), value: NOOP });
    reads.updateStaleness();
    assert.equal(reads.staleness.ageMs, Math.min(slot, lagSlots) * TICK_MS);
  }
});
