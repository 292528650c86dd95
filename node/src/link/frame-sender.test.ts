import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { on } from 'node:events';
import { test } from 'node:test';
import { FrameSender } from './frame-sender.ts';
import { openWebSocketPair } from './testing/web-socket-pair.ts';

/** Lengths around each boundary at which the header format or the send path changes. */
const LENGTHS = [0, 1, 125, 126, 127, 40_000, 40_000, 65_521, 65_522, 65_523, 3, 65_535, 65_536, 2];

for (const isClient of [true, false]) {
  test(`ws reads the frames of a ${isClient ? 'client' : 'server'} whole and in order, also beyond what the kernel takes`, async (t) => {
    const { near, far, nearSocket } = await openWebSocketPair(t, isClient);
    const sender = new FrameSender(near, nearSocket, isClient);
    const frames: Buffer[] = [];
    while (near.bufferedAmount < 1_000_000) {
      for (const frame of LENGTHS.map((length) => randomBytes(length))) {
        frames.push(frame);
        const cut = frames.length % 50;
        sender.send(cut < 25 ? [frame] : [frame.subarray(0, cut), frame.subarray(cut)]);
        near.ping();
      }
    }
    for await (const [data, isBinary] of on(far, 'message')) {
      assert.ok(isBinary === true && frames.shift()?.equals(data as Buffer) === true);
      if (frames.length === 0) break;
    }
  });
}
