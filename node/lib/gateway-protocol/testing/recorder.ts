/** Turns frames into values that a test can compare. */
import type { GatewayFrames, Opening, ReplicaFrames } from '../frames.ts';

export type RecordedFrame = readonly [name: keyof GatewayFrames | keyof ReplicaFrames, ...fields: unknown[]];

export const NEW_OPENING: Opening = {
  connection: 1,
  attempt: 1,
  remoteAddress: '127.0.0.1:50000',
  localAddress: '127.0.0.1:6379',
  replayFrom: 0,
  answered: 0,
  state: '',
  blockedMs: 0,
};

/** Returns a handler that appends each frame to `frames`, with buffers as strings. */
export function recorder(frames: RecordedFrame[]): GatewayFrames<Buffer> & ReplicaFrames {
  return new Proxy({} as GatewayFrames<Buffer> & ReplicaFrames, {
    get:
      (_target, name: RecordedFrame[0]) =>
      (...fields: unknown[]) =>
        frames.push([name, ...fields.map((field) => (Buffer.isBuffer(field) ? field.latin1Slice() : field))]),
  });
}
