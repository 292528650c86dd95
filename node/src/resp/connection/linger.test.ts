import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Linger } from './linger.ts';
import { ACTIVE_LINGER_MS, LAST_REPLIES_DELAY_MS, LINGER_MS } from '../limits.ts';

function lingering(quietMs: number): Linger {
  const linger = new Linger(() => undefined);
  linger.begin(quietMs);
  return linger;
}

/** How often `isOver` must be called until the connection may close, while no request comes. */
function callsUntilOver(linger: Linger): number {
  let calls = 1;
  while (!linger.isOver(true)) calls += 1;
  return calls;
}

test('an active connection lingers longer than an idle one, and one that waits for a reply continues', () => {
  assert.equal(callsUntilOver(lingering(60_000)), 2);
  assert.equal(callsUntilOver(lingering(0)), 1 + ACTIVE_LINGER_MS / LINGER_MS);
  const waiting = lingering(60_000);
  for (let call = 0; call < 100; call += 1) assert.equal(waiting.isOver(false), false);
  assert.equal(callsUntilOver(waiting), 2);
});

test('replies are held back only when they are the last, and only for a moment', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let resumed = 0;
  const linger = new Linger(() => {
    resumed += 1;
  });
  linger.received();
  assert.equal(linger.holdsBack(), false);
  linger.begin(0);
  assert.equal(linger.holdsBack(), false);
  linger.received();
  assert.ok(linger.holdsBack());
  assert.ok(linger.holdsBack());
  assert.equal(linger.isLast, false);
  t.mock.timers.tick(LAST_REPLIES_DELAY_MS);
  assert.equal(resumed, 1);
  assert.ok(linger.isLast);
  assert.equal(linger.holdsBack(), false);
});
