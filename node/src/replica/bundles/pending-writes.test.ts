/** Local writes are bundled, submitted to one leadership at a time, and settled once. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bundleHeader } from '../../codec/command-batch.ts';
import { SCRIPT_CODES } from '../../kv/wrappers/internal-codes.ts';
import type { Ballot } from '../../paxos/ballot.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { Failure, type Outcome } from '../replica-api.ts';
import { ForwardedWrites } from '../proposals/forwarded-writes.ts';
import { BATCH_BYTES_MAX } from '../limits.ts';
import { PendingWrites } from './pending-writes.ts';
import { Outcomes } from '../testing/outcomes.ts';

const SET = 2;
const PROCESS = 77;
const FIRST: Ballot = { round: 1, replica: 1 };
const SECOND: Ballot = { round: 2, replica: 2 };

function add(requests: PendingWrites, sink: Outcomes, token: number, nowMs = 0): void {
  requests.add(SET, ['key', String(token)], sink, token, nowMs);
}

/** Submits everything, and returns the first and last request number of each bundle. */
function submit(requests: PendingWrites, ballot: Ballot, bytesMax = BATCH_BYTES_MAX): number[][] {
  return requests.submit(ballot, bytesMax, 0).map(({ bytes }) => {
    const { process, first, count } = bundleHeader(bytes);
    assert.equal(process, PROCESS);
    return [first, first + count - 1];
  });
}

test('what gathers in one turn becomes one bundle, and its answers find their servers', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  for (const token of [5, 6, 7]) add(requests, sink, token);
  assert.equal(requests.count, 3);
  assert.equal(requests.hasUnsubmitted, true);
  assert.deepEqual(submit(requests, FIRST), [[1, 3]]);
  assert.equal(requests.hasUnsubmitted, false);
  const pending = requests.take(1);
  assert.ok(pending);
  for (let index = 0; index < pending.count; index += 1) pending.settle(index, index);
  assert.deepEqual(sink.take(), [
    [5, '0'],
    [6, '1'],
    [7, '2'],
  ]);
  assert.equal(requests.count, 0);
});

test('a bundle is answered once, even if it is applied again', () => {
  const requests = new PendingWrites(PROCESS);
  add(requests, new Outcomes(), 1);
  submit(requests, FIRST);
  assert.ok(requests.take(1));
  assert.equal(requests.take(1), undefined);
});

test('bundles of one process that are applied out of order are a bug of ours', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  add(requests, sink, 1);
  submit(requests, FIRST);
  add(requests, sink, 2);
  submit(requests, FIRST);
  assert.throws(() => requests.take(2), /BundlesInOrder/);
});

test('what was submitted to one leadership is submitted to the next only when that has opened', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  add(requests, sink, 1);
  submit(requests, FIRST);
  assert.equal(requests.firstSubmitted(FIRST)?.first, 1);
  add(requests, sink, 2);
  submit(requests, FIRST);
  assert.equal(requests.take(1)?.first, 1);
  assert.equal(requests.firstSubmitted(FIRST)?.first, 2);
  assert.equal(requests.firstSubmitted(SECOND), undefined);
  requests.resubmit();
  assert.equal(requests.firstSubmitted(FIRST), undefined);
  assert.deepEqual(submit(requests, SECOND), [[2, 2]]);
  assert.equal(requests.firstSubmitted(SECOND)?.first, 2);
});

test('a write that waits too long is unknown when a leader may have it, and surely not done otherwise', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  add(requests, sink, 1, 100);
  submit(requests, FIRST);
  add(requests, sink, 2, 200);
  requests.expire(99);
  assert.deepEqual(sink.take(), []);
  requests.expire(150);
  assert.deepEqual(sink.take(), [[1, 'unknown']]);
  requests.expire(250);
  assert.deepEqual(sink.take(), [[2, 'notDone']]);
  requests.expire(1_000);
  assert.deepEqual(sink.take(), []);
  assert.equal(requests.count, 0);
});

test('a write that is applied after its replica was told "unknown" is not answered twice', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  add(requests, sink, 1, 0);
  submit(requests, FIRST);
  requests.expire(10);
  sink.take();
  const pending = requests.take(1);
  pending?.settle(0, 'late');
  assert.deepEqual(sink.take(), []);
});

test('a write that was answered "unknown" is not submitted to another leadership', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  add(requests, sink, 1, 0);
  submit(requests, FIRST);
  requests.expire(10);
  add(requests, sink, 2, 20);
  requests.resubmit();
  assert.deepEqual(submit(requests, SECOND), [[2, 2]]);
});

test('a leader takes the numbers of a process without a gap, so refused writes leave none', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  const forwardedWrites = new ForwardedWrites();
  forwardedWrites.begin(FIRST);
  const forwardAll = () => {
    for (const { bytes } of requests.submit(FIRST, BATCH_BYTES_MAX, 0)) {
      const firstOfBallot = requests.firstSubmitted(FIRST)?.first ?? 0;
      forwardedWrites.offer({ kind: 'forward', ballot: FIRST, firstOfBallot, bundle: bytes });
    }
  };
  add(requests, sink, 1);
  forwardAll();
  assert.equal(forwardedWrites.take(BATCH_BYTES_MAX).length, 1);
  requests.take(1);
  // The link to the leader is down for a while, or the disk is full; the leader stays the same.
  add(requests, sink, 2);
  add(requests, sink, 3);
  requests.refuseUnsubmitted('no leader is known');
  assert.deepEqual(sink.take(), [
    [2, 'notDone'],
    [3, 'notDone'],
  ]);
  add(requests, sink, 4);
  forwardAll();
  assert.equal(forwardedWrites.take(BATCH_BYTES_MAX).length, 1);
});

test('when the replica ends, everything is answered with what is known', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  add(requests, sink, 1);
  submit(requests, FIRST);
  add(requests, sink, 2);
  requests.close();
  assert.deepEqual(sink.take(), [
    [2, 'notDone'],
    [1, 'unknown'],
  ]);
  assert.equal(requests.count, 0);
});

test('a submission takes what fits, at least one bundle, and the rest later in order', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  for (let token = 1; token <= 3; token += 1) {
    requests.add(SET, ['key', 'x'.repeat(BATCH_BYTES_MAX)], sink, token, 0);
  }
  assert.ok(requests.unsubmittedBytes > 3 * BATCH_BYTES_MAX);
  assert.deepEqual(submit(requests, FIRST, 10), [[1, 1]]);
  assert.deepEqual(submit(requests, FIRST, 3 * BATCH_BYTES_MAX), [
    [2, 2],
    [3, 3],
  ]);
  assert.equal(requests.unsubmittedBytes, 0);
  assert.deepEqual(
    requests.submittedBundles(2.5 * BATCH_BYTES_MAX).map(({ first }) => first),
    [1, 2],
  );
});

test('the cost in flight follows what a script has cost before, and ends with its reply', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  requests.costs.learn(SCRIPT_CODES.eval, ['slow', '0'], 40_000);
  requests.add(SCRIPT_CODES.eval, ['slow', '0'], sink, 1, 0);
  assert.equal(Math.round(requests.cost / 1_000), 40);
  submit(requests, FIRST);
  assert.equal(Math.round(requests.cost / 1_000), 40);
  requests.take(1);
  assert.ok(requests.cost < 1);
});

test('whatever happens, every write is answered exactly once, and the counts come back to nothing', async () => {
  const someAct = fc.constantFrom('add', 'add', 'submit', 'apply', 'open', 'expire', 'refuse');
  await fc.assert(
    fc.property(fc.array(someAct, { maxLength: 60 }), (acts) => {
      const requests = new PendingWrites(PROCESS);
      const sink = new Outcomes();
      let ballot: Ballot = FIRST;
      let token = 0;
      for (const [nowMs, act] of acts.entries()) {
        if (act === 'add') add(requests, sink, (token += 1), nowMs);
        if (act === 'submit') requests.submit(ballot, BATCH_BYTES_MAX, nowMs);
        if (act === 'apply') {
          const first = requests.submittedBundles(1)[0]?.first;
          const pending = first === undefined ? undefined : requests.take(first);
          for (let index = 0; index < (pending?.count ?? 0); index += 1) pending?.settle(index, 'ok');
        }
        if (act === 'open') {
          ballot = { round: ballot.round + 1, replica: 1 };
          requests.resubmit();
        }
        if (act === 'expire') requests.expire(nowMs - 10);
        if (act === 'refuse') requests.refuseUnsubmitted('no leader is known');
      }
      requests.close();
      requests.resubmit();
      const tokens = sink.take().map(([answered]) => answered);
      assert.deepEqual(
        tokens.toSorted((a, b) => a - b),
        Array.from({ length: token }, (_, index) => index + 1),
      );
      assert.equal(requests.count, 0);
      assert.equal(requests.unsubmittedBytes, 0);
      assert.ok(requests.cost < 1);
    }),
    { numRuns: 500 },
  );
});

test('what a snapshot may hold is answered "unknown", and what comes after it goes on behind its numbers', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  for (const token of [1, 2]) {
    add(requests, sink, token);
    submit(requests, FIRST);
  }
  add(requests, sink, 3);
  requests.forgetSubmitted();
  assert.deepEqual(
    sink.take().map(([token, outcome]) => [token, outcome.split(':')[0]]),
    [
      [1, 'unknown'],
      [2, 'unknown'],
    ],
  );
  assert.equal(requests.count, 1);
  // One of them is still applied, after the snapshot.
  assert.equal(requests.take(2), undefined);
  assert.deepEqual(submit(requests, FIRST), [[3, 3]]);
  assert.equal(requests.firstSubmitted(FIRST)?.first, 3);
  assert.ok(requests.take(3));
  assert.equal(requests.count, 0);
});

test('the deadline of a request includes the time that it has waited at its server', () => {
  const requests = new PendingWrites(1);
  const outcomes: Outcome[] = [];
  const sink = {
    sinceMs: (): number => 200,
    settle: (_token: number, outcome: Outcome) => void outcomes.push(outcome),
  };
  requests.add(SET, ['a', '1'], sink, 1, 1_000);
  requests.expire(199);
  assert.deepEqual(outcomes, []);
  requests.expire(200);
  assert.deepEqual(outcomes, [new Failure('notDone', 'timed out waiting for a leader')]);
});

test('a request that has waited at its replica takes no others along when it is late', () => {
  for (const isSubmitted of [false, true]) {
    const requests = new PendingWrites(PROCESS);
    const outcomes: [number, Outcome][] = [];
    const settle = (token: number, outcome: Outcome): void => void outcomes.push([token, outcome]);
    requests.add(SET, ['a', '1'], { settle }, 1, 1_000);
    requests.add(SET, ['b', '1'], { settle, sinceMs: () => 200 }, 2, 1_000);
    requests.add(SET, ['c', '1'], { settle }, 3, 1_000);
    if (isSubmitted) submit(requests, FIRST);
    requests.expire(200);
    const late = new Failure('unknown', 'timed out waiting for a quorum');
    assert.deepEqual(outcomes.splice(0), [[2, late]]);
    if (!isSubmitted) submit(requests, FIRST);
    const pending = requests.take(1) ?? assert.fail('it is under way');
    for (const index of [0, 1, 2]) pending.settle(index, 'OK');
    assert.deepEqual(outcomes, [
      [1, 'OK'],
      [3, 'OK'],
    ]);
    assert.equal(requests.count, 0);
  }
});

test('a request that has waited at its replica until it is late is not taken at all', () => {
  const requests = new PendingWrites(PROCESS);
  const sink = new Outcomes();
  const late = { settle: sink.settle.bind(sink), sinceMs: () => 1_000 };
  requests.expire(1_000);
  requests.add(SET, ['a', '1'], late, 1, 2_800);
  assert.deepEqual(sink.take(), [[1, 'notDone']]);
  assert.equal(requests.hasUnsubmitted, false);
  // While the cluster makes progress, no wait is too long.
  requests.expire(Number.NEGATIVE_INFINITY);
  requests.add(SET, ['a', '1'], late, 2, 60_000);
  assert.deepEqual(sink.take(), []);
});
