/** The lag that a leader reports for its members. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CoreUnderTest, lead, restored } from './testing/core-under-test.ts';
import { A, B, C } from './testing/members.ts';

const REPLY = { kind: 'heartbeatReply', round: 1, clockMs: 0, leaseGranted: false } as const;

test('the lag of a member shrinks while it fetches the slots before the stream', () => {
  const replica = new CoreUnderTest(A, restored({ chosen: 1_000 }));
  const ballot = lead(replica);
  const lags = [100, 700].map((mark) => {
    replica.hear(C, { ...REPLY, ballot, mark });
    return replica.core.leadership?.lagOf(C);
  });
  assert.deepEqual(lags, [900, 300]);
});

test('a member on the stream lags by the chosen slots that are only in its memory', () => {
  const replica = new CoreUnderTest(A, restored());
  const ballot = lead(replica);
  const accepted = { kind: 'accepted', ballot, gap: false, clockMs: 0 } as const;
  replica.hear(C, { ...accepted, mark: 1 });
  replica.propose('a');
  replica.persist();
  replica.hear(B, { ...accepted, mark: 2 });
  replica.hear(C, { ...REPLY, ballot, mark: 2 });
  assert.equal(replica.core.leadership?.lagOf(C), 1);
  replica.hear(C, { ...accepted, mark: 2 });
  assert.equal(replica.core.leadership?.lagOf(C), 0);
});

test('a member that has restarted without its unsynced slots lags by them again', () => {
  const replica = new CoreUnderTest(A, restored({ chosen: 1_000 }));
  const ballot = lead(replica);
  for (const mark of [700, 600]) replica.hear(C, { ...REPLY, ballot, mark });
  assert.equal(replica.core.leadership?.lagOf(C), 400);
});
