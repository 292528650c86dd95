/** What a replica does while its disk, or those of others, are full or slow. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeMessage } from '../../codec/message.ts';
import { CoreUnderTest, restored } from '../../paxos/testing/core-under-test.ts';
import { A, B, ballot, C } from '../../paxos/testing/members.ts';
import { SPACE_RETRY_MS } from '../limits.ts';
import { Outbox } from '../peers/outbox.ts';
import { DiskMonitor } from './disk-monitor.ts';

function monitorUnderTest(full: boolean, unwrittenBytes = 0) {
  const sent: string[] = [];
  const links = {
    send: (peer: number, frame: Uint8Array) => sent.push(`${peer} ${decodeMessage(frame).kind}`) > 0,
    sendBulk: () => true,
  };
  const replica = new CoreUnderTest(A, restored());
  const log = { full, exhausted: false, unwrittenBytes, retrySpace: () => undefined, probe: () => undefined };
  const pendingWrites = { refuseUnsubmitted: () => undefined };
  const outbox = new Outbox(links, () => undefined);
  return {
    replica,
    sent,
    monitor: new DiskMonitor(replica.core, outbox, {
      self: A,
      log,
      pendingWrites,
      unwrittenBytesMax: 1_000,
      watchdog: { isHung: false },
    }),
  };
}

test('growth waits when those that have space are no quorum, for as long as they say so', () => {
  const { monitor } = monitorUnderTest(false);
  monitor.review(1_000);
  monitor.notePeerFull(B);
  assert.equal(monitor.full, false);
  monitor.review(1_100);
  monitor.notePeerFull(C);
  assert.equal(monitor.full, true);
  monitor.review(1_000 + 3 * SPACE_RETRY_MS);
  assert.equal(monitor.full, false);
});

test('a replica whose disk is full tells its peers, once in a while', () => {
  const { sent, monitor } = monitorUnderTest(true);
  for (const nowMs of [0, 10, SPACE_RETRY_MS]) monitor.review(nowMs);
  assert.deepEqual(sent, [`${B} full`, `${C} full`, `${B} full`, `${C} full`]);
  assert.equal(monitor.full, true);
});

test('full disks block a cluster without a leader if the others are no quorum, and a follower trusts its leader', () => {
  const { replica, monitor } = monitorUnderTest(true);
  monitor.review(0);
  assert.deepEqual([monitor.blocksCluster, monitor.fullMembers], [false, [A]]);
  monitor.notePeerFull(C);
  assert.deepEqual([monitor.blocksCluster, monitor.fullMembers], [true, [A, C]]);
  replica.hear(B, { kind: 'heartbeat', ballot: ballot(1, B), from: 2, chosen: 1, round: 1, leaseMs: 0 });
  assert.equal(monitor.blocksCluster, false);
});

test('while too much waits for the disk, a replica takes in and requests nothing that it must write', () => {
  const first = ballot(1, A);
  for (const [unwrittenBytes, isBehind] of [
    [0, false],
    [1_000, false],
    [1_001, true],
  ] as const) {
    const { monitor } = monitorUnderTest(false, unwrittenBytes);
    assert.equal(monitor.mustDrop({ kind: 'chosen', entries: [] }), isBehind);
    assert.equal(
      monitor.mustDrop({ kind: 'accept', ballot: first, entries: [], chosen: 0, from: 1 }),
      isBehind,
    );
    assert.equal(monitor.mustDrop({ kind: 'snapshotOffer', slot: 7, bytes: 100 }), isBehind);
    assert.equal(monitor.isBacklogged, isBehind);
    // Peers may need the entries that this replica holds.
    assert.equal(monitor.mustDrop({ kind: 'fetch', from: 7 }), false);
    assert.equal(monitor.mustDrop({ kind: 'full' }), false);
  }
});
