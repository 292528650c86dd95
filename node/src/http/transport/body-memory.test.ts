import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BodyMemory, type LargeBody } from './body-memory.ts';

const MIB = 2 ** 20;

class Body implements LargeBody {
  readonly bytesMax: number;
  receivedBytes = 0;
  isArriving = true;
  isReleased = false;
  readonly events: string[] = [];

  constructor(mebibytes: number) {
    this.bytesMax = mebibytes * MIB;
  }

  resume(): void {
    this.events.push('resumed');
  }

  timeOut(): void {
    this.events.push('timed out');
  }
}

test('a small body passes a large one, and a fast sender keeps its reservation', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const memory = new BodyMemory(40 * MIB);
  const [fast, next, small] = [new Body(200), new Body(20), new Body(1)];
  assert.deepEqual(
    [fast, next, small].map((body) => memory.reserve(body, body.bytesMax)),
    [true, false, true],
  );
  for (; fast.receivedBytes < fast.bytesMax; fast.receivedBytes += MIB) t.mock.timers.tick(250);
  assert.deepEqual([fast.events, next.events], [[], []]);
  memory.release(fast);
  assert.deepEqual(next.events, ['resumed']);
});

test('a slow sender that holds much memory is timed out only after it has delayed others for 30 s', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const memory = new BodyMemory(40 * MIB);
  const [slow, next] = [new Body(30), new Body(20)];
  memory.reserve(slow, slow.bytesMax);
  slow.receivedBytes = 15 * MIB;
  t.mock.timers.tick(100_000);
  memory.reserve(next, next.bytesMax);
  t.mock.timers.tick(29_000);
  assert.deepEqual(slow.events, []);
  t.mock.timers.tick(1_000);
  assert.deepEqual([slow.events, next.events], [['timed out'], []]);
});
