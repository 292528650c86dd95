/** When a leader sends its own vote to followers. The scenarios show how they use it. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CoreUnderTest, lead, ofKind, restored } from './testing/core-under-test.ts';
import { A, B, C, configuration } from './testing/members.ts';

/** A leads with a valid lease, streams to B and C, and knows that slot 2 is chosen. */
function leading() {
  const configurations = [{ from: 2, configuration: configuration([A, B, C]) }];
  const leader = new CoreUnderTest(A, restored({ configurations }), () => 0, true);
  const ballot = lead(leader);
  let last = 1;
  /** Returns the members that the leader has sent its vote for the new slot. */
  const write = (urgent: boolean) => {
    last += 1;
    leader.propose('value', urgent);
    return ofKind(leader.persist().messages, 'accepted').map(({ to }) => to);
  };
  /** The followers vote for all slots and renew the lease, again and again for this long. */
  const answerFor = (durationMs: number) => {
    for (let passedMs = 0; passedMs < durationMs; passedMs += 100) {
      for (const { to, message } of ofKind(leader.tick(100).messages, 'heartbeat')) {
        const { round } = message;
        leader.hear(to, {
          kind: 'heartbeatReply',
          ballot,
          round,
          mark: last,
          clockMs: 0,
          leaseGranted: true,
        });
      }
    }
  };
  write(false);
  answerFor(100);
  return { leader, write, answerFor };
}

test('the leader announces its vote only for a slot that a client of a follower waits for', () => {
  const { write } = leading();
  assert.deepEqual(write(false), []);
  assert.deepEqual(write(true), [B, C]);
});

test('a read under the lease waits for the vote that the leader has announced', () => {
  const { leader, write } = leading();
  write(true);
  write(false);
  assert.deepEqual(leader.read(1).reads, [{ id: 1, index: 3 }]);
});

test('the leader announces no vote while its own clients read under the lease', () => {
  const { leader, write, answerFor } = leading();
  leader.read(1);
  assert.deepEqual(write(true), []);
  assert.deepEqual(leader.read(2).reads, [{ id: 2, index: 2 }]);
  answerFor(1_100);
  assert.deepEqual(write(true), [B, C]);
});
