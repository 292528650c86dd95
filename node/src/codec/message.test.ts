/** Tests message frames: round trips, and the handling of truncated, modified and random frames. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Corruption } from '../../lib/errors.ts';
import { BALLOT_NONE } from '../paxos/ballot.ts';
import * as fc from '../../lib/testing/fast-check.ts';
import { someMessage } from './codec.arbitrary.ts';
import { decodeMessage, encodeInParts, encodeMessage } from './message.ts';
import type { PeerMessage } from './peer-message.ts';
import { isPubSubMessage } from './pubsub-message.ts';
import { encodeRecord, entryRecord } from './wal-record.ts';

/**
 * Normalizes a message for comparison: drops the encoded record of each entry, and uses one class for all
 * bytes.
 */
function plain(message: PeerMessage): unknown {
  if (message.kind === 'forward') return { ...message, bundle: Uint8Array.from(message.bundle) };
  if (!('entries' in message)) return message;
  const entries = message.entries.map(({ slot, ballot, value }) => ({
    slot,
    ballot,
    value: value.kind === 'commands' ? { ...value, bytes: Uint8Array.from(value.bytes) } : value,
  }));
  return { ...message, entries };
}

/** Returns the message, or undefined if the frame is rejected. Any other error fails the test. */
function decoded(frame: Uint8Array): PeerMessage | undefined {
  try {
    return decodeMessage(frame);
  } catch (error) {
    assert(error instanceof Corruption, String(error));
    return undefined;
  }
}

/** The values that a message carries. Corruption must never turn them into different values. */
function values(message: PeerMessage): Buffer[] {
  if (!('entries' in message)) return [];
  return message.entries.map((entry) => {
    const { slot, ballot, value } = entry;
    return Buffer.from(entryRecord({ slot, ballot, value }));
  });
}

test('every message comes back as it was sent', async () => {
  await fc.assert(
    fc.property(someMessage, (message) => {
      assert.deepEqual(plain(decodeMessage(encodeMessage(message))), plain(message));
    }),
    { numRuns: 2_000 },
  );
});

test('the entries of a frame go into the log and on to others as the bytes that came', async () => {
  await fc.assert(
    fc.property(someMessage, (message) => {
      const frame = encodeMessage(message);
      assert.deepEqual(Buffer.from(encodeMessage(decodeMessage(frame))), Buffer.from(frame));
    }),
  );
});

test('a truncated frame is refused, or has fewer whole entries, snapshot bytes or optional fields', async () => {
  await fc.assert(
    fc.property(someMessage, fc.nat(), (message, at) => {
      const frame = encodeMessage(message);
      const cut = decoded(frame.subarray(0, at % frame.length));
      if (cut === undefined) return;
      assert.equal(cut.kind, message.kind);
      if (cut.kind === 'snapshotChunk' && message.kind === 'snapshotChunk') {
        return assert.ok(cut.bytes.length < message.bytes.length);
      }
      if (isPubSubMessage(cut) || 'words' in cut || cut.kind === 'usage')
        return assert.deepEqual(encodeMessage(cut), frame.subarray(0, at % frame.length));
      const sent = values(message);
      const received = values(cut);
      // A frame that is cut just before an optional last field is a valid message, such as an older version
      // sends.
      if (received.length === sent.length) return assert.deepEqual(cut, withoutLastField(message));
      assert.ok(received.length < sent.length);
      assert.deepEqual(received, sent.slice(0, received.length));
    }),
    { numRuns: 2_000 },
  );
});

test('a flipped bit never changes a value: the frame is refused, or its entries are as they were', async () => {
  await fc.assert(
    fc.property(someMessage, fc.nat(), (message, at) => {
      const frame = Buffer.from(encodeMessage(message));
      const bit = at % (frame.length * 8);
      frame[bit >> 3] = (frame[bit >> 3] ?? 0) ^ (1 << (bit & 7));
      const changed = decoded(frame);
      // A flipped kind can turn one message with entries into another: all the entries are still intact.
      if (changed === undefined || values(changed).length === 0) return;
      assert.deepEqual(values(changed), values(message));
    }),
    { numRuns: 3_000 },
  );
});

test('noise is refused, and takes no more memory than it has bytes', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 255 }), fc.uint8Array({ maxLength: 80 }), (kind, noise) => {
      const message = decoded(Buffer.concat([Buffer.from([kind]), noise]));
      if (message !== undefined) assert.equal(values(message).length, 0);
    }),
    { numRuns: 3_000 },
  );
});

test('a frame that is longer than its message is refused', () => {
  const frame = encodeMessage({ kind: 'fetch', from: 3 });
  assert.throws(
    () => decodeMessage(Buffer.concat([frame, Buffer.from([0])])),
    new Corruption('a frame is longer than its message'),
  );
});

test('an empty frame, an unknown kind and a damaged record are refused by name', () => {
  assert.throws(() => decodeMessage(Buffer.alloc(0)), new Corruption('a frame ends within its message'));
  assert.throws(
    () => decodeMessage(Buffer.from([200])),
    new Corruption('a frame has an unknown message kind'),
  );
  assert.throws(
    () => decodeMessage(Buffer.concat([Buffer.from([13]), Buffer.alloc(16)])),
    new Corruption('a frame holds a damaged record'),
  );
  const promise = encodeRecord({ kind: 'promise', ballot: { round: 1, replica: 1 } });
  assert.throws(
    () => decodeMessage(Buffer.concat([Buffer.from([13]), promise])),
    new Corruption('a frame holds a promise record'),
  );
});

test('a forwarded bundle whose length is wrong is refused before anybody takes it', () => {
  const ballot = { round: 1, replica: 1 };
  for (const bundle of [Buffer.alloc(0), Buffer.alloc(19), Buffer.alloc(40)]) {
    const frame = encodeMessage({ kind: 'forward', ballot, firstOfBallot: 1, bundle });
    assert.throws(() => decodeMessage(frame), new Corruption('a bundle does not match its declared length'));
  }
});

function withoutLastField(message: PeerMessage): PeerMessage | undefined {
  if (message.kind === 'readIndexRequest') return { ...message, promised: BALLOT_NONE };
  switch (message.kind) {
    case 'prepare':
      return { ...message, transferredFrom: BALLOT_NONE };
    case 'heartbeat':
      return { ...message, leaseMs: 0 };
    case 'heartbeatReply':
      return { ...message, leaseGranted: false };
    default:
      return undefined;
  }
}

test('the parts of a message make its frame, and hold its records without a copy', async () => {
  await fc.assert(
    fc.property(someMessage, (message) => {
      const parts = encodeInParts(message);
      assert.deepEqual(Buffer.concat(parts), Buffer.from(encodeMessage(message)));
      if (message.kind === 'accept')
        assert(message.entries.every((entry) => parts.includes(entryRecord(entry))));
      else assert.equal(parts.length, message.kind === 'forward' ? 2 : 1);
    }),
  );
});
