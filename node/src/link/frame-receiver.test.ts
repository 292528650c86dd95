import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { on, once } from 'node:events';
import type { Socket } from 'node:net';
import { test, type TestContext } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { WebSocket } from 'ws';
import { FrameReceiver } from './frame-receiver.ts';
import { openWebSocketPair } from './testing/web-socket-pair.ts';
import { FRAME_BYTES_MAX, WEB_SOCKET_OPTIONS, zeroMask } from './web-socket-options.ts';

/** Lengths around each boundary at which the header format or the receive path changes. */
const LENGTHS = [0, 1, 125, 126, 127, 40_000, 40_000, 65_522, 65_535, 65_536, 3, 600_000, 2];

interface Pair {
  /** The end under test, and the one that sends to it. */
  readonly near: WebSocket;
  readonly nearSocket: Socket;
  readonly far: WebSocket;
  readonly farSocket: Socket;
  /** Everything that has arrived, in order, and the part of it that did not pass through `ws`. */
  readonly frames: Buffer[];
  readonly direct: Buffer[];
}

async function openPair(t: TestContext, isClient: boolean, generateMask = zeroMask): Promise<Pair> {
  const { near, far, nearSocket, farSocket } = await openWebSocketPair(t, isClient, WEB_SOCKET_OPTIONS, {
    ...WEB_SOCKET_OPTIONS,
    generateMask,
  });
  const frames: Buffer[] = [];
  const direct: Buffer[] = [];
  near.on('message', (data) => frames.push(data as Buffer));
  new FrameReceiver(near, nearSocket, isClient, (frame) => {
    frames.push(frame);
    direct.push(frame);
  }).start();
  return { near, nearSocket, far, farSocket, frames, direct };
}

/** Returns when the other end has processed everything that was sent before. */
async function roundTrip(far: WebSocket): Promise<void> {
  const mark = randomBytes(8);
  far.ping(mark);
  for await (const [data] of on(far, 'pong')) if (mark.equals(data as Buffer)) return;
}

for (const isClient of [true, false]) {
  const end = isClient ? 'client' : 'server';

  test(`a ${end} gets frames whole and in order among pings and text, and they keep their bytes`, async (t) => {
    const { far, frames } = await openPair(t, isClient);
    const sent: Buffer[] = [];
    for (let round = 0; round < 10; round += 1) {
      for (const frame of LENGTHS.map((length) => randomBytes(length))) {
        sent.push(frame);
        far.send(frame, { binary: sent.length % 7 !== 0 });
        if (sent.length % 3 === 0) far.ping();
      }
    }
    await roundTrip(far);
    assert.equal(frames.length, sent.length);
    assert.ok(sent.every((frame, index) => frames[index]?.equals(frame)));
  });

  test(`a ${end} takes binary frames past ws: if not, look at the fields of its receiver`, async (t) => {
    const { far, direct } = await openPair(t, isClient);
    for (const frame of LENGTHS.map((length) => randomBytes(length))) {
      far.send(frame);
      await roundTrip(far);
      assert.ok(direct.pop()?.equals(frame));
    }
  });

  test(`a ${end} gets frames wherever two reads divide them`, async (t) => {
    const { nearSocket, far, farSocket, frames } = await openPair(t, isClient);
    const [masked, mask] = isClient ? [0, []] : [0x80, [0, 0, 0, 0]];
    const payloads = [randomBytes(3), randomBytes(126), randomBytes(1)] as const;
    const bytes = Buffer.concat([
      Buffer.of(0x82, masked | 3, ...mask, ...payloads[0]),
      Buffer.of(0x89, masked | 1, ...mask, 7),
      Buffer.of(0x82, masked | 126, 0, 126, ...mask, ...payloads[1]),
      Buffer.of(0x82, masked | 1, ...mask, ...payloads[2]),
    ]);
    for (let cut = 1; cut < bytes.length; cut += 1) {
      const readBytes = nearSocket.bytesRead + cut;
      farSocket.write(bytes.subarray(0, cut));
      while (nearSocket.bytesRead < readBytes) await setImmediate();
      farSocket.write(bytes.subarray(cut));
      await roundTrip(far);
      assert.deepEqual(frames.splice(0), payloads);
    }
  });
}

test('frames with a mask other than zero are unmasked', async (t) => {
  const { far, frames } = await openPair(t, false, (mask) => mask.fill(0x5a));
  const sent = LENGTHS.map((length) => randomBytes(length));
  for (const frame of sent) far.send(frame);
  await roundTrip(far);
  assert.deepEqual(frames, sent);
});

const tooLong = Buffer.from([0x82, 127, 0, 0, 0, 0, 0, 0, 0, 0]);
tooLong.writeUInt32BE(FRAME_BYTES_MAX + 1, 6);

for (const [what, bytes, code] of [
  ['is too long', tooLong, 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH'],
  ['has a mask from a server', Buffer.from([0x82, 0x81, 0, 0, 0, 0, 1]), 'WS_ERR_UNEXPECTED_MASK'],
  ['interrupts a fragmented one', Buffer.from([0x02, 1, 1, 0x82, 1, 1]), 'WS_ERR_INVALID_OPCODE'],
] as const) {
  test(`a frame that ${what} is an error, and nothing after it arrives`, async (t) => {
    const { near, farSocket, frames } = await openPair(t, true);
    farSocket.write(Buffer.concat([bytes, Buffer.from([0x82, 1, 1])]));
    const [error] = (await once(near, 'error')) as [NodeJS.ErrnoException];
    assert.equal(error.code, code);
    assert.deepEqual(frames, []);
  });
}
