import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LAST_MESSAGE, Ledger } from './ledger.ts';

function afterHearing(heard: readonly string[], isClosed = false): Ledger {
  const ledger = new Ledger();
  for (const text of ['a', 'b', 'c']) ledger.addMessage('publisher', text).state = 'acknowledged';
  ledger.addMessage('publisher', 'refused');
  ledger.addMessage('publisher', 'doubtful').state = 'in doubt';
  ledger.addMessage('auditor', LAST_MESSAGE).state = 'acknowledged';
  ledger.addSubscriber({ name: 'subscriber', isClosed }).push(...heard);
  return ledger;
}

test('a subscriber may begin late, miss a message in doubt, and end early if it is closed', () => {
  for (const ledger of [
    afterHearing(['b', 'c', LAST_MESSAGE]),
    afterHearing(['c', 'doubtful', LAST_MESSAGE]),
    afterHearing(['a'], true),
  ]) {
    assert.equal(ledger.fault, undefined);
    ledger.check();
  }
});

test('an open subscriber must get the last message, and the later messages of each publisher', () => {
  assert.match(afterHearing(['a']).fault ?? '', /never got the last message/);
  assert.throws(() => afterHearing(['a', LAST_MESSAGE]).check(), /never got message b/);
  assert.throws(() => afterHearing(['a', 'c', LAST_MESSAGE]).check(), /got message c instead of b/);
});

test('a subscriber must not get a refused or unknown message', () => {
  for (const text of ['refused', 'unknown'])
    assert.throws(() => afterHearing([text]).check(), /refused or never sent/);
});
