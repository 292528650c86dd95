import assert from 'node:assert/strict';
import { test } from 'node:test';
import { INTERNAL } from '../../kv/wrappers/internal-codes.ts';
import { request } from '../eviction/testing/cache.ts';
import { Failure, type Outcome } from '../replica-api.ts';
import { HeldWrites } from './held-writes.ts';
import { PendingWrites } from '../bundles/pending-writes.ts';

const { code, args } = request('SET key value');

function heldWrites(holdsWrites: boolean) {
  const restartGuard = { holdsWrites };
  const pendingWrites = new PendingWrites(1);
  const passed: number[] = [];
  const outcomes: Outcome[] = [];
  const held = new HeldWrites({
    restartGuard,
    pendingWrites,
    write: (...write) => {
      passed.push(write[3]);
      pendingWrites.add(...write, 0);
    },
  });
  const sink = { settle: (_token: number, outcome: Outcome) => void outcomes.push(outcome) };
  return { restartGuard, held, sink, passed, outcomes };
}

test('held writes keep their order, and only a step of another client overtakes them', () => {
  const { restartGuard, held, sink, passed } = heldWrites(true);
  held.write(code, args, sink, 1);
  held.write(INTERNAL.nop, [], sink, 2);
  held.write(INTERNAL.nop, [], { ...sink }, 3);
  assert.ok(held.cost > 0);
  restartGuard.holdsWrites = false;
  held.write(code, args, sink, 4);
  held.review();
  assert.deepEqual([passed, held.cost], [[3, 1, 2, 4], 0]);
});

test('a write that was queued before the standby was known is refused', () => {
  const { restartGuard, held, sink, outcomes } = heldWrites(false);
  held.write(code, args, sink, 1);
  restartGuard.holdsWrites = true;
  held.review();
  assert.ok(outcomes[0] instanceof Failure, 'RestartAwaitsStandby');
});
