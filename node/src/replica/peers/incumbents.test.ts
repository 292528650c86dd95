import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Claimant, Incumbents } from './incumbents.ts';

const HOME = { host: 'home', peerPort: 7379 };
const ORIGINAL = { process: 'original', addresses: HOME };
const COPY = { process: 'copy', addresses: { host: 'drill', peerPort: 7379 } };

/** The claimant appears at 100 ms, and tries again after each of these pings has been answered. */
function verdicts(claimant: Claimant, linked: Claimant | undefined, ...pingsMs: number[]): unknown[] {
  const incumbents = new Incumbents();
  return [0, ...pingsMs].map((aliveAtMs, attempt) => {
    const incumbent = linked && { ...linked, aliveAtMs };
    return incumbents.judge(1, { claimant, incumbent, nowMs: 100 + 1_000 * attempt }, HOME);
  });
}

test('a process is admitted if no other process has the link', () => {
  assert.deepEqual(verdicts(COPY, undefined), [undefined]);
  assert.deepEqual(verdicts(ORIGINAL, ORIGINAL, 500), [undefined, undefined]);
});

test('a rival is stopped only by the answer to a ping that was sent after it appeared', () => {
  for (const rival of [COPY, { ...COPY, addresses: HOME }])
    assert.deepEqual(verdicts(rival, ORIGINAL, 99, 101), ['contested', 'contested', 'superseded']);
});

test('a copy that got the link first does not stop the process at the configured address', () => {
  assert.deepEqual(verdicts(ORIGINAL, COPY, 500), ['contested', 'contested']);
});
