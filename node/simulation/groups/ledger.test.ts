import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Ledger } from './ledger.ts';

/** `a` is acknowledged at 10 ms and `b` at 20 ms, and `refused` is refused. */
function written(): Ledger {
  const ledger = new Ledger();
  ledger.acknowledge(0, 'a', 1, [], 10);
  ledger.acknowledge(0, 'b', 2, [1], 20);
  ledger.refuse('refused');
  return ledger;
}

test('lost, repeated and refused writes and outdated reads are detected', () => {
  written().read(0, ['a', 'b', 'unanswered'], [2]);
  written().read(0, ['a']);
  assert.throws(() => written().read(0, ['a'], [2]), /RealTime/);
  assert.throws(() => written().read(0, ['a', 'c']), /AcknowledgedIsKept/);
  assert.throws(() => written().acknowledge(0, 'c', 2, [2], 30), /AcknowledgedIsKept/);
  assert.throws(() => written().read(0, ['a', 'b', 'a']), /ExactlyOnce/);
  assert.throws(() => written().read(0, ['a', 'b', 'refused']), /NotDoneMeansNotDone/);
  assert.throws(() => written().refuse('b'), /NotDoneMeansNotDone/);
});

test('a forced promotion may lose only the writes from its reported time on', () => {
  const ledger = written();
  ledger.read(1, ['a', 'c'], ledger.lengths);
  assert.equal(ledger.checkPromotion(1, 20), 1);
  assert.throws(() => ledger.checkPromotion(1, 21), /PromotionIsComplete: b is lost/);
});
