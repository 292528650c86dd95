import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualLoop } from '../testing/virtual-loop.ts';
import { ClientMemory } from './client-memory.ts';
import type { LargeRequest } from './reservations.ts';

const MIB = 2 ** 20;

class Body implements LargeRequest {
  readonly bytesMax: number;
  receivedBytes = 0;
  isArriving = true;
  isReleased = false;
  readonly events: string[] = [];

  constructor(mebibytes: number) {
    this.bytesMax = mebibytes * MIB;
  }

  admitted(): void {
    this.events.push('resumed');
  }

  timeOut(): void {
    this.events.push('timed out');
  }
}

test('a small body passes a large one, and a fast sender keeps its reservation', () => {
  const loop = new VirtualLoop();
  const memory = new ClientMemory(40 * MIB, loop).largeBodies;
  const [fast, next, small] = [new Body(200), new Body(20), new Body(1)];
  assert.deepEqual(
    [fast, next, small].map((body) => memory.reserve(body, body.bytesMax)),
    [true, false, true],
  );
  for (; fast.receivedBytes < fast.bytesMax; fast.receivedBytes += MIB) loop.advance(250);
  assert.deepEqual([fast.events, next.events], [[], []]);
  memory.release(fast);
  assert.deepEqual(next.events, ['resumed']);
});

test('a slow sender that holds much memory is timed out only after it has delayed others for 30 s', () => {
  const loop = new VirtualLoop();
  const memory = new ClientMemory(40 * MIB, loop).largeBodies;
  const [slow, next] = [new Body(30), new Body(20)];
  memory.reserve(slow, slow.bytesMax);
  slow.receivedBytes = 15 * MIB;
  loop.advance(100_000);
  memory.reserve(next, next.bytesMax);
  loop.advance(29_000);
  assert.deepEqual(slow.events, []);
  loop.advance(1_000);
  assert.deepEqual([slow.events, next.events], [['timed out'], []]);
});
