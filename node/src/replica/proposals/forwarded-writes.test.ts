/** A leader takes each forwarded bundle exactly once, in the order of its process. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bundleHeader, BundleWriter } from '../../codec/command-batch.ts';
import type { Forward } from '../../codec/peer-message.ts';
import { Corruption } from '../../../lib/errors.ts';
import * as fc from '../../../lib/testing/fast-check.ts';
import { ForwardedWrites } from './forwarded-writes.ts';
import { BATCH_BYTES_MAX, FORWARDED_WAITING_BYTES_MAX } from '../limits.ts';

const OWN = { round: 3, replica: 1 };

function bundle(process: number, first: number, count: number, bytes = 0): Uint8Array {
  const writer = new BundleWriter(process);
  for (let index = 0; index < count; index += 1) writer.add(1, ['x'.repeat(bytes)]);
  return writer.seal(first);
}

function forward(process: number, first: number, count: number, firstOfBallot = 1): Forward {
  return { kind: 'forward', ballot: OWN, firstOfBallot, bundle: bundle(process, first, count) };
}

function opened(): ForwardedWrites {
  const forwardedWrites = new ForwardedWrites();
  forwardedWrites.begin(OWN);
  return forwardedWrites;
}

function takenFrom(forwardedWrites: ForwardedWrites): (readonly [process: number, first: number])[] {
  return forwardedWrites.take(Number.POSITIVE_INFINITY).map(({ bytes }) => {
    const { process, first } = bundleHeader(bytes);
    return [process, first];
  });
}

test('bundles are taken in order and once, however often they are sent', () => {
  const forwardedWrites = opened();
  forwardedWrites.offer(forward(7, 1, 2));
  forwardedWrites.offer(forward(7, 1, 2));
  forwardedWrites.offer(forward(7, 5, 1));
  forwardedWrites.offer(forward(7, 3, 2));
  forwardedWrites.offer(forward(7, 5, 1));
  forwardedWrites.offer(forward(7, 1, 2));
  assert.deepEqual(takenFrom(forwardedWrites), [
    [7, 1],
    [7, 3],
    [7, 5],
  ]);
});

test('a process begins with the first request of the ballot that it names', () => {
  const forwardedWrites = opened();
  forwardedWrites.offer(forward(7, 12, 1, 10));
  forwardedWrites.offer(forward(7, 10, 2, 10));
  forwardedWrites.offer(forward(7, 12, 1, 10));
  forwardedWrites.offer(forward(8, 1, 1));
  assert.deepEqual(takenFrom(forwardedWrites), [
    [7, 10],
    [7, 12],
    [8, 1],
  ]);
});

test('what was sent to another leadership is not taken, and what waited for an earlier one is gone', () => {
  const forwardedWrites = opened();
  forwardedWrites.offer({ ...forward(7, 1, 1), ballot: { round: 2, replica: 1 } });
  assert.equal(forwardedWrites.bytes, 0);
  forwardedWrites.offer(forward(7, 1, 1));
  forwardedWrites.begin({ round: 4, replica: 1 });
  assert.equal(forwardedWrites.bytes, 0);
  forwardedWrites.offer(forward(7, 2, 1));
  assert.deepEqual(takenFrom(forwardedWrites), []);
  forwardedWrites.offer({ ...forward(7, 1, 1), ballot: { round: 4, replica: 1 } });
  assert.deepEqual(takenFrom(forwardedWrites), [[7, 1]]);
});

test('before a leadership begins nothing is taken', () => {
  const forwardedWrites = new ForwardedWrites();
  forwardedWrites.offer(forward(7, 1, 1));
  assert.equal(forwardedWrites.bytes, 0);
});

test('what no replica could execute is refused before it reaches the log', () => {
  const forwardedWrites = opened();
  const unknown = new BundleWriter(7);
  unknown.add(255, []);
  const tooMany = bundle(7, 1, 2);
  tooMany[16] = 3;
  const tooFew = bundle(7, 1, 2);
  tooFew[16] = 1;
  for (const bytes of [unknown.seal(1), tooMany, tooFew]) {
    const offered = { kind: 'forward', ballot: OWN, firstOfBallot: 1, bundle: bytes } as const;
    assert.throws(() => forwardedWrites.offer(offered), Corruption);
  }
  assert.equal(forwardedWrites.bytes, 0);
});

test('a batch takes what fits, and at least one bundle', () => {
  const forwardedWrites = opened();
  const sizes = [400_000, 400_000, 400_000];
  let first = 1;
  for (const size of sizes) {
    forwardedWrites.offer({
      kind: 'forward',
      ballot: OWN,
      firstOfBallot: 1,
      bundle: bundle(7, first, 1, size),
    });
    first += 1;
  }
  assert.equal(forwardedWrites.take(BATCH_BYTES_MAX).length, 2);
  assert.equal(forwardedWrites.take(1).length, 1);
  assert.equal(forwardedWrites.bytes, 0);
  assert.deepEqual(forwardedWrites.take(1), []);
});

test('a forwarded write above the byte limit is dropped, and accepted when it is resent', () => {
  const forwardedWrites = opened();
  const large = 16 * 1024 * 1024;
  const offer = (first: number) =>
    forwardedWrites.offer({
      kind: 'forward',
      ballot: OWN,
      firstOfBallot: 1,
      bundle: bundle(7, first, 1, large),
    });
  for (let first = 1; first <= 5; first += 1) offer(first);
  assert.ok(forwardedWrites.bytes <= FORWARDED_WAITING_BYTES_MAX);
  assert.deepEqual(takenFrom(forwardedWrites), [
    [7, 1],
    [7, 2],
    [7, 3],
  ]);
  offer(4);
  assert.deepEqual(takenFrom(forwardedWrites), [[7, 4]]);
});

test('whatever is lost, doubled or late on the way, each process is taken without gap or repetition', async () => {
  const someSend = fc.tuple(fc.constantFrom(7, 8), fc.integer({ min: 1, max: 12 }), fc.boolean());
  await fc.assert(
    fc.property(fc.array(someSend, { maxLength: 80 }), (sends) => {
      const forwardedWrites = opened();
      const taken = new Map<number, number[]>();
      for (const [process, first, take] of sends) {
        forwardedWrites.offer(forward(process, first, 1));
        if (!take) continue;
        for (const [from, number] of takenFrom(forwardedWrites))
          taken.set(from, [...(taken.get(from) ?? []), number]);
      }
      for (const numbers of taken.values()) {
        assert.deepEqual(
          numbers,
          numbers.map((_, index) => index + 1),
        );
      }
    }),
  );
});

test('a follower that gives up what it had sent is taken up behind it, and its late bundles are dropped', () => {
  const forwardedWrites = opened();
  forwardedWrites.offer(forward(7, 1, 2));
  forwardedWrites.offer(forward(7, 9, 1, 9));
  forwardedWrites.offer(forward(7, 3, 6));
  forwardedWrites.offer(forward(7, 10, 1, 9));
  assert.deepEqual(takenFrom(forwardedWrites), [
    [7, 1],
    [7, 9],
    [7, 10],
  ]);
});
